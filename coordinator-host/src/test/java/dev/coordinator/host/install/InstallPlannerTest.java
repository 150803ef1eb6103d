package dev.coordinator.host.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.command.Risk;
import dev.coordinator.host.install.HostPlan.HostStep;
import dev.coordinator.host.install.Installation.InspectedService;
import dev.coordinator.host.install.Installation.PoolMember;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.TiedUnits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps of {@code install} and {@code uninstall}. {@code host-tests/run} runs the commands under systemd. */
final class InstallPlannerTest {

    private static final String UNIT = "coordctl-service@web.service";
    private static final String GATE = "/etc/systemd/system/web.service.d/zz-coordctl-gate.conf";
    static final ShippedUnits SHIPPED = new ShippedUnits(() -> Path.of("/usr/local/bin/coordctl"));

    private final Path root;
    private final FakeHost host;

    InstallPlannerTest(@TempDir Path root) throws IOException {
        this.root = root;
        this.host = new FakeHost(root).addService("web.service");
    }

    @Test
    void aRunningServiceIsStoppedBehindItsGateBeforeTheUnitStarts() throws IOException {
        host.populate("system.slice/web.service");

        HostPlan plan = plan(service("web", "orders/web", "token"));

        assertThat(root.resolve("etc")).as("after planning").doesNotExist();
        assertThat(host.changes()).isEmpty();
        assertThat(carryOut(plan))
                .containsExactly(
                        "Write /etc/systemd/system/coordctl-service@.service",
                        "Write /etc/coordinator/service/web.connection",
                        "Write /etc/coordinator/service/web.env",
                        "Write /etc/coordinator/service/web.starts-only-on-the-primary.txt",
                        "Write " + GATE,
                        "Reload systemd",
                        "Stop web.service, which runs without a lease",
                        "Enable " + UNIT,
                        "Start " + UNIT);
        assertThat(Files.getPosixFilePermissions(root.resolve("etc/coordinator/service/web.connection")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(root.resolve("etc/systemd/system/coordctl-service@.service"))
                .content()
                .contains("exec /usr/local/bin/coordctl run");
    }

    @ParameterizedTest
    @CsvSource({"5, 5, 0", "5, 3, 1", "90, 90, 1"})
    void aServiceRunsUntilTheUnitStopsItIfThatLeavesItAllItsTime(int needed, int allowed, int stops)
            throws IOException {
        host.set("web.service", "TimeoutStopUSec=" + needed + "s").populate("system.slice/web.service");
        ManagedService web = host.service("--unit=web");
        InspectedService inspected = new InspectedService(
                web, web.inspect(), new ProjectOptions(), Duration.ofSeconds(allowed), false, List.of());

        assertThat(plan(installation(inspected, "token")).steps())
                .filteredOn(step -> step.description().startsWith("Stop"))
                .hasSize(stops);
    }

    @Test
    void aRunningContainerIsStoppedByItsEngineHoweverQuickItIs() throws IOException {
        host.addContainer("podman", ".Config.StopTimeout=1").populate("coordinator.slice/coordinator-web.slice");
        ManagedService web = host.service("--container=web");
        InspectedService inspected =
                new InspectedService(web, web.inspect(), new ProjectOptions(), Duration.ofSeconds(5), false, List.of());

        assertThat(plan(installation(inspected, "token")).steps())
                .anyMatch(step -> step.description().equals("Stop the container web, which runs without a lease"));
    }

    @Test
    void aSecondInstallationChangesOnlyWhatDiffers() throws IOException {
        installWeb();

        assertThat(plan(service("web", "orders/web", "token")).steps()).isEmpty();
        assertThat(carryOut(plan(service("web", "orders/web", "another token"))))
                .containsExactly("Write /etc/coordinator/service/web.connection", "Restart " + UNIT);
    }

    @Test
    void aDeclarationRestartsNothing() throws IOException {
        installWeb();
        ManagedService web = host.service("--unit=web").inPool("orders/web");
        InspectedService declared = new InspectedService(
                web, web.inspect(), new ProjectOptions(), Duration.ZERO, false, List.of("short-runs=web.service"));

        assertThat(carryOut(plan(installation(declared, "token"))))
                .containsExactly("Write /etc/coordinator/service/web.accepted");
        assertThat(web.declarations()).containsExactly("short-runs=web.service");
        assertThat(carryOut(plan(service("web", "orders/web", "token"))))
                .containsExactly("Remove /etc/coordinator/service/web.accepted");
    }

    @Test
    void whatWouldStartAtABootIsDisabledBeforeItsGateGoes() throws IOException {
        installWeb();
        host.set("web.service", "UnitFileState=enabled", "TriggeredBy=web.socket off.socket")
                .set("web.socket", "UnitFileState=enabled")
                .set("off.socket", "UnitFileState=disabled");
        ManagedService web = host.service("--unit", "web");
        InstallPlanner planner = new InstallPlanner(root, host);

        assertThat(planner.uninstall(HostUnit.of(web), Optional.of(web)).steps())
                .map(HostPlan.HostStep::description)
                .containsSubsequence(
                        "Stop " + UNIT,
                        "Disable web.socket",
                        "Disable web.service",
                        "Remove /etc/systemd/system/web.service.d/zz-coordctl-gate.conf")
                .doesNotContain("Disable off.socket");
        assertThat(planner.freed().advice().orElseThrow()).endsWith("sudo systemctl enable --now web.service");
        assertThat(planner.freed().warnings()).isEmpty();
        host.set("web.service", "WantedBy=all.target");
        assertThat(planner.freed().warnings())
                .singleElement()
                .asString()
                .startsWith("all.target can still start web.service");
    }

    @Test
    void aGateThatSystemdHasNotLoadedIsLoaded() throws IOException {
        installWeb();
        host.set("web.service", "ExecCondition=");

        assertThat(carryOut(plan(service("web", "orders/web", "token")))).containsExactly("Reload systemd");
    }

    @Test
    void theGateIsRemovedAfterTheUnitHasStopped() throws IOException {
        installWeb();
        ManagedService web = host.service("--unit", "web");
        assertThatThrownBy(() -> carryOut(new InstallPlanner(root, host).uninstall(HostUnit.of(web), Optional.of(web))))
                .hasMessage("web.service still has a process, so its gate stays");
        Files.delete(root.resolve("sys/fs/cgroup/system.slice/web.service/cgroup.events"));

        assertThat(carryOut(new InstallPlanner(root, host).uninstall(HostUnit.of(web), Optional.of(web))))
                .startsWith("Stop " + UNIT)
                .contains("Remove " + GATE)
                .endsWith("Reload systemd");
        assertThat(root.resolve("etc/coordinator/service")).isEmptyDirectory();
        assertThat(root.resolve("etc/systemd/system/web.service.d")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"--pool", "--unit"})
    void theGatesOfAGroupAreRemovedAlsoAfterAPurgeOfItsSettings(String option) throws IOException {
        host.addService("worker.service");
        ManagedService group = host.service("--unit=web", "--unit=worker").inPool("orders/shop");
        carryOut(plan(installation(inspected(group), "token")));
        Optional<ManagedService> named =
                option.equals("--unit") ? Optional.of(host.service("--unit=web")) : Optional.empty();
        HostUnit unit = named.map(HostUnit::of).orElse(HostUnit.ofProgram("orders/shop"));
        assertThat(new InstallPlanner(root, host).uninstall(unit, named).steps())
                .as("while the group is installed")
                .noneMatch(step -> step.description().contains(GATE));

        Files.delete(root.resolve("etc/coordinator/service/orders.shop.env"));

        assertThat(new LeftoverGates(new HostPlan(root, host)).advice()).contains("web.service, worker.service");
        assertThat(carryOut(new InstallPlanner(root, host).uninstall(unit, named)))
                .contains("Remove " + GATE, "Remove " + GATE.replace("web", "worker"))
                .endsWith("Reload systemd");
    }

    @Test
    void theGateOfAContainerWithASimilarNameStays() throws IOException {
        ManagedService installed = host.service("--container", "my-app");
        Path gate = root.resolve("etc/systemd/system/" + installed.gate().name());
        Files.createDirectories(root.resolve("etc/systemd/system"));
        Files.writeString(gate, GatedUnit.header(installed.subject()));
        ManagedService other = host.service("--container", "my_app");

        assertThatThrownBy(() -> new InstallPlanner(root, host).uninstall(HostUnit.of(other), Optional.of(other)))
                .hasMessageContaining("is not the gate of the container my_app");
    }

    @Test
    void theSameCommandMakesUpARestartThatAnInterruptionHasPrevented() throws IOException {
        installWeb();
        plan(service("web", "orders/web", "another token"))
                .steps()
                .get(0)
                .action()
                .run();

        assertThat(carryOut(plan(service("web", "orders/web", "another token"))))
                .containsExactly("Restart " + UNIT);
        assertThat(plan(service("web", "orders/web", "another token")).steps()).isEmpty();
    }

    @Test
    void twoUnitsOfOneHostCannotShareAPool() throws IOException {
        installWeb();
        host.addService("other.service");

        assertThatThrownBy(() -> plan(service("other", "orders/web", "token")))
                .hasMessageContaining("already in the pool orders/web, with web.service");
    }

    @Test
    void aCrontabCannotJoinThePoolOfAGroup() throws IOException {
        installWeb();

        assertThatThrownBy(() -> plan(crontabOnItsOwn("orders/web")))
                .hasMessageContainingAll("service/web.env", "--pool-prefix orders/cron/web");
        assertThat(plan(crontabOnItsOwn("orders/cron/web")).steps()).isNotEmpty();
    }

    @Test
    void aGroupCannotJoinThePoolOfACrontab() throws IOException {
        carryOut(plan(crontabOnItsOwn("orders/web")));

        assertThatThrownBy(this::installWeb).hasMessageContaining("already in it, with /etc/coordinator/cron/jobs.env");
    }

    @Test
    void aGroupRestartsForANewCrontabButNotForAnEdit() throws IOException {
        installWeb();

        assertThat(carryOut(plan(webWithCrontab("@daily true"))))
                .contains("Write /etc/systemd/system/" + UNIT + ".d/coordctl-jobs.conf")
                .endsWith("Write /etc/coordinator/cron/jobs", "Reload systemd", "Restart " + UNIT);
        assertThat(carryOut(plan(webWithCrontab("@hourly true")))).containsExactly("Write /etc/coordinator/cron/jobs");
    }

    @Test
    void aGroupDoesNotLoseItsCrontabByAccident() throws IOException {
        carryOut(plan(webWithCrontab("@daily true")));

        assertThat(plan(webWithCrontab("@daily true")).risks()).isEmpty();
        assertThat(plan(service("web", "orders/web", "token")).risks())
                .map(Risk::name)
                .containsExactly("dropped-crontab=jobs");
    }

    @Test
    void aGroupHasDroppedItsCrontabOnlyIfThatWasAccepted() throws IOException {
        ManagedService web = host.service("--unit=web").inPool("orders/web");
        carryOut(plan(installation(inspected(web).declaring(List.of("local-data=/srv")), "token")));
        assertThat(web.hasDroppedCrontab()).isFalse();

        carryOut(plan(installation(inspected(web).declaring(List.of("dropped-crontab=jobs")), "token")));
        assertThat(web.hasDroppedCrontab()).isTrue();
        assertThat(web.withCrontab(true).hasDroppedCrontab()).isFalse();
    }

    @Test
    void theCrontabOfAGroupDoesNotAlsoRunOnItsOwn() throws IOException {
        carryOut(plan(webWithCrontab("@daily true")));

        assertThatThrownBy(() -> plan(crontabOnItsOwn("orders/jobs"))).hasMessageContaining("is a member of the group");
        assertThatThrownBy(() ->
                        new InstallPlanner(root, host).uninstall(HostUnit.ofCrontab(Path.of("jobs")), Optional.empty()))
                .hasMessageContaining("is a member of the group");
    }

    @Test
    void aCrontabOnItsOwnDoesNotAlsoJoinAGroup() throws IOException {
        carryOut(plan(crontabOnItsOwn("orders/jobs")));

        assertThatThrownBy(() -> plan(webWithCrontab("@daily true")))
                .hasMessageEndingWith("on all hosts: coordctl uninstall --crontab jobs");
    }

    @Test
    void settingsThatWereWrittenByHandAreLeftAlone() throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("etc/coordinator")).resolve("agent.env"),
                "COORDCTL_ENDPOINTS=a:1");

        assertThatThrownBy(() -> plan(agent())).hasMessageContaining("was not written by 'coordctl install'");
        assertThatThrownBy(() -> new InstallPlanner(root, host).uninstall(HostUnit.AGENT, Optional.empty()))
                .hasMessageContaining("was not written by 'coordctl install'");
    }

    @Test
    void aMissingUserOfTheProductIsCreatedAndGetsTheConnectionFile() throws IOException {
        assertThat(carryOut(plan(agent()))).startsWith("Create the user coordinator-agent");
        assertThat(host.changes())
                .contains("chown -- coordinator-agent " + root.resolve("etc/coordinator/agent.connection"));
    }

    /** systemd first reads the value in double quotes, and then splits it into words. */
    @Test
    void wordsAreQuotedForBothStepsOfSystemd() {
        UnitSettings settings = new UnitSettings().setWords("COMMAND", List.of("/bin/echo", "it's \"$HOME\"", ""));

        assertThat(settings.text()).endsWith("\nCOMMAND=\"/bin/echo 'it\\\\'s \\\"\\$HOME\\\"' ''\"\n");
    }

    @Test
    void aUnitIsRecognizedByTheVariablesThatItUses() throws IOException {
        for (HostUnit.UnitKind kind : HostUnit.UnitKind.values()) {
            assertThat(kind.isServedBy(SHIPPED.unit(kind).replaceAll("(?m)^#.*", "")))
                    .isTrue();
        }
        assertThat(HostUnit.UnitKind.PROGRAM.isServedBy(
                        "# coordctl install\nExecStart=coordctl run --pool %i $RUN_OPTIONS"))
                .isFalse();
    }

    @Test
    void wordsAreReadBackAsTheyWereWritten() {
        Random random = new Random(1);
        List<String> pieces = List.of("'", "\"", "\\", "$", "`", " ", "\n", "\nWORDS=x", "--unit=a", "ä");
        for (int round = 0; round < 500; round++) {
            List<String> words = random.ints(random.nextInt(4), 0, 6)
                    .mapToObj(length -> random.ints(length, 0, pieces.size())
                            .mapToObj(pieces::get)
                            .collect(Collectors.joining()))
                    .toList();
            String text = new UnitSettings()
                    .setWords("FIRST", words)
                    .setWords("WORDS", words)
                    .text();
            assertThat(UnitSettings.wordsOf(text, "WORDS")).isEqualTo(words);
        }
    }

    @Test
    void aServiceStopsBeforeItBecomesAGroupAndKeepsAGate() throws IOException {
        installWeb();
        host.addService("worker.service");

        assertThat(carryOut(plan(group("orders/web", "token", "--unit=web", "--unit=worker"))))
                .startsWith("Stop " + UNIT)
                .contains("Remove /etc/coordinator/service/web.env", "Write " + GATE)
                .doesNotContain("Remove " + GATE)
                .endsWith("Start coordctl-service@orders.web.service");
        assertThat(root.resolve(GATE.substring(1).replace("web", "worker")))
                .content()
                .contains("\nAfter=web.service\n");
    }

    @Test
    void aNewMemberStopsBeforeTheLeaseIsReleased() throws IOException {
        installWeb();
        host.addService("worker.service").populate("system.slice/worker.service");

        assertThat(carryOut(plan(group("orders/web", "token", "--unit=web", "--unit=worker"))))
                .startsWith("Stop worker.service, which runs without a lease", "Stop " + UNIT);
    }

    @Test
    void aGroupDoesNotLoseAMemberOrChangeItsPoolByAccident() throws IOException {
        host.addService("report.timer", "Triggers=report.service").addService("report.service");
        assertThat(carryOut(plan(group("orders/shop", "token", "--unit=web", "--unit=report.timer"))))
                .isNotEmpty();

        for (String members : List.of("--unit=web", "--unit=report", "--unit=web --unit=report.timer")) {
            assertThatThrownBy(() -> plan(group("orders/web", "token", members.split(" "))))
                    .hasMessageContaining("in the pool orders/shop");
        }
        assertThat(carryOut(plan(group("orders/shop", "token", "--unit=web"))))
                .contains(
                        "Remove " + GATE.replace("web", "report"),
                        "Remove " + GATE.replace("web.service", "report.timer"));
    }

    @Test
    void anOrderIsRefusedOnlyIfItContradictsThatOfTheUnitsThemselves() throws IOException {
        host.addService("db.service");
        assertThat(carryOut(plan(group("orders/shop", "token", "--unit=db", "--unit=web"))))
                .isNotEmpty();
        host.set("web.service", "After=db.service").set("db.service", "Before=web.service");
        assertThat(plan(group("orders/shop", "token", "--unit=web", "--unit=db"))
                        .steps())
                .isNotEmpty();

        host.set("web.service", "After=db.service data.target").set("data.target", "After=db.service");

        assertThatThrownBy(() -> plan(group("orders/shop", "token", "--unit=web", "--unit=db")))
                .hasMessage("systemd starts db.service before web.service. Give them in that order");
    }

    @Test
    void unitsOfTheApplicationAreTiedButThoseOfTheHostAreNot() throws IOException {
        host.set(
                        "web.service",
                        "Requires=sysinit.target var.mount \"a\\\\x2db.mount\" docker.service db.service",
                        "Wants=gone.service",
                        "RequiredBy=mailer.service")
                .addService("var.mount", "FragmentPath=/run/x", "RequiredBy=local-fs.target")
                .addService("a\\x2db.mount", "FragmentPath=/run/x")
                .addService("docker.service")
                .addService("db.service", "Wants=cache.service")
                .addService("cache.service")
                .addService("mailer.service");

        assertThat(TiedUnits.of(host.service("--unit=web").inspect(), host))
                .map(TiedUnits.TiedUnit::name)
                .containsExactly("a\\x2db.mount", "cache.service", "db.service", "mailer.service");
    }

    private void installWeb() throws IOException {
        assertThat(carryOut(plan(service("web", "orders/web", "token")))).endsWith("Start " + UNIT);
        host.set(UNIT, "LoadState=loaded", "ActiveState=active", "UnitFileState=enabled")
                .set("web.service", "ExecCondition=test -e /run/coordctl/web.service/lease")
                .populate("system.slice/web.service");
    }

    private Installation crontabOnItsOwn(String pool) throws IOException {
        Path file = Files.writeString(root.resolve("jobs"), "@daily true");
        return new Installation(
                HostUnit.ofCrontab(file),
                "token",
                new UnitSettings().setWords("CRON_OPTIONS", List.of("--pool-prefix=" + pool)),
                "root",
                Optional.of(new PoolMember(pool, "h1")),
                Optional.empty(),
                Optional.of(file),
                Duration.ZERO);
    }

    private Installation webWithCrontab(String text) throws IOException {
        Installation web = service("web", "orders/web", "token");
        return new Installation(
                web.unit(),
                web.connection(),
                web.settings()
                        .setWords("RUN_OPTIONS", List.of("--unit=web.service", "--crontab=/etc/coordinator/cron/jobs")),
                web.user(),
                web.member(),
                web.service(),
                Optional.of(Files.writeString(root.resolve("jobs"), text)),
                Duration.ZERO);
    }

    private Installation service(String name, String pool, String connection) throws IOException {
        return group(pool, connection, "--unit=" + name);
    }

    private Installation group(String pool, String connection, String... members) throws IOException {
        ManagedService service = host.service(members).inPool(pool);
        return installation(inspected(service), connection);
    }

    static InspectedService inspected(ManagedService group) throws IOException {
        return new InspectedService(group, group.inspect(), new ProjectOptions(), Duration.ZERO, false, List.of());
    }

    static Installation installation(InspectedService inspected, String connection) {
        ManagedService service = inspected.service();
        String pool = service.pool();
        return new Installation(
                HostUnit.of(service),
                connection,
                new UnitSettings().set(UnitSettings.POOL, pool).setWords("RUN_OPTIONS", service.options()),
                "root",
                Optional.of(new PoolMember(pool, "h1")),
                Optional.of(inspected),
                Optional.empty(),
                Duration.ZERO);
    }

    private static Installation agent() {
        return new Installation(
                HostUnit.AGENT,
                "token",
                new UnitSettings(),
                "coordinator-agent",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Duration.ZERO);
    }

    private HostPlan plan(Installation wanted) throws IOException {
        return new InstallPlanner(root, host).install(wanted, SHIPPED);
    }

    static List<String> carryOut(HostPlan plan) throws IOException {
        List<String> descriptions = new ArrayList<>();
        for (HostStep step : plan.steps()) {
            step.action().run();
            descriptions.add(step.description());
        }
        return descriptions;
    }
}
