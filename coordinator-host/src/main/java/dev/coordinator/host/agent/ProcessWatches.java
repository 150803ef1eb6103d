package dev.coordinator.host.agent;

import com.google.protobuf.UnknownFieldSet;
import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.common.net.PeerProcess;
import dev.coordinator.host.agent.ExitReport.EndedIncarnation;
import dev.coordinator.host.agent.ProcessMonitor.ExitSubscription;
import dev.coordinator.host.agent.ProcessMonitor.UnwatchableException;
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
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Incarnations that have declared that they end with their process. When the kernel confirms the exit of such a
 * process, an {@link ExitReport} ends its incarnation. Nothing else does: a watch doesn't depend on any connection.
 * Thread-safe.
 *
 * <p>Watches exist only in memory. A restarted agent watches a process again from its next check-in.
 */
final class ProcessWatches implements AutoCloseable {

    /** Limit of incarnations that are watched, or whose report is pending. Each needs a file descriptor. */
    static final int MAX_WATCHES = 4096;

    private static final int MAX_UNWATCHED = 10_000;

    private static final String SHARED_INCARNATION =
            "more than one process has checked in with this incarnation, so the exit"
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
    private final Map<IncarnationKey, WatchedIncarnation> watches = new HashMap<>();
    private final Map<Long, WatchedIncarnation> byHandle = new HashMap<>();

    /**
     * Incarnations that have declared a process and aren't watched, with that process; empty if there were several. The
     * least recently used one comes first.
     */
    private final SequencedMap<IncarnationKey, Optional<ProcessIdentity>> unwatched =
            new LinkedHashMap<>(16, 0.75f, true);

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
        IncarnationKey key = IncarnationKey.of(request);
        WatchedIncarnation watch = watches.get(key);
        if (!request.hasEndsWithProcess()) {
            if (watch != null && watch.isConnectedBy(sender)) {
                drop(watch);
                rememberUnwatched(key, Optional.of(watch.identity));
            } else if (watch != null) {
                markShared(key);
            }
            return Admission.UNDECLARED;
        }
        // Without unknown fields, whose size has no limit.
        ProcessIdentity stated = request.getEndsWithProcess().toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
        if (key.incarnation() == 0 || !key.hasPlainNames()) {
            return Admission.unwatched("ends_with_process needs an incarnation, and valid names", false);
        }
        Optional<ProcessIdentity> known =
                watch != null ? Optional.of(watch.identity) : unwatched.getOrDefault(key, Optional.of(stated));
        boolean isOtherPeer = watch != null && sender.pid().isPresent() && !watch.isConnectedBy(sender);
        if (isOtherPeer || known.filter(stated::equals).isEmpty()) {
            markShared(key);
            return Admission.unwatched(SHARED_INCARNATION, false);
        }
        return watch != null ? Admission.WATCHED : startWatch(key, stated, sender);
    }

    private Admission startWatch(IncarnationKey key, ProcessIdentity identity, RequestSender sender) {
        try {
            int pid = sender.pid()
                    .orElseThrow(() -> new UnwatchableException("a TCP connection doesn't tell which process has"
                            + " opened it. Connect to the agent's Unix domain socket"));
            requireRoom();
            WatchedIncarnation watch = new WatchedIncarnation(key, pid, identity, sender.credential());
            watch.subscription = monitor.watch(pid, identity, () -> exited(watch));
            watches.put(key, watch);
            unwatched.remove(key);
            return Admission.WATCHED;
        } catch (UnwatchableException e) {
            boolean isFirst = rememberUnwatched(key, Optional.of(identity));
            if (isFirst) {
                reporter.accept("not watching " + key + ": " + e.problem());
            }
            // A sender that tries again is alive: it has inherited the connection.
            return Admission.unwatched(e.problem(), isFirst && e.isPeerGone());
        }
    }

    /** A process may outlive many incarnations that it has ended without this agent. Their watches make room. */
    private void requireRoom() throws UnwatchableException {
        if (watches.size() >= MAX_WATCHES) {
            List.copyOf(watches.values()).stream()
                    .filter(WatchedIncarnation::isForgotten)
                    .forEach(this::drop);
        }
        if (watches.size() >= MAX_WATCHES) {
            throw new UnwatchableException("the agent already watches " + MAX_WATCHES
                    + " incarnations, which is its limit. Start a second agent");
        }
    }

    /** Handles a renewal of a session before it is forwarded. */
    synchronized void renewing(long handle, RequestSender sender) {
        WatchedIncarnation watch = byHandle.get(handle);
        if (watch != null && watch.isConnectedBy(sender)) {
            watch.lastSeenNanos = timer.time().nanoTime();
        } else if (watch != null) {
            markShared(watch.key);
        }
    }

    /** Handles the response to a complete check-in. */
    synchronized void checkedIn(IncarnationKey key, RequestSender sender, CheckInResponse response) {
        WatchedIncarnation watch = watches.get(key);
        if (watch == null) {
            return;
        }
        // A replaced incarnation may still hold the lease.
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
            reporter.accept("watching process " + watch.pid + " of " + key);
        }
    }

    /** The cluster has refused a check-in for good. An incarnation that it has never accepted needs no watch. */
    synchronized void refused(IncarnationKey key) {
        WatchedIncarnation watch = watches.get(key);
        if (watch != null && !watch.wasAccepted) {
            drop(watch);
        }
    }

    /** Handles a leave before it is forwarded. The watch stays, because the leave may get lost. */
    synchronized void leaving(IncarnationKey key, RequestSender sender) {
        WatchedIncarnation watch = watches.get(key);
        if (watch != null && watch.isConnectedBy(sender)) {
            watch.isLeaving = true;
        }
    }

    /** The cluster has confirmed that an incarnation has ended. */
    synchronized void left(IncarnationKey key) {
        WatchedIncarnation watch = watches.get(key);
        if (watch != null) {
            drop(watch);
        }
    }

    private synchronized void exited(WatchedIncarnation watch) {
        if (watches.get(watch.key) == watch && watch.report.isEmpty()) {
            EndedIncarnation ended =
                    new EndedIncarnation(watch.key, watch.pid, watch.credential, watch.wasAccepted, watch.isLeaving);
            ExitReport report = new ExitReport(timer, upstream, reporter, ended, () -> drop(watch));
            watch.report = Optional.of(report);
            report.send();
        }
    }

    /** The work of this incarnation may continue in another process, so it is never watched again. */
    private void markShared(IncarnationKey key) {
        WatchedIncarnation watch = watches.get(key);
        if (watch != null) {
            drop(watch);
        }
        if (!unwatched.containsKey(key) || unwatched.get(key).isPresent()) {
            rememberUnwatched(key, Optional.empty());
            reporter.accept("not watching " + key + ": " + SHARED_INCARNATION);
        }
    }

    /** Returns whether the incarnation is new among the unwatched ones. */
    private boolean rememberUnwatched(IncarnationKey key, Optional<ProcessIdentity> process) {
        boolean isNew = !unwatched.containsKey(key);
        unwatched.put(key, process);
        if (unwatched.size() > MAX_UNWATCHED) {
            unwatched.pollFirstEntry();
        }
        return isNew;
    }

    private synchronized void drop(WatchedIncarnation watch) {
        watches.remove(watch.key, watch);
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

    /** Watch of one incarnation. Guarded by the lock of its owner. */
    private final class WatchedIncarnation {

        private final IncarnationKey key;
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

        WatchedIncarnation(IncarnationKey key, int pid, ProcessIdentity identity, Optional<String> credential) {
            this.key = key;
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
