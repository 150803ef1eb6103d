package dev.coordinator.host.guard;

import com.google.common.collect.Comparators;
import com.google.common.io.MoreFiles;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.ServicePlan;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A {@link ManagedService} in place of the program of {@code run}. Its guard owns the gate and the deadlines, and a
 * {@code GroupRunner} starts and observes it. Safe for use by any thread.
 *
 * <p>Whenever no guard is known to have seen its end, the <i>backstop</i> stops it: the guard's program, started again. The
 * unit of coordctl runs that too, from the files that this class keeps in the unit's runtime directory.
 */
public final class GuardedService {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final ManagedService service;
    private final String systemctl;
    private final String notifySocket;
    private final Path backstopGuard;
    private final Path backstopRequest;
    private final Path plannedRequest;
    private final Path addressScript;

    /** In a folder of its own, because each change in the runtime folder wakes the group's loop. */
    private final Path leaseEnd;

    private final List<String> addresses;

    /** By the latest inspection. */
    private volatile ServicePlan plan;

    /** The plan that the latest guard has received. */
    private volatile ServicePlan guarded;

    GuardedService(ManagedService service, ServicePlan plan, String systemctl, String notifySocket, Path runtime) {
        this.service = service;
        this.plan = plan;
        this.guarded = plan;
        this.systemctl = systemctl;
        this.notifySocket = notifySocket;
        this.backstopGuard = runtime.resolve(ProgramGuard.NAME);
        this.backstopRequest = runtime.resolve("request");
        this.plannedRequest = runtime.resolve("planned-request");
        this.addressScript = runtime.resolve(FloatingAddress.SCRIPT);
        this.leaseEnd = runtime.resolve("renewals/lease-end");
        this.addresses = service.members(FloatingAddress.class).stream()
                .map(FloatingAddress::subject)
                .toList();
    }

    /**
     * Inspects the service, for the unit in which coordctl runs.
     *
     * @throws RunRejectedException if the service can't be made safe, or lacks its gate
     */
    public static GuardedService of(ManagedService service, HostCommands commands, CommandContext context) {
        String runtime = context.environmentVariable("RUNTIME_DIRECTORY");
        String socket = context.environmentVariable("NOTIFY_SOCKET");
        if (!runtime.startsWith(ManagedService.RUNTIME_FOLDERS) || socket.isEmpty()) {
            throw new UsageException(
                    "--unit, --container, --compose and --floating-ip work only in the unit coordctl-service@, which stops the"
                            + " service if coordctl is killed. Use: sudo coordctl install FILE "
                            + String.join(" ", service.options()));
        }
        try {
            ServicePlan plan = service.inspect();
            service.requireGate(plan);
            return new GuardedService(
                    service, plan, commands.find("systemctl").orElseThrow(), socket, Path.of(runtime));
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.PRECONDITION, e.getMessage() + ".");
        }
    }

    public ManagedService service() {
        return service;
    }

    public ServicePlan plan() {
        return plan;
    }

    /**
     * Inspects the service again, just before its start.
     *
     * @throws IOException if it isn't safe, or the guard would miss its processes
     */
    public ServicePlan requireGuarded() throws IOException {
        inspect();
        if (!plan.cgroups().equals(guarded.cgroups())) {
            throw new IOException("its slice has changed");
        }
        return plan;
    }

    /**
     * Inspects the service again.
     *
     * @throws IOException if the service isn't safe any more, or lacks its gate
     */
    public void inspect() throws IOException {
        plan = service.inspect();
        service.requireGate(plan);
    }

    public boolean hasOnlyAddresses() {
        return addresses.size() == plan.members().size();
    }

    public String subject() {
        return service.subject();
    }

    /**
     * Returns the request for a new guard, and leaves the same for the backstop.
     *
     * @param variables for the gate. The names of pools and instances need no quotes
     */
    public synchronized GuardRequest prepare(ProgramGuard guard, Map<String, String> variables, Duration stopTime)
            throws IOException {
        guarded = plan;
        Files.createDirectories(Path.of(guarded.gate().folder()));
        if (!addresses.isEmpty()) {
            MoreFiles.createParentDirectories(leaseEnd);
            replace(addressScript, RunResources.FLOATING_IP_SCRIPT.getBytes(StandardCharsets.UTF_8));
        }

        replace(backstopRequest, request(List.of(), stopTime).forBackstop());
        Duration planned = StopTimeBudget.of(Optional.empty(), ServiceStopTime.wanted(guarded), Optional.empty())
                .planned();
        replace(
                plannedRequest,
                request(List.of(), Comparators.max(stopTime, planned)).forBackstop());
        Path next = backstopGuard.resolveSibling("next");
        Files.move(Files.createSymbolicLink(next, guard.backstopFile()), backstopGuard, StandardCopyOption.ATOMIC_MOVE);
        return request(
                new TreeMap<>(variables)
                        .entrySet().stream()
                                .map(variable -> variable.getKey() + "=" + variable.getValue())
                                .toList(),
                stopTime);
    }

    private static void replace(Path file, byte[] content) throws IOException {
        Files.move(
                Files.write(file.resolveSibling(file.getFileName() + ".next"), content),
                file,
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Tells the addresses how long they may live, in hundredths of a second of {@code /proc/uptime}. */
    void noteAddressEnd(long uptime) {
        try {
            if (!addresses.isEmpty()) {
                replace(leaseEnd, (uptime + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException _) {
            // They keep the earlier time, which is safe.
        }
    }

    private GuardRequest request(List<String> variables, Duration stopTime) {
        List<String> sockets = guarded.sockets();
        List<String> unitStop = commandFor(
                guarded.unitsToStop().stream()
                        .filter(unit -> !sockets.contains(unit))
                        .toList(),
                systemctl,
                "stop",
                "--");
        List<String> lastStop = commandFor(addresses, "/bin/bash", "-p", addressScript.toString(), "--remove");
        return new GuardRequest(
                guarded, firstStop(), unitStop, guarded.lastStop(lastStop), notifySocket, variables, stopTime);
    }

    /** Returns no command if there is nothing to do. */
    private static List<String> commandFor(List<String> subjects, String... words) {
        return subjects.isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(words), subjects.stream()).toList();
    }

    /** The proof must not wait for sockets: at a shutdown, systemd stops them only after the unit of coordctl. */
    private List<String> firstStop() {
        List<String> sockets = guarded.sockets();
        List<String> beforeSlice = guarded.unitsToStopBeforeSlice();
        if (!beforeSlice.isEmpty()) {
            return commandFor(
                    Stream.concat(sockets.stream(), beforeSlice.stream())
                            .distinct()
                            .toList(),
                    systemctl,
                    "stop",
                    "--");
        }
        return sockets.isEmpty() ? guarded.engineStop() : commandFor(sockets, systemctl, "stop", "--no-block", "--");
    }

    /**
     * Stops what an earlier coordctl has left, or what has run before there was a gate.
     *
     * @param awaitsSignal waits up to this time, and returns whether coordctl is to exit
     * @return whether this instance may join its pool
     */
    public boolean stopBeforeJoining(
            ProgramGuard guard, Duration stopTime, Predicate<Duration> awaitsSignal, Consumer<String> alerts) {
        try {
            var _ = prepare(guard, Map.of(), stopTime);
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't guard " + subject() + ": " + e.getMessage() + ".");
        }
        if (plan.hasProcess()) {
            alerts.accept("Stopping " + subject() + ", which runs without a lease.");
        }
        return stopWithoutGuard(delay -> {
            alerts.accept("This instance doesn't join its pool yet, because " + whyNotEnded() + ".");
            return awaitsSignal.test(delay);
        });
    }

    /**
     * Runs the backstop until it has proven that nothing of the service is left. Call {@link #prepare} first.
     *
     * @param givesUp waits up to this time between two attempts, and returns whether to make no further one
     * @return whether the end is proven
     */
    boolean stopWithoutGuard(Predicate<Duration> givesUp) {
        while (!runBackstop()) {
            if (givesUp.test(RETRY_DELAY)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether it has proven the end. The wait needs no time limit, because the backstop has its own. */
    public boolean runBackstop() {
        return runBackstop(backstopRequest);
    }

    /** The same with the time of a planned stop, for work beside which no other host is primary. */
    public boolean runPlannedBackstop() {
        return runBackstop(plannedRequest);
    }

    private boolean runBackstop(Path request) {
        try {
            return new ProcessBuilder(backstopGuard.toString(), "--backstop", request.toString())
                            .inheritIO()
                            .redirectInput(new File("/dev/null"))
                            .start()
                            .onExit()
                            .join()
                            .exitValue()
                    == 0;
        } catch (IOException | OutOfMemoryError canStartNoProcess) {
            return false;
        }
    }

    /** Says what the guard has killed in a stop that took this time, and what a member's own time limit has cut short. */
    Optional<String> describeKills(GuardKills byGuard, Duration stopTime) {
        List<String> kills = new ArrayList<>();
        byGuard.ofGroup(guarded).ifPresent(kills::add);
        for (MemberPlan member : guarded.members()) {
            try {
                if (member.units().stream().noneMatch(byGuard::includes)) {
                    kills.addAll(member.member().killedAtOwnLimit(member, stopTime));
                }
            } catch (IOException | OutOfMemoryError noResponse) {
                // The log of systemd or of the engine still has it.
            }
        }
        return kills.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", kills));
    }

    /** Says why the end of the service is not proven, for people. */
    public String whyNotEnded() {
        return subject() + " can't be stopped: "
                + (guarded.hasProcess()
                        ? "a process has survived KILL, and may wait for a disk or a network file system"
                        : "its processes have ended, but systemd has not completed the stop"
                                + (addresses.isEmpty() ? "" : ", or an address can't be removed"));
    }
}
