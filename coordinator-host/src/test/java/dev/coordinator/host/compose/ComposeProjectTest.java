package dev.coordinator.host.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.command.Risk;
import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.HostCommands.CommandFailedException;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.ServicePlan;
import dev.coordinator.host.service.UnsafeServiceException;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The gate of a project, and what its inspection finds. */
final class ComposeProjectTest {

    private final FakeHost host;
    private final FakeDocker docker;
    private final Path root;
    private final Path override;

    ComposeProjectTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root);
        this.docker = new FakeDocker(host, root);
        this.root = root;
        this.override = docker.folder().resolve("compose.override.yaml");
        docker.define("{name: shop, services: {web: {}}}");
    }

    @ParameterizedTest
    @CsvSource({"sha256:id-shop, false", "sha256:older, true"})
    void aNewerImageOfTheSameNameIsAWarning(String image, boolean warns) throws IOException {
        docker.define("{name: shop, services: {web: {image: shop}}}");
        docker.container("web", "Image: '" + image + "', Config: {Image: shop}");

        assertThat(docker.inspected().warnings())
                .filteredOn(warning -> warning.contains("gets another version of it"))
                .hasSize(warns ? 1 : 0);
    }

    @Test
    void aStartGatesAddedServicesAndForgetsRemovedOnes() throws IOException {
        docker.started();
        docker.define("{name: shop, services: {web: {}, mailer: {}, tool: {profiles: [x]}}}");
        assertThat(docker.inspected().gapInGate().orElseThrow())
                .endsWith("outside its gate: mailer. Run 'coordctl install' again");
        assertThat(override).content().doesNotContain("mailer");

        assertThat(docker.started().doubt()).isEmpty();
        assertThat(override).content().contains("web", "mailer", "tool");

        docker.define("{name: shop, services: {mailer: {}}}");
        assertThat(docker.inspected().doubt().orElseThrow()).contains("no longer fits");
        assertThat(docker.started().outdatedOverride()).isEmpty();
        assertThat(override).content().doesNotContain("web");
    }

    @Test
    void aProjectWithItsOwnLinesGetsNoFile() throws IOException {
        docker.define("{services: {web: {cgroup_parent: coordinator-shop.slice}}}");

        assertThat(docker.started().outdatedOverride()).isEmpty();
        assertThat(override).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"compose.override.yaml, # mine", "docker-compose.override.yml, # mine", ".env, COMPOSE_FILE=a.yml"})
    void theOperatorsOwnFilesAreLeftAlone(String file, String line) throws IOException {
        docker.started();
        Files.writeString(docker.folder().resolve(file), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        docker.define("{services: {web: {}, db: {}, cache: {cgroup_parent: other.slice}}}");

        assertThatThrownBy(docker.inspected()::requireGateInFiles)
                .isInstanceOf(UnsafeServiceException.class)
                .hasMessageEndingWith("'cgroup_parent: coordinator-shop.slice' to each of these services: cache, db");
    }

    @Test
    void anOverrideThatComposeIgnoresIsTakenBack() throws IOException {
        host.respond(" config", command -> "services: {web: {}}");

        assertThatThrownBy(docker.inspected()::updateOverride).hasMessageContaining("outside its slice");
        assertThat(override).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "compose.override.yaml, 'services: {web: {}}', compose.yaml:compose.override.yaml",
        "docker-compose.override.yml, 'services: {web: {}}', compose.yaml:docker-compose.override.yml",
        ".env, COMPOSE_FILE=a.yml:b.yml, a.yml:b.yml"
    })
    void aStartIsBehindTheGateWhateverTheOperatorsFilesSay(String file, String text, String files) throws IOException {
        Files.writeString(docker.folder().resolve(file), text);
        Path own = root.resolve("run/coordctl-compose/coordinator-shop.slice");
        List<String> readByUnit = new ArrayList<>();
        host.respond("systemctl start", command -> {
            readByUnit.add(Files.readString(own.resolve("start.env")) + Files.readString(own.resolve("start.yaml")));
            return "";
        });

        docker.started();
        ComposeProject project = docker.started();

        assertThat(readByUnit).hasSize(2).containsOnly("""
                COMPOSE_FILE="%s:%s/start.yaml"
                services:
                  "web":
                    cgroup_parent: coordinator-shop.slice
                """.formatted(files, own));
        assertThat(root.resolve("run/systemd/system/" + FakeDocker.UNIT + ".d/coordctl-files.conf"))
                .content()
                .contains("EnvironmentFile=-" + own.resolve("start.env"));
        assertThat(host.changes()).containsOnlyOnce("systemctl daemon-reload");
        assertThat(own).isEmptyDirectory();
        assertThat(docker.folder().resolve(file)).hasContent(text);
        assertThat(project.gapInGate().orElseThrow())
                .endsWith("web. Give each the line 'cgroup_parent: coordinator-shop.slice'");
    }

    @Test
    void aStartIsRefusedIfOnlyComposeKnowsWhichFilesLackTheGate() throws IOException {
        Files.writeString(docker.folder().resolve(".env"), "COMPOSE_FILE=${STAGE}.yaml");

        assertThatThrownBy(docker::inspected).hasMessageContaining("outside its slice");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        web    | ''                                                 | true
        added  | ''                                                 | true
        web    | com.docker.compose.project.working_dir: '/a/shop'  | true
        other  | com.docker.compose.project.working_dir: '/a/shop'  | false
        added  | com.docker.compose.project.config_files: 'a/compose.yaml,a/compose.override.yaml' | true
        web    | com.docker.compose.project.config_files: 'a/compose.yaml,a/more.yml' | true
        other  | com.docker.compose.project.config_files: 'a/compose.yaml,a/more.yml' | false
        other  | com.docker.compose.project.config_files: 'a/monitoring.yml'          | false
        """)
    void aProjectIsTheContainersWithItsLabel(String service, String label, boolean belongs) throws IOException {
        ComposeProject project = docker.started();
        docker.container(service, "HostConfig: {CgroupParent: ''}, Config: {Labels: {" + label + "}}");
        docker.lookAgain();
        assertThat(project.gapInGate().isPresent()).isEqualTo(belongs);
        assertThat(project.runsOutsideGate()).isFalse();

        host.populate("system.slice/docker-" + service + ".scope");

        assertThat(project.runsOutsideGate()).isEqualTo(belongs);
        assertThat(project.livesOutsideGate()).isEqualTo(belongs);
    }

    @ParameterizedTest
    @CsvSource({"'cgroup_parent: coordinator-shop.slice', false", "'', true"})
    void anInactiveProfileStaysOutsideOnlyIfTheOperatorHasGatedAllElse(String line, boolean belongs)
            throws IOException {
        Files.writeString(override, "services: {web: {}}");
        docker.define("{name: shop, services: {web: {" + line + "}, agent: {profiles: [x]}}}");
        ComposeProject project = docker.started();
        docker.container("agent", "HostConfig: {CgroupParent: ''}");
        host.populate("system.slice/docker-agent.scope");

        docker.lookAgain();

        assertThat(project.runsOutsideGate()).isEqualTo(belongs);
    }

    @Test
    void onlyANewContainerOutsideTheSliceIsAReasonToLook() throws IOException {
        ComposeProject project = docker.inspected();
        host.populate("coordinator.slice/coordinator-shop.slice/docker-web.scope");
        host.populate("system.slice/cron.service");
        assertThat(project.takeNewContainer()).isFalse();

        host.populate("system.slice/docker-mailer.scope");

        assertThat(project.takeNewContainer()).isTrue();
        assertThat(project.takeNewContainer()).isFalse();
    }

    /** Compose ignores the override file if it is given {@code -f}, as in many lines of a crontab. */
    @ParameterizedTest
    @CsvSource({
        "agent, False, false, false",
        "agent, True, false, false",
        "web, True, false, false",
        "web, False, false, true",
        "web, True, true, true"
    })
    void aOneOffOrAnInactiveProfileMayRunOnAllHostsBesideAGatedProject(
            String service, String oneOff, boolean hasOwnOverride, boolean belongs) throws IOException {
        if (hasOwnOverride) {
            Files.writeString(override, "services: {web: {}}");
        }
        docker.define("{name: shop, services: {web: {}, agent: {profiles: [x]}}}");
        ComposeProject project = docker.started();
        docker.container(
                service,
                "HostConfig: {CgroupParent: ''}, Config: {Labels: {com.docker.compose.oneoff: '" + oneOff + "'}}");
        host.populate("system.slice/docker-" + service + ".scope");

        docker.lookAgain();

        assertThat(project.runsOutsideGate()).isEqualTo(belongs);
        assertThat(project.gapInGate().isPresent()).isEqualTo(belongs);
    }

    @Test
    void aServiceThatStillNeedsInstallLeavesAnInactiveProfileAlone() throws IOException {
        docker.define("{name: shop, services: {web: {}, agent: {profiles: [x]}}}");
        ComposeProject project = docker.started();
        docker.container("agent", "HostConfig: {CgroupParent: ''}");
        host.populate("system.slice/docker-agent.scope");
        docker.define("{name: shop, services: {web: {}, mailer: {}, agent: {profiles: [x]}}}");

        docker.lookAgain();

        assertThat(project.runsOutsideGate()).isFalse();
    }

    @Test
    void aPrimaryFindsAReplacedContainerAtItsNextQuestion() throws IOException {
        ComposeProject project = docker.started();
        docker.container("web", "HostConfig: {CgroupParent: ''}, State: {Pid: 7}");
        Files.writeString(
                Files.createDirectories(root.resolve("proc/7")).resolve("cgroup"), "0::/my.slice/docker-web.scope\n");
        host.populate("my.slice/docker-web.scope");

        assertThat(project.state().partsDown()).isEmpty();

        assertThat(project.livesOutsideGate()).isTrue();
        Path ids = root.resolve("run/coordctl-compose/coordinator-shop.slice/outside-gate");
        assertThat(ids).hasContent("web");
        assertThat(project.lastStop(List.of("remove", "addresses")))
                .contains(ids.toString())
                .endsWith("shop", "web", "remove", "addresses");
    }

    @Test
    void aGroupThatIsRefusedCanStillBeStopped() throws IOException {
        host.respond(" config", command -> {
            throw new HostCommands.CommandFailedException("invalid");
        });
        host.addService("nginx.service", "ActiveState=active").addService("idle.service", "ActiveState=inactive");
        docker.container("web", "HostConfig: {CgroupParent: ''}");
        docker.container("db", "HostConfig: {CgroupParent: ''}, State: {Status: exited}");
        docker.container(
                "foreign",
                "HostConfig: {CgroupParent: ''}, Config: {Labels: {com.docker.compose.project.working_dir: '/a'}}");

        assertThat(host.service("--unit=nginx", "--unit=idle", "--compose=" + docker.folder())
                        .stopUninspected())
                .hasSize(2);

        assertThat(host.changes())
                .containsExactly("docker --context default stop web", "systemctl stop -- nginx.service");
    }

    @Test
    void whatRunsBesideAGatedProjectStaysIfThatIsRefused() throws IOException {
        docker.container("web", "");
        docker.container("agent", "HostConfig: {CgroupParent: ''}");

        assertThat(host.service("--compose=" + docker.folder()).stopUninspected())
                .hasSize(1);

        assertThat(host.changes()).containsExactly("docker --context default stop web");
    }

    @ParameterizedTest
    @CsvSource({"' config'", "' info '", "image inspect", "compose.oneoff"})
    void noErrorOfDockerOrComposeIsInAMessage(String failing) throws IOException {
        HostCommands commands = new HostCommands() {
            @Override
            public Time time() {
                return host.time();
            }

            @Override
            public Optional<String> find(String program) {
                return host.find(program);
            }

            @Override
            public String run(Duration limit, List<String> command) throws IOException {
                if (String.join(" ", command).contains(failing)) {
                    throw new CommandFailedException("docker", 1, "unterminated value 'hunter2: Permission denied");
                }
                return host.run(limit, command);
            }
        };
        ManagedService group = CommandLine.populateCommand(new ServiceOptions(), "--compose=" + docker.folder())
                .service(root, commands)
                .orElseThrow();

        assertThatThrownBy(() -> {
                    group.inspect().start();
                    group.members().get(0).lookOutsideGate();
                    var _ = group.doubts();
                })
                .hasMessageContaining("(permission denied)")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void whatEscapesTheGateIsARiskAndWhatChangesTheVersionAWarning() throws IOException {
        docker.define("""
                {name: shop, services: {a: {pre_start: [{command: x}]}, b: {provider: {type: x}}, c: {use_api_socket: true},
                 d: {pull_policy: always}, e: {pull_policy: weekly}, f: {pull_policy: missing}}}""");

        assertThat(String.join("\n", docker.inspected().warnings()))
                .contains("at a start: d, e. So a failover can change their version");
        assertThat(docker.inspected().risks())
                .map(Risk::name)
                .containsExactly("pre-start=a", "docker-socket=c", "provider=b");
    }

    @ParameterizedTest
    @CsvSource({"running, False, 1", "exited, False, 0", "running, True, 0"})
    void aServiceOfAnotherFileIsARiskWhileItRuns(String status, String isOneOff, int risks) throws IOException {
        docker.define("{name: shop, services: {web: {}}}");
        docker.container("web", "HostConfig: {CgroupParent: ''}");
        docker.container("exporter", """
   State: {Status: %s}, HostConfig: {CgroupParent: ''}, Config: {Labels: {com.docker.compose.oneoff: '%s',
   com.docker.compose.project.config_files: '%s/monitoring.yml'}}""".formatted(status, isOneOff, docker.folder()));

        assertThat(docker.inspected().risks())
                .hasSize(risks)
                .allMatch(risk -> risk.name().equals("outside-lease=exporter"));
    }

    @Test
    void aVolumeOfAnImageIsLocalDataUnlessTheServiceMountsSomethingThere() throws IOException {
        docker.images("Config: {Volumes: {'/data': {}, '/cache/': {}, '/config': {}}}");
        docker.define(
                "{name: shop, services: {db: {image: db, tmpfs: ['/cache:size=1m'], volumes: ['/etc/db:/config:ro']}}}");

        assertThat(docker.inspected().risks()).map(Risk::name).containsExactly("local-data=db:/data");
    }

    @ParameterizedTest
    @CsvSource({
        "'C /tmp;A /tmp/x;C /var;C /var/cache;A /var/cache/y;D /etc/z', 0",
        "'C /var;C /var/lib;A /var/lib/orders.db', 1"
    })
    void aContainerThatMustBeCreatedAgainMayLoseOnlyScratchFiles(String changes, int risks) throws IOException {
        docker.define("{name: shop, services: {db: {}}}");
        docker.container("db", "HostConfig: {CgroupParent: ''}");
        host.respond(" diff ", command -> changes.replace(';', '\n'));

        assertThat(docker.inspected().changes(false).risks())
                .hasSize(risks)
                .allMatch(risk -> risk.harm().endsWith("such as /var/lib/orders.db"));
    }

    @Test
    void theContentOfAnImageDoesNotDependOnItsId() throws IOException {
        docker.define("{name: shop, services: {web: {image: shop}}}");

        assertThat(contentsWith("Id: a, Created: x, RootFS: {Layers: [l]}"))
                .isEqualTo(contentsWith("Id: b, Created: x, RootFS: {Layers: [l]}, Config: {Cmd: null}"))
                .isNotEqualTo(contentsWith("Id: a, Created: x, RootFS: {Layers: [m]}"))
                .isNotEqualTo(contentsWith("Id: a, Created: x, RootFS: {Layers: [l]}, Config: {Cmd: [other]}"));
    }

    private Map<String, String> contentsWith(String fields) throws IOException {
        docker.images(fields);
        ComposeProject project = docker.inspected();
        assertThat(project.doubtAfterInstallation()).isEmpty();
        return project.imageContents();
    }

    @Test
    void onlyWhatComposeCannotCreateAtOnceIsMissed() throws IOException {
        docker.define("""
                {name: shop, networks: {own: {}, front: {external: true, name: proxy}},
                 services: {web: {build: .}, job: {build: ., image: job}, cache: {image: redis}, db: {image: pg}}}""");
        List.of("shop-web", "redis", "own", "proxy").forEach(host::prune);
        host.respond("list-units", command -> "nas.mount loaded failed failed /nas\n");
        host.set(FakeDocker.UNIT, "Wants=nas.mount nas-shop.mount")
                .set("nas.mount", "ActiveState=failed", "Where=/nas");
        ComposeProject project = docker.inspected();

        assertThat(project.doubt().orElseThrow())
                .endsWith("lacks the image redis, the image shop-web, the network proxy, the mount /nas");
        assertThat(project.imagesToPull()).containsExactly("redis");
        assertThat(project.images()).isEqualTo(Map.of("db", "id-pg"));
    }

    @Test
    void aDockerThatFailsOrIsStoppedSaysNothingAboutImages() throws IOException {
        ComposeProject project = docker.started();
        host.respond("image inspect -- ", command -> {
            throw new HostCommands.CommandFailedException("Cannot connect");
        });
        assertThatThrownBy(project::doubt).hasMessage("Cannot connect");

        host.set("docker.service", "ActiveState=inactive", "InactiveExitTimestampMonotonic=5");
        docker.inspectAgain();

        assertThat(project.doubt()).contains("Docker is stopped");
        assertThat(project.state().partsDown()).containsExactly("Docker is stopped");
    }

    @Test
    void whileDockerIsStoppedOnlyAStartRunsCompose() throws IOException {
        ManagedService group = host.service("--compose=" + docker.folder());
        group.inspect().start();
        host.set("docker.service", "ActiveState=inactive", "InactiveExitTimestampMonotonic=5");
        docker.define("{services: {}}");
        Files.delete(override);

        ServicePlan plan = group.inspect();

        assertThatThrownBy(plan::start).hasMessageContaining("no active service");
    }

    @Test
    void theWritableDataOfThisHostIsARisk() throws IOException {
        Path shared = Files.createDirectory(docker.folder().resolve("nas"));
        host.answer(shared.toString(), "autofs\nnfs4\n");
        docker.define("""
                {volumes: {pg: {}, far: {driver_opts: {type: nfs}}}, services: {web: {volumes: ['pg:/a:rw', 'far:/b:rw',
                 '/local:/c:rw', '/g', '/conf:/d:ro,z', '%s/new:/e:rw', '/var/run/docker.sock:/f:rw']}}}""".formatted(shared));

        assertThat(docker.inspected().risks())
                .map(Risk::name)
                .containsExactly("local-data=/local", "local-data=shop_pg", "local-data=web:/g", "docker-socket=web");
        assertThat(docker.inspected().warnings()).singleElement().asString().contains("your shell: TAG.");
    }

    @Test
    void theOutputOfCompose1IsCompletedFromTheFolder() throws IOException {
        Files.writeString(
                docker.folder().resolve(".env"),
                "export COMPOSE_PROJECT_NAME='My.Shop' # x\r\nCOMPOSE_PROFILES=a,b\r\n");
        ComposeConfig config = config(
                "services: {web: {profiles: [b], environment: {A: 1e3, B: a$$b, C: null}}, tool: {profiles: [c]}}");

        assertThat(config.project()).contains("myshop");
        assertThat(config.startedServices()).containsExactly("web");
        assertThat(config.variables("web")).isEqualTo(Map.of("A", "1e3", "B", "a$b"));
    }

    @Test
    void compose1CreatesContainersWithoutWaitingForTheirHealth() throws IOException {
        docker.define("{services: {app: {links: [db], depends_on: {db: {condition: service_healthy}}}, db: {}}}");
        ComposeProject project = docker.inspected();

        assertThat(project.creation())
                .containsExactly(project.command("up", "--no-start", "--no-deps", "db"), project.command("create"));
    }

    @Test
    void aContainerThatDockerHasKilledInThisStopIsReported() throws IOException {
        docker.define("{name: shop, services: {web: {stop_grace_period: 1s}, old: {stop_grace_period: 1s}, db: {}}}");
        String killed = "State: {Status: exited, ExitCode: 137, FinishedAt: '%s'}";
        docker.container("web", killed.formatted(host.time().instant()));
        docker.container("old", killed.formatted(host.time().instant().minusSeconds(60)));
        docker.container("db", "State: {Status: exited}");
        MemberPlan plan =
                host.service("--compose=" + docker.folder()).inspect().members().get(0);

        assertThat(plan.member().killedAtOwnLimit(plan, Duration.ofSeconds(2)))
                .containsExactly("the container shop-web-1, by Docker at its stop_grace_period of 1s");
    }

    @Test
    void aLongGracePeriodIsTheProjectsOwnTimeToStop() throws IOException {
        assertThat(config("services: {web: {}, db: {stop_grace_period: 2m0s}}").slowStopTime())
                .contains(Duration.ofSeconds(130));
        assertThat(config("services: {web: {}, db: {stop_grace_period: 1s}}").slowStopTime())
                .isEmpty();
    }

    private ComposeConfig config(String yaml) throws IOException {
        return new ComposeConfig(yaml, ProjectFolder.read(docker.folder()));
    }
}
