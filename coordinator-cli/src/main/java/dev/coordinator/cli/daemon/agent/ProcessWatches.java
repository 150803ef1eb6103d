package dev.coordinator.cli.daemon.agent;

import com.google.protobuf.UnknownFieldSet;
import dev.coordinator.cli.connection.EventLoopTimer;
import dev.coordinator.cli.daemon.agent.ExitReport.EndedRun;
import dev.coordinator.cli.daemon.agent.ProcessMonitor.ExitSubscription;
import dev.coordinator.cli.daemon.agent.ProcessMonitor.UnwatchableException;
import dev.coordinator.common.net.PeerProcess;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.ProcessIdentity;
import dev.coordinator.v1.ProcessWatch;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Runs that have declared that they end with their process. When the kernel confirms the exit of such a process, an
 * {@link ExitReport} ends its run. Nothing else does: a watch doesn't depend on any connection. Thread-safe.
 */
final class ProcessWatches implements AutoCloseable {

    /** Limit of runs that are watched, or whose report is pending. Each needs a file descriptor. */
    static final int MAX_WATCHES = 4096;

    private static final int MAX_UNWATCHED = 10_000;

    private static final String SHARED_RUN = "more than one process has checked in with this incarnation, so the exit"
            + " of one doesn't end it. After a fork, join again with a new incarnation";

    /**
     * Origin of a request.
     *
     * @param pid of the process that has connected; empty for TCP
     * @param credential its Authorization header
     */
    record RequestSender(OptionalInt pid, Optional<String> credential) {}

    /**
     * What the agent does with a check-in.
     *
     * @param processWatch for the response; empty if the check-in has declared nothing
     * @param isAbandoned its sender has probably exited unwatched. It must not be forwarded, because a lease that it
     *     gained would have to run out
     */
    record Admission(Optional<ProcessWatch> processWatch, boolean isAbandoned) {

        private static final Admission UNDECLARED = new Admission(Optional.empty(), false);
        private static final Admission WATCHED = new Admission(
                Optional.of(ProcessWatch.newBuilder().setWatching(true).build()), false);

        private static Admission unwatched(String problem, boolean isAbandoned) {
            return new Admission(
                    Optional.of(ProcessWatch.newBuilder().setProblem(problem).build()), isAbandoned);
        }
    }

    private final ProcessMonitor monitor;
    private final EventLoopTimer timer;
    private final UpstreamConnection upstream;
    private final Consumer<String> reporter;
    private final Map<RunId, WatchedRun> watches = new HashMap<>();
    private final Map<Long, WatchedRun> byHandle = new HashMap<>();

    /**
     * Runs that have declared a process and aren't watched, with that process; empty if there were several. The least
     * recently used one comes first.
     */
    private final Map<RunId, Optional<ProcessIdentity>> unwatched = new LinkedHashMap<>(16, 0.75f, true);

    ProcessWatches(
            ProcessMonitor monitor, EventLoopTimer timer, UpstreamConnection upstream, Consumer<String> reporter) {
        this.monitor = monitor;
        this.timer = timer;
        this.upstream = upstream;
        this.reporter = reporter;
    }

    /** Records which process has opened a new connection to a Unix domain socket. */
    void connected(Channel connection) {
        PeerProcess.set(connection, monitor.peerOf(connection));
    }

    /** Handles a complete check-in before it is forwarded, so that a process that dies meanwhile is already watched. */
    synchronized Admission checkingIn(CheckInRequest request, RequestSender sender) {
        RunId run = RunId.of(request);
        WatchedRun watch = watches.get(run);
        if (!request.hasEndsWithProcess()) {
            if (watch != null && watch.isConnectedBy(sender)) {
                drop(watch);
                rememberUnwatched(run, Optional.of(watch.identity));
            } else if (watch != null) {
                markShared(run);
            }
            return Admission.UNDECLARED;
        }
        // Without unknown fields, whose size has no limit.
        ProcessIdentity stated = request.getEndsWithProcess().toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
        if (run.incarnation() == 0 || !run.hasPlainNames()) {
            return Admission.unwatched("ends_with_process needs an incarnation, and valid names", false);
        }
        Optional<ProcessIdentity> known =
                watch != null ? Optional.of(watch.identity) : unwatched.getOrDefault(run, Optional.of(stated));
        boolean isOtherPeer = watch != null && sender.pid().isPresent() && !watch.isConnectedBy(sender);
        if (isOtherPeer || known.filter(stated::equals).isEmpty()) {
            markShared(run);
            return Admission.unwatched(SHARED_RUN, false);
        }
        return watch != null ? Admission.WATCHED : startWatch(run, stated, sender);
    }

    private Admission startWatch(RunId run, ProcessIdentity identity, RequestSender sender) {
        try {
            int pid = sender.pid()
                    .orElseThrow(() -> new UnwatchableException("a TCP connection doesn't tell which process has"
                            + " opened it. Connect to the agent's Unix domain socket"));
            requireRoom();
            WatchedRun watch = new WatchedRun(run, pid, identity, sender.credential());
            watch.subscription = monitor.watch(pid, identity, () -> exited(watch));
            watches.put(run, watch);
            unwatched.remove(run);
            return Admission.WATCHED;
        } catch (UnwatchableException e) {
            boolean isFirst = rememberUnwatched(run, Optional.of(identity));
            if (isFirst) {
                reporter.accept("not watching " + run + ": " + e.problem());
            }
            // A sender that tries again is alive: it has inherited the connection.
            return Admission.unwatched(e.problem(), isFirst && e.isPeerGone());
        }
    }

    /** A process may outlive many runs that it has ended without this agent. Their watches make room. */
    private void requireRoom() throws UnwatchableException {
        if (watches.size() >= MAX_WATCHES) {
            List.copyOf(watches.values()).stream()
                    .filter(WatchedRun::isForgotten)
                    .forEach(this::drop);
        }
        if (watches.size() >= MAX_WATCHES) {
            throw new UnwatchableException(
                    "the agent already watches " + MAX_WATCHES + " runs, which is its limit. Start a second agent");
        }
    }

    /** Handles a renewal of a session before it is forwarded. */
    synchronized void renewing(long handle, RequestSender sender) {
        WatchedRun watch = byHandle.get(handle);
        if (watch != null && watch.isConnectedBy(sender)) {
            watch.lastSeenNanos = timer.time().nanoTime();
        } else if (watch != null) {
            markShared(watch.run);
        }
    }

    /** Handles the response to a complete check-in. */
    synchronized void checkedIn(RunId run, RequestSender sender, CheckInResponse response) {
        WatchedRun watch = watches.get(run);
        if (watch == null) {
            return;
        }
        // A replaced run may still hold the lease.
        if (response.getRole() == Role.ROLE_SUPERSEDED && response.getReason() != RoleReason.ROLE_REASON_REPLACED) {
            drop(watch);
            return;
        }
        // The report must never use the credential of another process.
        if (watch.isConnectedBy(sender)) {
            watch.credential = sender.credential();
        }
        watch.lastSeenNanos = timer.time().nanoTime();
        if (response.getHandle() != 0) {
            byHandle.remove(watch.handle, watch);
            watch.handle = response.getHandle();
            byHandle.put(watch.handle, watch);
        }
        if (!watch.wasAccepted && response.getReason() != RoleReason.ROLE_REASON_PROVE_INCARNATION) {
            watch.wasAccepted = true;
            reporter.accept("watching process " + watch.pid + " of " + run);
        }
    }

    /** The cluster has refused a check-in for good. A run that it has never accepted needs no watch. */
    synchronized void refused(RunId run) {
        WatchedRun watch = watches.get(run);
        if (watch != null && !watch.wasAccepted) {
            drop(watch);
        }
    }

    /** Handles a leave before it is forwarded. The watch stays, because the leave may get lost. */
    synchronized void leaving(RunId run, RequestSender sender) {
        WatchedRun watch = watches.get(run);
        if (watch != null && watch.isConnectedBy(sender)) {
            watch.isLeaving = true;
        }
    }

    /** The cluster has confirmed that a run has ended. */
    synchronized void left(RunId run) {
        Optional.ofNullable(watches.get(run)).ifPresent(this::drop);
    }

    private synchronized void exited(WatchedRun watch) {
        if (watches.get(watch.run) == watch && watch.report.isEmpty()) {
            EndedRun ended = new EndedRun(watch.run, watch.pid, watch.credential, watch.wasAccepted, watch.isLeaving);
            ExitReport report = new ExitReport(timer, upstream, reporter, ended, () -> drop(watch));
            watch.report = Optional.of(report);
            report.send();
        }
    }

    /** The work of this run may continue in another process, so it is never watched again. */
    private void markShared(RunId run) {
        Optional.ofNullable(watches.get(run)).ifPresent(this::drop);
        if (!unwatched.containsKey(run) || unwatched.get(run).isPresent()) {
            rememberUnwatched(run, Optional.empty());
            reporter.accept("not watching " + run + ": " + SHARED_RUN);
        }
    }

    /** Returns whether the run is new among the unwatched ones. */
    private boolean rememberUnwatched(RunId run, Optional<ProcessIdentity> process) {
        boolean isNew = !unwatched.containsKey(run);
        unwatched.put(run, process);
        if (unwatched.size() > MAX_UNWATCHED) {
            unwatched.remove(unwatched.keySet().iterator().next());
        }
        return isNew;
    }

    private synchronized void drop(WatchedRun watch) {
        watches.remove(watch.run, watch);
        byHandle.remove(watch.handle, watch);
        watch.subscription.cancel();
        watch.report.ifPresent(ExitReport::cancel);
    }

    /** Ends all watches and pending reports. The leases continue. */
    @Override
    public synchronized void close() {
        List.copyOf(watches.values()).forEach(this::drop);
        monitor.close();
    }

    /** Watch of one run. Guarded by the lock of its owner. */
    private final class WatchedRun {

        private final RunId run;
        private final int pid;
        private final ProcessIdentity identity;

        /** That of the last check-in that the cluster has answered; until then, that of the first one. */
        private Optional<String> credential;

        private ExitSubscription subscription = () -> {};
        private Optional<ExitReport> report = Optional.empty();
        private long lastSeenNanos = timer.time().nanoTime();
        private long handle;
        private boolean wasAccepted;
        private boolean isLeaving;

        WatchedRun(RunId run, int pid, ProcessIdentity identity, Optional<String> credential) {
            this.run = run;
            this.pid = pid;
            this.identity = identity;
            this.credential = credential;
        }

        boolean isConnectedBy(RequestSender sender) {
            return sender.pid().equals(OptionalInt.of(pid));
        }

        boolean isForgotten() {
            return timer.time().nanoTime() - lastSeenNanos > ExitReport.LONGEST_LEASE.toNanos();
        }
    }
}
