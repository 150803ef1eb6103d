package dev.coordinator.host.service;

import dev.coordinator.command.Risk;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.service.PartRuns.PartRunEnd;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A service, timer or socket of systemd. */
final class SystemdUnit implements GroupMember {

    private static final String SUFFIX = ".service";

    /** A client of an engine. Its container lies outside the unit's cgroup, unless Podman has an option that keeps it there. */
    private static final Pattern ENGINE_CLIENT =
            Pattern.compile("\\b(docker|docker-compose|podman|podman-compose|nerdctl)\\s[^;]*?\\b(run|start|up)\\b");

    private static final Pattern CONTAINER_IN_UNIT = Pattern.compile("--cgroups[= ](split|disabled)\\b");

    /** A quicker stop has met no unit's own limit, so its handover needn't wait for a question. */
    private static final Duration SHORTEST_STOP_LIMIT = Duration.ofSeconds(1);

    /** A service that asks for such a pause before its restart is a poller. */
    private static final Duration POLLING_PAUSE = Duration.ofSeconds(10);

    /** A connection that the service of a socket has left waiting starts it again sooner. */
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);

    private final String unit;
    private final HostCommands commands;

    /** Of its own service, or of the one that it starts, unless that is a member too. An inspection finds it. */
    private volatile Optional<InvocationSource> invocations = Optional.empty();

    SystemdUnit(String unit, HostCommands commands) {
        this.unit = unit;
        this.commands = commands;
    }

    @Override
    public String subject() {
        return unit;
    }

    @Override
    public String name() {
        return unit.substring(0, unit.lastIndexOf('.'));
    }

    private boolean isTimer() {
        return unit.endsWith(".timer");
    }

    boolean isService() {
        return unit.endsWith(SUFFIX);
    }

    @Override
    public List<String> options() {
        return List.of("--unit=" + unit);
    }

    @Override
    public MemberPlan inspect(ManagedService group, CgroupTree cgroups) throws IOException {
        UnitProperties loaded = load();
        if (!isService()) {
            return inspectTrigger(loaded, group, cgroups);
        }
        GatedUnit service = inspectService(loaded, cgroups, false);
        requireLastingProcess(loaded);
        followRunsOf(loaded, group);
        return plan(List.of(service), sockets(loaded, group), loaded);
    }

    private UnitProperties load() throws IOException {
        requireSuitableName();
        UnitProperties loaded = UnitProperties.of(
                commands,
                unit,
                "Id,LoadState,Type,ConsistsOf,PAMName,ExecStart,RefuseManualStart,RefuseManualStop",
                "Slice,ControlGroup,TriggeredBy,Triggers,Accept,TimeoutStartUSec,TimeoutStopUSec",
                "StandardOutput,StandardError");
        requireLoaded(loaded);
        return loaded;
    }

    private GatedUnit inspectService(UnitProperties loaded, CgroupTree cgroups, boolean isOnDemand) throws IOException {
        requireWorkInItsCgroup(loaded);
        Path cgroup = cgroups.ofService(loaded.get("Slice"), unit);
        if (cgroups.shownIn(loaded).filter(shown -> !shown.equals(cgroup)).isPresent()) {
            throw new UnsafeServiceException(
                    unit + " runs in the cgroup " + loaded.get("ControlGroup") + ", which is not that of its slice",
                    "Stop it first: systemctl stop " + unit);
        }
        return new GatedUnit(unit, unit, Optional.of(cgroup), isOnDemand, Optional.empty());
    }

    /** A timer or socket includes the service that it starts. */
    private MemberPlan inspectTrigger(UnitProperties loaded, ManagedService group, CgroupTree cgroups)
            throws IOException {
        List<String> triggered = loaded.words("Triggers");
        if (loaded.is("Accept", "yes")
                || triggered.size() != 1
                || !triggered.getFirst().endsWith(SUFFIX)) {
            throw new UnsafeServiceException(
                    unit + " doesn't start exactly one service, so its work has no fixed cgroup",
                    "A socket needs Accept=no, and a timer needs a service in Unit=");
        }
        GatedUnit trigger = new GatedUnit(unit, unit, Optional.empty(), false, Optional.empty());
        if (group.subjects().containsAll(triggered)) {
            return new MemberPlan(this, List.of(trigger), Duration.ZERO);
        }
        SystemdUnit service = new SystemdUnit(triggered.getFirst(), commands);
        UnitProperties ofService = service.load();
        followRunsOf(ofService, group);
        return plan(List.of(trigger, service.inspectService(ofService, cgroups, true)), List.of(), ofService);
    }

    private synchronized void followRunsOf(UnitProperties service, ManagedService group) {
        String id = service.get("Id");
        InvocationSource wanted = InvocationPoller.isNeededBy(service)
                ? new InvocationPoller(id, group, commands)
                : new InvocationLog(id, group, commands);
        if (invocations
                .filter(present -> present.unit().equals(id) && present.getClass() == wanted.getClass())
                .isEmpty()) {
            invocations = Optional.of(wanted);
        }
    }

    private MemberPlan plan(List<GatedUnit> units, List<String> sockets, UnitProperties service) throws IOException {
        String usualTimeout =
                UnitProperties.ofManager(commands, "DefaultTimeoutStopUSec").get("DefaultTimeoutStopUSec");
        return new MemberPlan(
                this,
                units,
                sockets,
                List.of(),
                UnitControl.startTimeout(service),
                service.time("TimeoutStopUSec"),
                !service.is("TimeoutStopUSec", usualTimeout));
    }

    private void requireSuitableName() throws UnsafeServiceException {
        if (!unit.matches(".*\\.(service|timer|socket)")) {
            throw new UnsafeServiceException(
                    unit + " is no service, timer or socket",
                    unit.endsWith("mount")
                            ? "A mount can't be killed, so it could outlive the lease. Use a file system that all hosts may mount at once"
                            : "Name the services that do the work, each with --unit");
        }
        if (name().endsWith("@")) {
            throw new UnsafeServiceException(
                    unit + " is a template",
                    "Name one instance, such as " + name() + "NAME" + unit.substring(name().length()));
        }
        if (unit.startsWith("coordctl-") || unit.equals("coordinator-server.service")) {
            throw new UnsafeServiceException(
                    unit + " is a part of Coordinator, which must also run on a standby", "Name your own service");
        }
    }

    private void requireLoaded(UnitProperties loaded) throws UnsafeServiceException {
        if (loaded.is("LoadState", "not-found")) {
            throw new UnsafeServiceException("This host has no unit " + unit, "Install the service first");
        }
        if (!loaded.is("LoadState", "loaded")) {
            throw new UnsafeServiceException(
                    "systemd can't start " + unit + ", because its state is " + loaded.get("LoadState"),
                    "See: systemctl status " + unit);
        }
        if (!loaded.is("Id", unit)) {
            throw new UnsafeServiceException(unit + " is an alias", "Use --unit " + loaded.get("Id"));
        }
        if (loaded.is("RefuseManualStart", "yes") || loaded.is("RefuseManualStop", "yes")) {
            throw new UnsafeServiceException(
                    unit + " refuses to be started or stopped by systemctl",
                    "Turn RefuseManualStart= and RefuseManualStop= off: systemctl edit " + unit);
        }
    }

    private void requireLastingProcess(UnitProperties loaded) throws UnsafeServiceException {
        if (loaded.is("Type", "oneshot")) {
            List<String> parts = loaded.words("ConsistsOf");
            throw new UnsafeServiceException(
                    unit + " has Type=oneshot, so it keeps no process, and what it starts could outlive the lease",
                    timerOf(loaded)
                            .map(timer -> "Name only its timer, which includes it: --unit " + timer)
                            .orElse("Name the service that does the work"
                                    + (parts.isEmpty() ? "" : ": " + String.join(", ", parts))));
        }
    }

    private static Optional<String> timerOf(UnitProperties loaded) {
        return loaded.words("TriggeredBy").stream()
                .filter(trigger -> trigger.endsWith(".timer"))
                .findFirst();
    }

    private void requireWorkInItsCgroup(UnitProperties loaded) throws UnsafeServiceException {
        if (!loaded.get("PAMName").isEmpty()) {
            throw new UnsafeServiceException(
                    unit + " has PAMName=, which moves its processes into a session outside its cgroup",
                    "Remove that setting: systemctl edit " + unit);
        }
        String start = loaded.get("ExecStart");
        if (ENGINE_CLIENT.matcher(start).find()
                && !CONTAINER_IN_UNIT.matcher(start).find()) {
            throw new UnsafeServiceException(
                    unit + " only starts a container, which runs outside its cgroup",
                    start.contains("compose")
                            ? "Disable the unit, and use --compose with the folder of the project"
                            : "Disable the unit and use --container, or give Podman the option --cgroups=split");
        }
    }

    /** On a standby, a socket would accept connections in vain, and then fail. So it starts and stops with the service. */
    private List<String> sockets(UnitProperties loaded, ManagedService group) throws IOException {
        List<String> sockets = new ArrayList<>();
        for (String trigger : loaded.words("TriggeredBy").stream().sorted().toList()) {
            if (trigger.endsWith(".socket")
                    && (group.subjects().contains(trigger)
                            || !UnitProperties.of(commands, trigger, "UnitFileState")
                                    .is("UnitFileState", "disabled", "masked"))) {
                sockets.add(trigger);
            }
        }
        return sockets;
    }

    @Override
    public List<Risk> risks() throws IOException {
        if (!isTimer()) {
            return List.of();
        }
        UnitProperties timer = UnitProperties.of(commands, unit, "TimersCalendar,TimersMonotonic,Triggers");
        String service = String.join("", timer.words("Triggers"));
        return List.of(new Risk(
                "timer=" + unit,
                unit
                        + " is a timer, and each host remembers only its own runs. So a move can repeat a run, or lose one",
                "Disable it, and install its job with --crontab. With --pool, that crontab runs where this group runs."
                        + " Give it the user and the variables of " + service + ". Its line is ["
                        + TimerAsCrontab.line(timer, commands.run("systemctl", "cat", "--", service)) + "]"));
    }

    @Override
    public boolean stopUninspected() throws IOException {
        return new UnitControl(unit, commands).stopIfActive();
    }

    @Override
    public void prepare() throws IOException {
        if (invocations.isPresent()) {
            invocations.get().prepare();
        }
    }

    @Override
    public void start(MemberPlan plan, boolean isLast) throws IOException {
        try {
            if (invocations.isPresent()) {
                invocations.get().begin();
            }
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException noLog) {
            // The service matters more than the count of its crashes. The next inspection reports this.
        }
        // The sockets come first, because systemd starts no socket of a running service.
        for (String socket : plan.sockets()) {
            new UnitControl(socket, commands).queueStart();
        }
        UnitControl control = new UnitControl(unit, commands);
        if (isLast) {
            control.queueStart();
        } else {
            control.start();
        }
    }

    @Override
    public ServiceState state() throws IOException {
        UnitProperties now = new UnitControl(unit, commands).properties();
        return UnitControl.stateBy(now)
                .with(
                        willNeverFire(now) ? List.of(unit + " has elapsed, and will never start its job") : List.of(),
                        invocations.isPresent() ? List.of(runsIn(invocations.get(), now)) : List.of());
    }

    private PartRuns runsIn(InvocationSource service, UnitProperties own) throws IOException {
        InvocationSource.InvocationReading reading = service.read();
        boolean isPaced = isService()
                ? own.time("RestartUSec").orElse(POLLING_PAUSE).compareTo(POLLING_PAUSE) >= 0
                : isTimer() || reading.longestPause().compareTo(IDLE_PAUSE) >= 0;
        return new PartRuns(
                service.unit(),
                service.unit(),
                isTimer() ? PartRuns.PartRole.JOB : PartRuns.PartRole.WHOLE,
                withoutRequestedRestarts(reading.ended(), service.unit()),
                reading.uptime(),
                isPaced ? PartRuns.Restarts.PACED : PartRuns.Restarts.EAGERLY);
    }

    /** Takes the runs that have asked for their restart for successful ones. */
    private List<PartRunEnd> withoutRequestedRestarts(List<PartRunEnd> ended, String service) throws IOException {
        if (ended.stream().allMatch(run -> run.crash().isEmpty())) {
            return ended;
        }
        List<String> requests =
                UnitControl.restartRequests(UnitProperties.of(commands, service, "RestartForceExitStatus")).stream()
                        .map(status -> "status " + status)
                        .toList();
        return ended.stream()
                .map(run -> new PartRunEnd(run.length(), run.crash().filter(crash -> !requests.contains(crash))))
                .toList();
    }

    /** A timer that has started its job once in this term may be meant to do no more. */
    private boolean willNeverFire(UnitProperties timer) throws IOException {
        return timer.is("SubState", "elapsed")
                && invocations.isPresent()
                && UnitProperties.of(commands, invocations.get().unit(), "InactiveExitTimestampMonotonic")
                                .timestamp("InactiveExitTimestampMonotonic")
                        <= timer.timestamp("ActiveEnterTimestampMonotonic");
    }

    @Override
    public List<String> killedAtOwnLimit(MemberPlan plan, Duration stopTime) throws IOException {
        String service = plan.units().getLast().name();
        if (!service.endsWith(SUFFIX) || stopTime.compareTo(SHORTEST_STOP_LIMIT) < 0) {
            return List.of();
        }
        // The limit may have changed since the plan. A start can have this result too.
        UnitProperties now = UnitProperties.of(commands, service, "Result,TimeoutStopUSec");
        return now
                .time("TimeoutStopUSec")
                .filter(limit -> now.is("Result", "timeout") && stopTime.compareTo(limit) >= 0)
                .map(limit -> service + ", by systemd at its TimeoutStopSec= of " + DurationText.write(limit))
                .stream()
                .toList();
    }
}
