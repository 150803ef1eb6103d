package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.InitialPolicy;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.replication.CommandQueue.PendingCommand;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.HeldHandovers.ArrangedBatch;
import dev.coordinator.server.replication.InFlightBatch.SystemUpdates;
import dev.coordinator.server.replication.Replica.QueryResult;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Batches commands and appends them to the log if this node is the leader, or else forwards each batch to the leader in
 * one request.
 *
 * <p>The next batch collects commands while the previous one is in flight; a batch without commands blocks no other. So
 * an idle node adds no delay, and under load one write and one round trip carry thousands of check-ins. The leader
 * timestamps a batch when it closes it, after it has received all of its commands, and appends batches in the order of
 * their timestamps. A forwarded batch whose outcome is unknown is never sent again.
 *
 * <p>Senders share the queue and each batch, see {@link CommandQueue}, so that a flood from one sender delays no other. A
 * command that ends a lease waits for the check-in of the successor, see {@link HeldHandovers}.
 *
 * <p>Safe for use by any thread. Callbacks are never called under the lock.
 */
public final class CommandPipeline implements CommandSubmitter, ReplicaListener {

    /**
     * Maximum number of batches with commands in flight. Each costs the nodes the same number of thread switches,
     * whatever its size. More in flight would make them smaller.
     */
    static final int MAX_IN_FLIGHT_BATCHES = 1;

    /**
     * The same over slow links. With one batch, a check-in at a follower would wait for the previous forwarded batch, and
     * then for the previous commit: up to five round trips instead of two.
     */
    static final int MAX_IN_FLIGHT_OVER_SLOW_LINKS = 4;

    private static final Duration SLOW_LINK = Duration.ofMillis(100);

    /** Maximum number of changes of one entry that are announced to other nodes. They learn of more by the log. */
    static final int MAX_ANNOUNCED = 128;

    static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(5);

    /** Time after which the transport must have lost the response to a forwarded batch. */
    private static final long REPLY_LOST_NANOS = 2 * FORWARD_TIMEOUT.toNanos();

    /** Time in which a node that has transferred its leadership still responds to the batches it had received. */
    static final Duration HANDOVER_TIMEOUT = Duration.ofMillis(500);

    /** No handover is held back this close to a deadline of its lease: the longest wait, and as long for the batch before it. */
    private static final Duration HANDOVER_DEADLINE_MARGIN = HeldHandovers.LONGEST_WAIT.multipliedBy(2);

    private final Object lock = new Object();
    private final CommandQueue commandQueue;
    private final BatchTimer batchTimer;
    private final HeldHandovers heldHandovers;
    private final RecentlyChangedPools recentlyChanged;
    private final LeaderClock clock;
    private final Executor callbackExecutor;
    private final Time time;
    private final LogMetrics metrics;
    private final PeerMessageHandler peerMessageHandler;
    /** Forwarded batches without a response, with the time at which each request was sent. */
    private final Map<ForwardedBatch, Long> forwardedBatches = new LinkedHashMap<>();

    /** Read without the lock, which the blocked thread may hold. */
    private volatile boolean stalled;

    private volatile int window = MAX_IN_FLIGHT_BATCHES;

    private List<Command> initialPolicy = List.of();
    private long queuedSinceNanos;
    private ClusterTime lastAppliedTime = ClusterTime.ZERO;
    private LeaderRoute leaderRoute = LeaderRoute.UNKNOWN;
    private @Nullable ReplicatedLog log;
    private @Nullable PeerTransport peerTransport;
    private @Nullable ChangeListener changeListener;
    private @Nullable Replica replica;

    /**
     * Creates a pipeline that knows no leader until {@link #connect} is called.
     *
     * @param callbackExecutor runs the callbacks of commands that failed or were completed by another node, in order; must
     *     never reject a task, nor run it on the calling thread
     * @param timer ends the wait of commands that are not urgent
     * @param time its monotonic clock advances cluster time; no decision depends on its wall clock
     * @param metrics records the batches of this node while it is the leader
     */
    public CommandPipeline(
            AdmissionPolicy admissionPolicy,
            Executor callbackExecutor,
            ScheduledExecutorService timer,
            LogMetrics metrics,
            Time time) {
        this.commandQueue = new CommandQueue(admissionPolicy);
        this.batchTimer = new BatchTimer(timer, this::sendWaitingCommands, time);
        this.heldHandovers = new HeldHandovers(timer, this::sendDueHandovers, time);
        this.recentlyChanged = new RecentlyChangedPools(time);
        this.clock = new LeaderClock(time);
        this.callbackExecutor = callbackExecutor;
        this.time = time;
        this.metrics = metrics;
        this.peerMessageHandler = new PeerMessageHandler(this, callbackExecutor);
    }

    /** Sets what this node appends if it becomes the first leader of a new cluster. To be called before the log starts. */
    public void setInitialPolicy(InitialPolicy policy) {
        synchronized (lock) {
            initialPolicy = policy.commands();
        }
    }

    /** Sets the state by which handovers are forecast. */
    void readStateFrom(Replica newReplica) {
        synchronized (lock) {
            replica = newReplica;
        }
    }

    /**
     * Connects the pipeline to the log and to the other nodes. Called once.
     *
     * @param listener receives the changes that the leader announces
     */
    public void connect(ReplicatedLog newLog, PeerTransport newPeerTransport, ChangeListener listener) {
        synchronized (lock) {
            log = newLog;
            peerTransport = newPeerTransport;
            changeListener = listener;
            if (leaderRoute instanceof LeaderRoute.Local local) {
                appendNextBatch(local);
            }
        }
        newPeerTransport.serve((request, response) -> peerMessageHandler.handle(request, response, listener));
    }

    @Override
    public void submit(QuotaKey quotaKey, Command command, Urgency urgency, CommandCallback commandCallback) {
        PendingCommand pendingCommand = PendingCommand.of(quotaKey, command, commandCallback);
        if (stalled) {
            pendingCommand.failed(CommandFailure.NODE_STALLED);
            return;
        }
        boolean admitted;
        synchronized (lock) {
            admitted = commandQueue.hasRoomFor(pendingCommand);
            if (admitted) {
                enqueue(
                        pendingCommand,
                        isRoutineUnsuitable(urgency) ? new Urgency(Urgency.SOON.period(), urgency.pool()) : urgency);
                if (commandQueue.isReady()) {
                    dispatch();
                }
            }
        }
        if (!admitted) {
            pendingCommand.failed(CommandFailure.OVERLOADED);
        }
    }

    /**
     * Appends the next roster to the log if this node is the leader; otherwise nothing is appended.
     *
     * @throws IllegalArgumentException if the requester's name or comment cannot be encoded
     */
    public void proposeRoster(RosterUpdate next, UpdateCallback callback) {
        LogEntryCodec.requireEncodable(next);
        propose(SystemUpdates.of(next, callback));
    }

    /**
     * Appends the progress of webhook deliveries to the log if this node is the leader. There is no callback: progress
     * that is lost is reported again later.
     */
    public void proposeDeliveryProgress(DeliveryProgressUpdate deliveryProgressUpdate) {
        propose(SystemUpdates.of(deliveryProgressUpdate));
    }

    /** Appends an update of the keys for fencing tokens if this node is the leader; otherwise nothing is appended. */
    public void proposeKeyUpdate(KeyUpdate update, UpdateCallback callback) {
        propose(SystemUpdates.of(update, callback));
    }

    /**
     * Has the leader publish a public key of this node. There is no confirmation other than the key in the log, so the
     * caller repeats the request until the key appears there.
     */
    public void publishKey(ProposedKey key) {
        if (isLeader()) {
            proposeKeyUpdate(new KeyUpdate.Proposed(key), UpdateCallback.IGNORED);
            return;
        }
        LogStatus status;
        PeerTransport others;
        synchronized (lock) {
            status = connectedLog().status();
            others = connectedPeers();
        }
        if (status.role() == LogStatus.RaftRole.FOLLOWER && status.leader().isPresent()) {
            others.send(
                    status.leader().get(),
                    PeerMessageCodec.encode(new PeerMessage.ProposeKey(key)),
                    FORWARD_TIMEOUT,
                    PeerTransport.PeerCallback.IGNORED);
        }
    }

    /** Appends the update together with all queued commands. */
    private void propose(SystemUpdates systemUpdates) {
        synchronized (lock) {
            if (log != null && leaderRoute instanceof LeaderRoute.Local local) {
                appendNextBatch(local, systemUpdates);
                return;
            }
        }
        systemUpdates.callback().failed(CommandFailure.NO_LEADER);
    }

    /**
     * Queues a batch that another node has forwarded, all of it or nothing. The command with the highest priority
     * decides, because a renewal of a primary must not be rejected on account of a read in the same batch.
     */
    ForwardStatus acceptForwarded(List<PendingCommand> batch, boolean urgent) {
        if (stalled) {
            return ForwardStatus.NOT_LEADING; // It hands over, but its apply thread may never report that.
        }
        synchronized (lock) {
            if (!(leaderRoute instanceof LeaderRoute.Local)) {
                return ForwardStatus.NOT_LEADING;
            }
            if (batch.stream().noneMatch(commandQueue::hasRoomFor)) {
                return ForwardStatus.OVERLOADED;
            }
            batch.forEach(pendingCommand -> enqueue(pendingCommand, urgent ? Urgency.NOW : Urgency.SOON));
            dispatch();
            return ForwardStatus.ACCEPTED;
        }
    }

    /** Without a leader, the client should soon try another node. After a change, its instance may have to act. */
    private boolean isRoutineUnsuitable(Urgency urgency) {
        if (urgency.pool().isEmpty()) {
            return false;
        }
        if (!(leaderRoute instanceof LeaderRoute.Local)) {
            updateRoute();
        }
        return leaderRoute.equals(LeaderRoute.UNKNOWN)
                || recentlyChanged.contains(urgency.pool().get());
    }

    /** A successor that is designated between two long polls doesn't know that, and offers to wait. */
    private void enqueue(PendingCommand pendingCommand, Urgency offered) {
        Urgency urgency = offered.isNow() || recentlyChanged.awaits(pendingCommand.command()) ? Urgency.NOW : offered;
        if (commandQueue.isEmpty()) {
            queuedSinceNanos = time.nanoTime();
        }
        commandQueue.add(pendingCommand, urgency);
        if (!urgency.isNow()) {
            batchTimer.fireWithin(urgency.period(), leaderRoute instanceof LeaderRoute.Local);
        }
    }

    private void sendWaitingCommands() {
        synchronized (lock) {
            batchTimer.cancel();
            commandQueue.markDue();
            dispatch();
        }
    }

    private void sendDueHandovers() {
        synchronized (lock) {
            heldHandovers.restartTimer();
            dispatch();
        }
    }

    /**
     * The leader has announced changes. If it expects a designation, it holds a command back, and with it the response to
     * a batch. That batch must not block the next one, which may have the check-in of the successor.
     */
    void announced(List<Change> changes) {
        synchronized (lock) {
            poolsChanged(changes);
            if (hasDesignation(changes)) {
                forwardedBatches.keySet().forEach(ForwardedBatch::stopBlocking);
                dispatch();
            }
        }
    }

    private static boolean hasDesignation(List<Change> changes) {
        return changes.stream().anyMatch(change -> change.kind() == Change.ChangeKind.DESIGNATED);
    }

    /**
     * Ends the wait of routine renewals of the pools that have changed, and of any check-in of a successor. An instance
     * learns from its response that it is asked to stop, or that it is the successor.
     */
    private void poolsChanged(List<Change> changes) {
        if (changes.isEmpty()) {
            return;
        }
        synchronized (lock) {
            recentlyChanged.add(changes);
            if (commandQueue.markUrgentIfChanged(changes)
                    || (hasDesignation(changes) && commandQueue.markUrgentIfAny(recentlyChanged::awaits))) {
                dispatch();
            }
        }
    }

    /**
     * Sets whether this node is stalled. Then it rejects all commands, and fails those that wait for it, so that their
     * callers continue at another node.
     */
    public void setStalled(boolean isStalled) {
        stalled = isStalled;
        if (!isStalled) {
            return;
        }
        List<PendingCommand> queued;
        List<InFlightBatch> appended;
        synchronized (lock) {
            queued = heldHandovers.takeAll();
            queued.addAll(commandQueue.takeAll());
            commandQueue.release(queued);
            appended = leaderRoute instanceof LeaderRoute.Local local
                    ? local.inFlightBatches().all()
                    : List.of();
        }
        queued.forEach(pendingCommand -> pendingCommand.failed(CommandFailure.NODE_STALLED));
        appended.forEach(batch -> batch.failed(CommandFailure.OUTCOME_UNKNOWN));
    }

    /** Sets the round trip of this node's slowest link, by which more batches may be in flight, and handovers wait longer. */
    public void followLinks(Duration roundTrip) {
        window = roundTrip.compareTo(SLOW_LINK) < 0 ? MAX_IN_FLIGHT_BATCHES : MAX_IN_FLIGHT_OVER_SLOW_LINKS;
        heldHandovers.followLinks(roundTrip);
    }

    boolean isStalled() {
        return stalled;
    }

    /** Whether this node leads or forwards to a leader. */
    boolean knowsLeader() {
        synchronized (lock) {
            return !(leaderRoute instanceof LeaderRoute.NoLeader);
        }
    }

    /**
     * A leader appends an entry at once, even an empty one. In a new cluster it must contain the initial command: after
     * any other entry, the next leader would take the cluster for an old one, and keep the first version of the rules.
     */
    @Override
    public void leadershipGained(Leadership leadership) {
        synchronized (lock) {
            lastAppliedTime = leadership.time();
            clock.start(leadership.time());
            LeaderRoute.Local local = new LeaderRoute.Local(leadership.term());
            leaderRoute = local;
            leadership.initialCommand().ifPresent(this::enqueueFirstEntry);
            if (log != null) {
                appendNextBatch(local);
                dispatch();
            }
        }
    }

    /** No other command may come before these: it would be decided without them. Under the lock. */
    private void enqueueFirstEntry(Command initialCommand) {
        if (!commandQueue.isEmpty()) {
            List<PendingCommand> early = commandQueue.takeAll();
            callbackExecutor.execute(() -> failNoLeader(early));
        }
        Stream.concat(Stream.of(initialCommand), initialPolicy.stream())
                .map(command -> PendingCommand.of(QuotaKey.LEADER, command, CommandCallback.IGNORED))
                .forEach(command -> enqueue(command, Urgency.NOW));
    }

    @Override
    public void leadershipLost() {
        synchronized (lock) {
            leaderRoute = LeaderRoute.UNKNOWN;
            List<PendingCommand> held = heldHandovers.takeAll();
            if (!held.isEmpty()) {
                callbackExecutor.execute(() -> failNoLeader(held));
            }
            dispatch();
        }
    }

    /**
     * Appends a batch now, even an empty one, if this node is the leader, so that cluster time advances. Does nothing
     * while another batch is in flight, which advances time itself. So a stalled quorum gets one tick, and not one per
     * second.
     */
    public void appendTick() {
        synchronized (lock) {
            if (leaderRoute instanceof LeaderRoute.Local local
                    && log != null
                    && local.routeState().isIdle()) {
                appendNextBatch(local);
            }
        }
    }

    /**
     * Looks for a new leader if necessary, and ends batches whose outcome was never reported. To be called once a second,
     * and ten times a second after a change of leader and while {@link #hasLateBatch}.
     */
    public void tick() {
        long now = time.nanoTime();
        synchronized (lock) {
            dispatch();
            if (log != null
                    && leaderRoute instanceof LeaderRoute.Local local
                    && local.inFlightBatches().checkOverdue()) {
                append(local, List.of(), SystemUpdates.NONE);
            }
            endLostForwards(now);
        }
        peerMessageHandler.expirePartialResponses(now);
    }

    /** Whether this node leads, and a batch has been in its log from one {@link #tick} to the next. */
    public boolean hasLateBatch() {
        synchronized (lock) {
            return leaderRoute instanceof LeaderRoute.Local local
                    && local.inFlightBatches().isOldestLate();
        }
    }

    /**
     * Estimate of cluster time by the clock of this node if it is the leader, else the last applied time. Never base a
     * decision on it.
     */
    public ClusterTime estimatedTime() {
        synchronized (lock) {
            return leaderRoute instanceof LeaderRoute.Local ? clock.estimatedTime() : lastAppliedTime;
        }
    }

    /** Number of pending commands, those in flight included. */
    int pendingCommands() {
        synchronized (lock) {
            return commandQueue.commands();
        }
    }

    /** Approximate size of pending commands, those in flight included. */
    long pendingBytes() {
        synchronized (lock) {
            return commandQueue.bytes();
        }
    }

    /** Whether this node is the leader. */
    public boolean isLeader() {
        synchronized (lock) {
            return leaderRoute instanceof LeaderRoute.Local;
        }
    }

    @Override
    public void applied(AppliedEntry entry) {
        poolsChanged(entry.changes());
        if (entry.batch().isPresent()) {
            applied(entry, entry.batch().get());
        } else {
            synchronized (lock) {
                lastAppliedTime = entry.time();
            }
        }
    }

    /**
     * A batch of this node was applied, so the next may be sent. The other nodes learn with the next entry that it is
     * committed. That may take a while, so those that wait for it get {@linkplain #notifyFollowers an empty entry},
     * and urgent changes are sent to them ahead of the log.
     */
    private void applied(AppliedEntry entry, InFlightBatch batch) {
        List<Change> changes = entry.changes();
        metrics.batchApplied(time.nanoTime() - batch.committedNanos(), changes);
        List<Change> urgent = Change.withoutSettledDesignations(changes).stream()
                .filter(Change::needsImmediateCheckIn)
                .toList();
        boolean announced = !urgent.isEmpty() && urgent.size() <= MAX_ANNOUNCED;
        // An announcement ends the long poll of a successor. Any other ends when its node has applied the change.
        boolean followersNeedEntry = announced
                ? urgent.stream().anyMatch(change -> change.kind() != Change.ChangeKind.DESIGNATED)
                : !changes.isEmpty();
        Optional<PeerTransport> others;
        synchronized (lock) {
            lastAppliedTime = entry.time();
            batch.route().inFlightBatches().applied(batch);
            if ((batch.isAwaitedByFollowers() || followersNeedEntry)
                    && leaderRoute instanceof LeaderRoute.Local local) {
                local.routeState().markCommitNotifyPending();
            }
            batchEnded(batch);
            others = announced ? Optional.of(connectedPeers()) : Optional.empty();
        }
        others.ifPresent(
                peers -> peers.broadcast(PeerMessageCodec.encode(new PeerMessage.Announcement(entry.index(), urgent))));
    }

    /**
     * Appends an empty batch if followers have yet to learn the commit index, and no batch is in flight. To be called
     * whenever a batch has ended, after its callers have received their results: replicating the empty batch would delay
     * the callers.
     */
    void notifyFollowers() {
        synchronized (lock) {
            if (leaderRoute instanceof LeaderRoute.Local local
                    && local.routeState().isIdle()
                    && local.routeState().isCommitNotifyPending()) {
                appendNextBatch(local);
            }
        }
    }

    /** See {@link ReplicatedStateMachine#entriesArrived}. Doesn't wait for the lock. */
    void entriesArrived() {
        clock.entriesArrived();
    }

    @Override
    public void stateReplaced(long index, ClusterTime time) {
        clock.stateReplaced();
        synchronized (lock) {
            lastAppliedTime = time;
        }
    }

    /** Clock by which batches are measured. */
    long monotonicNanos() {
        return time.nanoTime();
    }

    LogMetrics metrics() {
        return metrics;
    }

    void failed(InFlightBatch batch, AppendFailure failure) {
        synchronized (lock) {
            batch.route().inFlightBatches().remove(batch);
        }
        callbackExecutor.execute(() -> {
            synchronized (lock) {
                batchEnded(batch);
            }
            batch.failed(failure.toCommandFailure());
            notifyFollowers();
        });
    }

    /**
     * Removes a batch from the count of those in flight, and appends the commands that wait for that. Under the lock.
     *
     * <p>The batch may belong to an earlier leadership than the current one, even in the same term: after a leadership
     * transfer that timed out, the node is the leader again in its old term.
     */
    private void batchEnded(InFlightBatch batch) {
        commandQueue.release(batch.commands());
        batch.route().routeState().batchEnded(!batch.commands().isEmpty());
        if (leaderRoute instanceof LeaderRoute.Local) {
            dispatch();
        }
    }

    /** Sends queued commands, as far as the limit of batches in flight allows. Under the lock. */
    private void dispatch() {
        if (!(leaderRoute instanceof LeaderRoute.Local)) {
            updateRoute();
        }
        switch (leaderRoute) {
            case LeaderRoute.Local local -> {
                while (log != null
                        && (commandQueue.isReady() || heldHandovers.hasDue())
                        && local.routeState().hasFewerThan(window)) {
                    List<PendingCommand> commands = takeBatchForLog();
                    if (!commands.isEmpty()) {
                        appendBatch(local, commands, SystemUpdates.NONE);
                    }
                }
            }
            case LeaderRoute.Remote remote -> {
                while (commandQueue.isReady() && remote.routeState().hasFewerThan(window)) {
                    forward(remote);
                }
            }
            case LeaderRoute.NoLeader _ -> {
                if (commandQueue.isReady()) {
                    List<PendingCommand> unroutable = commandQueue.takeAll();
                    callbackExecutor.execute(() -> failNoLeader(unroutable));
                }
            }
        }
    }

    /**
     * Follows a change of leader. A node that becomes the leader itself waits until the log reports it. Under the lock.
     */
    private void updateRoute() {
        LogStatus status = log == null ? LogStatus.UNKNOWN : log.status();
        boolean remote =
                status.role() == LogStatus.RaftRole.FOLLOWER && status.leader().isPresent();
        if (!remote) {
            leaderRoute = LeaderRoute.UNKNOWN;
        } else if (!(leaderRoute instanceof LeaderRoute.Remote known)
                || !known.isTo(status.leader().get(), status.term())) {
            leaderRoute = new LeaderRoute.Remote(status.leader().get(), status.term(), new LeaderRoute.RouteState());
        }
    }

    /**
     * Closes the next batch and appends it. Under the lock, so that batches are appended in the order of their
     * timestamps.
     */
    private void appendNextBatch(LeaderRoute.Local local) {
        appendNextBatch(local, SystemUpdates.NONE);
    }

    private void appendNextBatch(LeaderRoute.Local local, SystemUpdates systemUpdates) {
        appendBatch(local, takeBatchForLog(), systemUpdates);
    }

    /** Returns the commands of the next entry; none if all are held back for their successors. Under the lock. */
    private List<PendingCommand> takeBatchForLog() {
        List<PendingCommand> batch = commandQueue.takeBatch();
        ClusterTime appliedBy = clock.estimatedTime().plusMillis(HANDOVER_DEADLINE_MARGIN.toMillis());
        Optional<QueryResult<ArrangedBatch>> arranged = replica == null
                ? Optional.empty()
                : replica.queryIfUnused(state -> heldHandovers.arrange(batch, state.forecastHandovers(appliedBy)));
        if (arranged.isEmpty()) {
            return heldHandovers.releaseAllBefore(batch).commands();
        }
        List<Change> expected = arranged.get().result().expected();
        if (!expected.isEmpty()) {
            callSuccessors(arranged.get().logIndex(), expected);
        }
        return arranged.get().result().commands();
    }

    /** A successor may be connected to any node. Under the lock. */
    private void callSuccessors(long appliedIndex, List<Change> expected) {
        connectedPeers().broadcast(PeerMessageCodec.encode(new PeerMessage.Announcement(appliedIndex, expected)));
        recentlyChanged.add(expected);
        ChangeListener listener = Objects.requireNonNull(changeListener);
        callbackExecutor.execute(() -> listener.announced(appliedIndex, expected));
    }

    private void appendBatch(LeaderRoute.Local local, List<PendingCommand> commands, SystemUpdates systemUpdates) {
        long now = time.nanoTime();
        metrics.batchClosed(commands.size(), commands.isEmpty() ? 0 : now - queuedSinceNanos);
        queuedSinceNanos = now;
        append(local, commands, systemUpdates);
    }

    private void append(LeaderRoute.Local local, List<PendingCommand> commands, SystemUpdates systemUpdates) {
        InFlightBatch batch = new InFlightBatch(
                this, local, clock.nextTimestamp(lastAppliedTime), commands, systemUpdates, time.nanoTime());
        local.routeState().batchSent(!commands.isEmpty());
        local.inFlightBatches().add(batch);
        connectedLog().append(local.term(), LogEntryCodec.encode(batch.logEntry()), batch);
    }

    private void forward(LeaderRoute.Remote remote) {
        boolean urgent = commandQueue.hasUrgent();
        List<PendingCommand> batch = commandQueue.takeBatch();
        remote.routeState().batchSent(urgent);
        send(
                new ForwardedBatch(this, remote, batch, urgent, callbackExecutor),
                new PeerMessage.Forward(
                        batch.stream().map(PendingCommand::command).toList(), urgent));
    }

    private void send(ForwardedBatch batch, PeerMessage request) {
        forwardedBatches.put(batch, time.nanoTime());
        connectedPeers().send(batch.leader(), PeerMessageCodec.encode(request), FORWARD_TIMEOUT, batch);
    }

    /** Requests the next results of a forwarded batch. Returns false if the batch has ended already. */
    boolean fetch(ForwardedBatch batch, PeerMessage.Fetch next) {
        synchronized (lock) {
            boolean isOpen = forwardedBatches.containsKey(batch);
            if (isOpen) {
                send(batch, next);
            }
            return isOpen;
        }
    }

    /**
     * Ends forwarded batches whose response is lost, or delayed by a leader that was replaced. Their outcome is
     * unknown, and a late response is ignored. Under the lock.
     */
    private void endLostForwards(long now) {
        forwardedBatches.forEach((batch, sent) -> {
            long waited = now - sent;
            if (waited > REPLY_LOST_NANOS || (waited > HANDOVER_TIMEOUT.toNanos() && isReplaced(batch.leader()))) {
                batch.outcomeUnknown();
            }
        });
    }

    /**
     * Whether another node is the leader now. Then the former leader may be frozen or disconnected; one that is elected
     * again does respond.
     */
    private boolean isReplaced(NodeId leader) {
        return switch (leaderRoute) {
            case LeaderRoute.Local _ -> true;
            case LeaderRoute.Remote remote -> !remote.leader().equals(leader);
            case LeaderRoute.NoLeader _ -> false;
        };
    }

    /**
     * Ends a forwarded batch that is complete or has failed. A batch that the leader may hold back does not block the
     * next one.
     *
     * @return false if it had ended before
     */
    boolean endForwarded(ForwardedBatch batch) {
        synchronized (lock) {
            boolean isOpen = forwardedBatches.remove(batch) != null;
            if (isOpen) {
                commandQueue.release(batch.commands());
                batch.route().routeState().batchEnded(batch.blocks());

                dispatch();
            }
            return isOpen;
        }
    }

    private ReplicatedLog connectedLog() {
        if (log == null) {
            throw new IllegalStateException("not connected to a log");
        }
        return log;
    }

    private PeerTransport connectedPeers() {
        if (peerTransport == null) {
            throw new IllegalStateException("not connected to other nodes");
        }
        return peerTransport;
    }

    /**
     * Fails commands because there is no leader. They count towards the limits until then, so that a storm of them is
     * bounded too.
     */
    private void failNoLeader(List<PendingCommand> batch) {
        synchronized (lock) {
            commandQueue.release(batch);
        }
        batch.forEach(pendingCommand -> pendingCommand.failed(CommandFailure.NO_LEADER));
    }
}
