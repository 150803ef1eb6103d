package dev.coordinator.cli.daemon.install;

import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.daemon.install.HostUnit.UnitKind;
import dev.coordinator.cli.daemon.install.Installation.InspectedService;
import dev.coordinator.cli.daemon.service.HostCommands;
import dev.coordinator.cli.daemon.service.ManagedService;
import dev.coordinator.cli.daemon.service.ServiceGate;
import dev.coordinator.cli.daemon.service.UnitProperties;
import dev.coordinator.cli.daemon.service.UnsafeServiceException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Planner of one installation or its removal. It changes nothing, and plans nothing for a host that is as it should be. */
final class InstallPlanner {

    private static final String OWN_UNITS = "/etc/systemd/system/";
    private static final String NEEDRESTART_RULES = "/etc/needrestart/conf.d/coordinator.conf";

    private final HostCommands commands;
    private final HostPlan plan;

    InstallPlanner(Path root, HostCommands commands) {
        this.commands = commands;
        this.plan = new HostPlan(root, commands);
    }

    HostPlan install(Installation wanted, ShippedUnits shipped) throws IOException {
        HostUnit unit = wanted.unit();
        requireOwnSettings(unit);
        requireOwnPool(wanted);
        UnitProperties loaded = stateOf(unit);
        createUserIfMissing(wanted);
        boolean unitsChange = writeTemplate(unit.kind(), loaded, shipped);
        unitsChange |= writeUser(wanted);
        boolean needsRestart = unitsChange;
        unitsChange |= writeStopTimeout(wanted);
        needsRestart |= plan.write(
                unit.connectionFile(), bytes(wanted.connection()), HostPlan.OWNER_ONLY, otherThanRoot(wanted.user()));
        // The options may contain passwords. Only systemd reads them.
        needsRestart |=
                plan.write(unit.settingsFile(), bytes(wanted.settings().text()), HostPlan.OWNER_ONLY, Optional.empty());
        if (wanted.crontab().isPresent()) {
            placeCrontab(unit, wanted.crontab().get(), wanted.user());
        }
        if (wanted.service().isPresent()) {
            unitsChange |= writeGate(wanted.service().get().service());
        }
        if (unitsChange || loaded.is("NeedDaemonReload", "yes")) {
            reloadSystemd();
        }
        boolean isActive = loaded.is("ActiveState", "active");
        if (wanted.service().isPresent() && !isActive) {
            stopIfRunning(wanted.service().get());
        }
        if (!loaded.is("UnitFileState", "enabled")) {
            plan.run("Enable " + unit.unit(), "systemctl", "enable", "--", unit.unit());
        }
        restartIfOutdated(unit, isActive, needsRestart);
        return plan;
    }

    /** A mark outlives a command that ends between its changes and the restart. The next one would find nothing to change. */
    private void restartIfOutdated(HostUnit unit, boolean isActive, boolean hasChanges) {
        Path mark = plan.path("/run/coordctl-install." + unit.unit());
        if (isActive && !hasChanges && !Files.exists(mark)) {
            return;
        }
        plan.add((isActive ? "Restart " : "Start ") + unit.unit(), () -> {
            commands.run(HostPlan.COMMAND_LIMIT, List.of("systemctl", "restart", "--", unit.unit()));
            Files.deleteIfExists(mark);
        });
        plan.beginWith(() -> Files.write(mark, new byte[0]));
    }

    /** The gate goes last: until coordctl has stopped the service, that must not be able to start again. */
    HostPlan uninstall(HostUnit unit, Optional<ManagedService> service) throws IOException {
        requireOwnSettings(unit);
        UnitProperties loaded = stateOf(unit);
        if (!loaded.is("ActiveState", "inactive")) {
            plan.run("Stop " + unit.unit(), "systemctl", "stop", "--", unit.unit());
        }
        if (loaded.is("UnitFileState", "enabled")) {
            plan.run("Disable " + unit.unit(), "systemctl", "disable", "--", unit.unit());
        }
        plan.remove(unit.settingsFile());
        plan.remove(unit.connectionFile());
        boolean unitsChange = plan.remove(unit.userFile());
        unitsChange |= plan.remove(unit.timeoutFile());
        if (service.isPresent() && plan.read(service.get().gate().ruleFile()).isPresent()) {
            requireOwnGate(service.get());
            plan.add("Check that " + service.get().subject() + " has stopped", () -> requireStopped(service.get()));
            unitsChange |= plan.remove(service.get().gate().ruleFile());
        }
        if (unitsChange) {
            reloadSystemd();
        }
        return plan;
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
    private void requireOwnPool(Installation wanted) throws IOException {
        Optional<String> pool = UnitSettings.poolLineOf(wanted.settings().text());
        for (String other : settingsFiles()) {
            boolean isSamePool = pool.isPresent()
                    && plan.read(other).flatMap(UnitSettings::poolLineOf).equals(pool);
            if (isSamePool && !other.equals(wanted.unit().settingsFile())) {
                throw new UsageException(
                        "This host is already in that pool, with " + other + ". Choose another one with --pool.");
            }
        }
    }

    private List<String> settingsFiles() throws IOException {
        List<String> found = new ArrayList<>();
        for (UnitKind kind : List.of(UnitKind.SERVICE, UnitKind.PROGRAM)) {
            if (Files.isDirectory(plan.path(kind.folder()))) {
                try (Stream<Path> files = Files.list(plan.path(kind.folder()))) {
                    files.map(file -> kind.folder() + "/" + file.getFileName())
                            .filter(file -> file.endsWith(".env"))
                            .forEach(found::add);
                }
            }
        }
        return found;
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

    /** Otherwise systemd would kill a program that is still within its time to stop, and the lease would stay. */
    private boolean writeStopTimeout(Installation wanted) throws IOException {
        HostUnit unit = wanted.unit();
        long seconds = unit.kind().stopTimeout().plus(wanted.extraStopTime()).toSeconds();
        return wanted.extraStopTime().isZero()
                ? plan.remove(unit.timeoutFile())
                : plan.write(unit.timeoutFile(), UnitSettings.HEADER + "[Service]\nTimeoutStopSec=" + seconds + "s\n");
    }

    /** A running unit notices a change of its crontab. */
    private void placeCrontab(HostUnit unit, Path crontab, String user) throws IOException {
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

    /** Returns whether systemd has yet to load it. */
    private boolean writeGate(ManagedService service) throws IOException {
        requireOwnGate(service);
        return plan.write(service.gate().ruleFile(), service.gate().rule(service.subject())) || !hasGate(service);
    }

    /** The containers a-b and a_b would have the same slice. */
    private void requireOwnGate(ManagedService service) throws IOException {
        ServiceGate gate = service.gate();
        String firstLine = gate.rule(service.subject()).lines().findFirst().orElseThrow();
        if (plan.read(gate.ruleFile())
                .filter(text -> !text.startsWith(firstLine))
                .isPresent()) {
            throw new UsageException(
                    gate.ruleFile() + " exists, but is not the gate of " + service.subject() + ". Check the name.");
        }
    }

    /** The stop of coordctl's unit succeeds even if its backstop has given up. */
    private static void requireStopped(ManagedService service) throws IOException {
        boolean hasProcess;
        try {
            hasProcess = service.inspect().hasProcess();
        } catch (UnsafeServiceException removedOrChanged) {
            return; // The gate has nothing left to hold back.
        }
        if (hasProcess) {
            throw new IOException(service.subject() + " still has a process, so its gate stays");
        }
    }

    private static boolean hasGate(ManagedService service) throws IOException {
        try {
            service.requireGate();
            return true;
        } catch (UnsafeServiceException notLoaded) {
            return false;
        }
    }

    /** coordctl would stop it too, but with a deadline. No lease limits this first stop. */
    private void stopIfRunning(InspectedService inspected) {
        if (!inspected.plan().hasProcess()) {
            return;
        }
        List<String> stop = new ArrayList<>(inspected.plan().engineStop());
        if (stop.isEmpty()) {
            stop.addAll(
                    List.of("systemctl", "stop", "--", inspected.plan().gate().unit()));
            stop.addAll(inspected.plan().sockets());
        }
        plan.run("Stop " + inspected.service().subject() + ", which runs without a lease", stop.toArray(String[]::new));
    }

    private static Optional<String> otherThanRoot(String user) {
        return Optional.of(user).filter(name -> !name.equals("root"));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
