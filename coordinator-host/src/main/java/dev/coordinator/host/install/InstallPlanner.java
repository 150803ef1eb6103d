package dev.coordinator.host.install;

import com.google.common.collect.Comparators;
import dev.coordinator.command.Risk;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.install.HostPlan.HostStep;
import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.host.install.Installation.InspectedService;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.UnitProperties;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Planner of one installation or its removal. It changes nothing, and plans nothing for a host that is as it should be. */
final class InstallPlanner {

    // The playbook reads these two.
    private static final String START = "Start ";
    private static final String RESTART = "Restart ";

    private static final String OWN_UNITS = "/etc/systemd/system/";
    private static final String NEEDRESTART_RULES = "/etc/needrestart/conf.d/coordinator.conf";

    /** Within the limit of the backstop, and of the wait for the join. */
    private static final Duration LONGEST_STOP_BY_UNIT = Duration.ofSeconds(30);

    /**
     * What {@code coordctl-cron@.service} has for its jobs, and explains. With that {@code KillMode}, a late guard of the group
     * outlives the unit, and needs its runtime folder to finish.
     */
    private static final String JOBS_OF_GROUP = """
            [Unit]
            After=nss-user-lookup.target time-sync.target remote-fs.target autofs.service
            [Service]
            KillMode=process
            RuntimeDirectoryPreserve=yes
            IgnoreSIGPIPE=false
            LimitNOFILE=65536
            """;

    private final HostCommands commands;
    private final HostPlan plan;
    private final FreedWork freed;
    private final GateFiles gates;
    private final InstalledGroups installed;

    InstallPlanner(Path root, HostCommands commands) throws IOException {
        this.commands = commands;
        this.plan = new HostPlan(root, commands);
        this.freed = new FreedWork(plan, commands);
        this.gates = new GateFiles(plan, commands, freed);
        this.installed = new InstalledGroups(root, commands);
    }

    /** What its plan takes out of a lease. */
    FreedWork freed() {
        return freed;
    }

    HostPlan install(Installation wanted, ShippedUnits shipped) throws IOException {
        HostUnit unit = wanted.unit();
        requireOwnSettings(unit);
        List<ManagedService> replaced = wanted.service()
                .map(each -> installed.replacedBy(each.service()))
                .orElse(List.of());
        requireOwnPool(wanted, replaced);
        requireOneCrontab(wanted, replaced);
        UnitProperties loaded = stateOf(unit);
        Optional<ProjectSteps> project =
                wanted.service().isPresent() ? prepareProject(wanted.service().get()) : Optional.empty();
        boolean membersChange =
                wanted.service().isPresent() && prepareMembers(wanted.service().get(), replaced);
        createUserIfMissing(wanted);
        boolean unitsChange = writeTemplate(unit.kind(), loaded, shipped);
        unitsChange |= writeUser(wanted);
        unitsChange |= writeJobSettings(wanted);
        boolean needsRestart = unitsChange;
        unitsChange |= membersChange;
        unitsChange |= writeStopTimeout(wanted);
        needsRestart |= plan.write(
                unit.connectionFile(), bytes(wanted.connection()), HostPlan.OWNER_ONLY, otherThanRoot(wanted.user()));
        // The options may contain passwords. Only systemd reads them.
        needsRestart |=
                plan.write(unit.settingsFile(), bytes(wanted.settings().text()), HostPlan.OWNER_ONLY, Optional.empty());
        if (wanted.crontab().isPresent()) {
            placeCrontab(wanted.crontab().get(), wanted.user());
        }
        if (wanted.service().isPresent()) {
            writeDeclarations(wanted.service().get());
            unitsChange |= gates.write(
                    wanted.service().get(),
                    installed.all().stream()
                            .filter(group -> !replaced.contains(group))
                            .toList());
        }
        unitsChange |= project.isPresent() && project.get().writeDropIn();
        if (unitsChange || loaded.is("NeedDaemonReload", "yes")) {
            reloadSystemd();
        }
        boolean isActive = loaded.is("ActiveState", "active") && !membersChange;
        if (project.isPresent() && (!isActive || needsRestart)) {
            // In this order, because the stop of that starter may remove the containers that are compared.
            project.get().requireConsent();
            project.get().requireNoOtherStarter();
        }
        if (wanted.service().isPresent() && !isActive) {
            if (!membersChange
                    && (project.isPresent() || !canUnitStop(wanted.service().get()))) {
                stopIfRunning(wanted.service().get().plan().members());
            }
            if (project.isPresent()) {
                project.get().createContainers();
            }
        }
        if (project.isPresent()
                && isActive
                && !wanted.service().orElseThrow().plan().gate().isOpen()) {
            project.get().replaceUngatedContainers();
        }
        if (!loaded.is("UnitFileState", "enabled")) {
            plan.run("Enable " + unit.unit(), "systemctl", "enable", "--", unit.unit());
        }
        restartIfOutdated(unit, isActive, needsRestart);
        return plan;
    }

    private void writeDeclarations(InspectedService wanted) throws IOException {
        String file = wanted.service().declarationsFile();
        if (wanted.accepted().isEmpty()) {
            plan.remove(file);
        } else {
            plan.write(file, String.join("\n", new TreeSet<>(wanted.accepted())) + "\n");
        }
    }

    /** A mark outlives a command that ends between its changes and the restart. The next one would find nothing to change. */
    private void restartIfOutdated(HostUnit unit, boolean isActive, boolean hasChanges) {
        Path mark = plan.path("/run/coordctl-install." + unit.unit());
        if (isActive && !hasChanges && !Files.exists(mark)) {
            return;
        }
        plan.add((isActive ? RESTART : START) + unit.unit(), () -> {
            commands.run(HostPlan.COMMAND_LIMIT, List.of("systemctl", "restart", "--", unit.unit()));
            Files.deleteIfExists(mark);
        });
        plan.beginWith(() -> Files.write(mark, new byte[0]));
    }

    private Optional<ProjectSteps> prepareProject(InspectedService wanted) throws IOException {
        List<ComposeProject> projects = wanted.service().members(ComposeProject.class);
        if (projects.isEmpty()) {
            return Optional.empty();
        }
        ProjectSteps steps = new ProjectSteps(plan, commands, projects.getFirst(), wanted.projectOptions());
        steps.prepare();
        return Optional.of(steps);
    }

    /** Returns whether the members of an installed group change. */
    private boolean prepareMembers(InspectedService wanted, List<ManagedService> replaced) throws IOException {
        List<ManagedService> changed = replaced.stream()
                .filter(earlier -> !earlier.options().equals(wanted.service().options()))
                .toList();
        if (changed.isEmpty()) {
            return false;
        }
        // Before the lease is released, because the successor may have the new members already.
        stopIfRunning(wanted.plan().members().stream()
                .filter(each -> changed.stream()
                        .noneMatch(earlier ->
                                earlier.subjects().contains(each.member().subject())))
                .toList());
        for (ManagedService earlier : changed) {
            retire(earlier, wanted);
        }
        return true;
    }

    /** A running guard knows only its own members, so its unit stops before any gate changes. */
    private void retire(ManagedService earlier, InspectedService wanted) throws IOException {
        HostUnit unit = HostUnit.of(earlier);
        requireOwnSettings(unit);
        stop(unit);
        gates.remove(earlier, wanted.plan().unitsToStop());
        removeProjectFiles(earlier, wanted.service().subjects());
        if (!unit.equals(HostUnit.of(wanted.service()))) {
            removeFiles(unit);
        }
    }

    /** The gates go after the stop. The settings go last, because they say which gates a repeated command must remove. */
    HostPlan uninstall(HostUnit unit, Optional<ManagedService> service) throws IOException {
        requireOwnSettings(unit);
        installed.requireNoOwnerOf(unit, List.of());
        stop(unit);
        boolean unitsChange = service.isPresent() && gates.remove(service.get(), List.of());
        if (!unitsChange && (unit.kind() == UnitKind.SERVICE || unit.kind() == UnitKind.PROGRAM)) {
            unitsChange = gates.remove(new LeftoverGates(plan).rulesOf(unit.name(), service, plan));
        }
        if (service.isPresent() && unitsChange) {
            removeProjectFiles(service.get(), List.of());
        }
        unitsChange |= removeFiles(unit);
        if (unitsChange) {
            reloadSystemd();
        }
        return plan;
    }

    private void removeProjectFiles(ManagedService group, List<String> keptSubjects) throws IOException {
        for (ComposeProject project : group.members(ComposeProject.class)) {
            if (!keptSubjects.contains(project.subject())) {
                project.runtimeFiles().forEach(plan::remove);
                project.unsharedOverride()
                        .ifPresent(file -> plan.add("Empty " + file, () -> project.emptyOverride(file)));
            }
        }
    }

    private void stop(HostUnit unit) throws IOException {
        if (!stateOf(unit).is("ActiveState", "inactive")) {
            plan.run("Stop " + unit.unit(), "systemctl", "stop", "--", unit.unit());
        }
    }

    /** Returns whether systemd must be reloaded. */
    private boolean removeFiles(HostUnit unit) throws IOException {
        if (stateOf(unit).is("UnitFileState", "enabled")) {
            plan.run("Disable " + unit.unit(), "systemctl", "disable", "--", unit.unit());
        }
        boolean unitsChange = plan.remove(unit.userFile());
        unitsChange |= plan.remove(unit.timeoutFile());
        unitsChange |= plan.remove(unit.jobsFile());
        plan.remove(unit.explanationFile());
        plan.remove(unit.base() + ManagedService.DECLARATIONS_SUFFIX);
        plan.remove(unit.connectionFile());
        plan.remove(unit.settingsFile());
        return unitsChange;
    }

    private UnitProperties stateOf(HostUnit unit) throws IOException {
        return UnitProperties.of(
                commands, unit.unit(), "LoadState,ActiveState,UnitFileState,FragmentPath,NeedDaemonReload");
    }

    private void reloadSystemd() {
        plan.run("Reload systemd", "systemctl", "daemon-reload");
    }

    private void requireOwnSettings(HostUnit unit) throws IOException {
        if (plan.read(unit.settingsFile())
                .filter(text -> !text.startsWith(UnitSettings.HEADER))
                .isPresent()) {
            throw new UsageException(
                    unit.settingsFile() + " was not written by 'coordctl install', so it is left alone." + " Manage "
                            + unit.unit() + " with systemctl, or move that file away.");
        }
    }

    /** Two units of one host in one pool would have the same id, and replace each other. */
    private void requireOwnPool(Installation wanted, List<ManagedService> replaced) throws IOException {
        if (wanted.member().isEmpty()) {
            return;
        }
        String pool = wanted.member().get().pool();
        List<String> others = new ArrayList<>();
        for (UnitKind kind : List.of(UnitKind.SERVICE, UnitKind.PROGRAM, UnitKind.CRONTAB)) {
            others.addAll(plan.list(kind.folder(), "*.env"));
        }
        others.remove(wanted.unit().settingsFile());
        replaced.forEach(group -> others.remove(HostUnit.of(group).settingsFile()));
        for (String other : others) {
            if (plan.read(other).map(UnitSettings::poolOf).orElse("").equals(pool)) {
                throw SharedPool.refusal(wanted.unit().kind(), pool, "This host is already in it, with " + other);
            }
        }
    }

    /** A crontab has one place, by its name, so only one unit may run it. And a forgotten option must not end the jobs of a group. */
    private void requireOneCrontab(Installation wanted, List<ManagedService> replaced) throws IOException {
        Optional<HostUnit> crontab = wanted.crontab().map(HostUnit::ofCrontab);
        if (crontab.isPresent()) {
            installed.requireNoOwnerOf(crontab.get(), replaced);
            if (wanted.service().isPresent()
                    && plan.read(crontab.get().settingsFile()).isPresent()) {
                throw new UsageException(
                        "This host runs the crontab " + crontab.get().name() + " on its own, so its jobs would run"
                                + " twice. First run this on all hosts: coordctl uninstall --crontab "
                                + crontab.get().name());
            }
        }
        for (ManagedService group : replaced) {
            installed
                    .crontabOf(group)
                    .filter(earlier -> !crontab.equals(Optional.of(earlier)))
                    .ifPresent(earlier -> plan.risk(List.of(new Risk(
                            ManagedService.DROPPED_CRONTAB + earlier.name(),
                            "The group would lose its crontab " + earlier.name() + ", whose jobs would no longer run",
                            "Give --crontab " + earlier.base()
                                    + " and its options. A group has one crontab, which may be a directory"))));
        }
    }

    private void createUserIfMissing(Installation wanted) throws IOException {
        String user = wanted.user();
        try {
            commands.run("getent", "passwd", "--", user);
        } catch (HostCommands.CommandFailedException missing) {
            if (!user.equals(wanted.unit().kind().user())) {
                throw new UsageException("--user: this host has no user " + user + ".");
            }
            plan.run(
                    "Create the user " + user,
                    "useradd",
                    "--system",
                    "--user-group",
                    "--home-dir=/nonexistent",
                    "--shell=/usr/sbin/nologin",
                    user);
        }
    }

    /** A package has the units. The archive and the single file don't install them. */
    private boolean writeTemplate(UnitKind kind, UnitProperties loaded, ShippedUnits shipped) throws IOException {
        String own = OWN_UNITS + kind.template();
        boolean isOwn = plan.read(own)
                .filter(text -> text.startsWith(UnitSettings.HEADER))
                .isPresent();
        if (loaded.is("LoadState", "not-found") || isOwn) {
            if (Files.isDirectory(plan.path("/etc/needrestart"))
                    && plan.read(NEEDRESTART_RULES).isEmpty()) {
                plan.write(NEEDRESTART_RULES, shipped.needrestartRules());
            }
            return plan.write(own, UnitSettings.HEADER + shipped.unit(kind));
        }
        String existing = loaded.get("FragmentPath");
        if (!loaded.is("LoadState", "loaded")) {
            throw new UsageException(
                    "systemd can't load " + kind.template() + ": it is " + loaded.get("LoadState") + ".");
        }
        if (plan.read(existing).filter(kind::isServedBy).isEmpty()) {
            throw new UsageException(
                    existing + " is a unit of an earlier release, which doesn't know all settings. Remove"
                            + " it, or upgrade its package. Then run: systemctl daemon-reload");
        }
        return false;
    }

    private boolean writeUser(Installation wanted) throws IOException {
        HostUnit unit = wanted.unit();
        return wanted.user().equals(unit.kind().user())
                ? plan.remove(unit.userFile())
                : plan.write(unit.userFile(), UnitSettings.HEADER + "[Service]\nUser=" + wanted.user() + "\n");
    }

    private boolean writeJobSettings(Installation wanted) throws IOException {
        String file = wanted.unit().jobsFile();
        boolean isGroupWithJobs =
                wanted.service().isPresent() && wanted.crontab().isPresent();
        return isGroupWithJobs ? plan.write(file, UnitSettings.HEADER + JOBS_OF_GROUP) : plan.remove(file);
    }

    /** Otherwise systemd would kill a program that is still within its time to stop, and the lease would stay. */
    private boolean writeStopTimeout(Installation wanted) throws IOException {
        HostUnit unit = wanted.unit();
        long seconds = unit.kind().stopTimeout().plus(wanted.extraStopTime()).toSeconds();
        return wanted.extraStopTime().isZero()
                ? plan.remove(unit.timeoutFile())
                : plan.write(unit.timeoutFile(), UnitSettings.HEADER + "[Service]\nTimeoutStopSec=" + seconds + "s\n");
    }

    /** A running unit notices a change of its crontab. */
    private void placeCrontab(Path crontab, String user) throws IOException {
        HostUnit unit = HostUnit.ofCrontab(crontab);
        Path placed = plan.path(unit.base());
        if (Files.exists(placed) && Files.isSameFile(placed, crontab)) {
            return;
        }
        if (Files.isDirectory(placed, LinkOption.NOFOLLOW_LINKS)) {
            throw new UsageException(unit.base() + " is a folder with other crontabs. Give yours another name.");
        }
        if (Files.isDirectory(crontab)) {
            plan.link(unit.base(), crontab.toRealPath());
        } else {
            plan.write(unit.base(), Files.readAllBytes(crontab), HostPlan.OWNER_ONLY, otherThanRoot(user));
        }
    }

    /** coordctl would stop them too, but with a deadline. No lease limits this first stop. */
    private void stopIfRunning(List<MemberPlan> members) throws IOException {
        for (MemberPlan member : members.reversed()) {
            String subject = member.member().subject();
            if (member.member() instanceof ComposeProject project) {
                // Containers from before the change of the Compose file are outside the slice.
                plan.run("Stop " + subject, project.command("stop").toArray(String[]::new));
            } else if (member.isAlive()) {
                List<String> stop = new ArrayList<>(member.engineStop());
                if (stop.isEmpty()) {
                    stop.addAll(List.of("systemctl", "stop", "--"));
                    member.units().forEach(unit -> stop.add(unit.name()));
                    stop.addAll(member.sockets());
                }
                plan.run("Stop " + subject + ", which runs without a lease", stop.toArray(String[]::new));
            }
        }
    }

    /**
     * The unit stops the group just before it joins. If that cuts no member short, the group can serve while Java starts.
     *
     * <p>A container is left to its engine. If the operator has started it with Podman, its monitor is in the slice, and
     * Podman 4 never starts it again after a kill of that slice.
     */
    private static boolean canUnitStop(InspectedService wanted) {
        Duration allowed = Comparators.min(wanted.stopTime(), LONGEST_STOP_BY_UNIT);
        return wanted.plan().members().stream()
                        .allMatch(each -> each.engineStop().isEmpty())
                && wanted.plan()
                        .stopTimeout()
                        .filter(needed -> needed.compareTo(allowed) <= 0)
                        .isPresent();
    }

    /** Whether these steps give the unit a new process. */
    static boolean starts(HostUnit unit, List<HostStep> steps) {
        return steps.stream()
                .map(HostStep::description)
                .anyMatch(List.of(START + unit.unit(), RESTART + unit.unit())::contains);
    }

    private static Optional<String> otherThanRoot(String user) {
        return user.equals("root") ? Optional.empty() : Optional.of(user);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
