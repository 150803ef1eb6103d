package dev.coordinator.server.membership;

import dev.coordinator.lease.Requester;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.membership.ClusterMembershipService.RosterProposer;
import dev.coordinator.server.membership.VoterConfiguration.VoterView;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.UpdateCallback;
import dev.coordinator.time.Time;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciler of voters and roster, on the leader: changes the voters step by step until they match the roster, and
 * then records the result in the roster. Each step is derived from the present state, so a new leader continues where
 * the previous one stopped.
 *
 * <p>A node that joins is brought up to date and made a voter, then recorded as a member. A node that leaves is
 * removed from the voters, then from the roster; if it is the leader, it transfers leadership first. Addresses that
 * the operator changed on the stopped node are written to the roster.
 */
public final class MembershipReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeId self;
    private final RosterHolder rosterHolder;
    private final RosterProposer rosterProposer;
    private final VoterConfiguration voterConfiguration;
    private final Supplier<LogStatus> status;
    private final Executor executor;
    private final Time time;
    private final AtomicBoolean tickQueued = new AtomicBoolean();
    private volatile Optional<ChangeProgress> changeProgress = Optional.empty();
    private boolean busy;
    private long pauseUntilNanos;
    private long nextPollNanos;

    /** @param executor a single thread, which may block on the lock of the JRaft node */
    public MembershipReconciler(
            NodeId self,
            RosterHolder rosterHolder,
            RosterProposer log,
            VoterConfiguration voterConfiguration,
            Supplier<LogStatus> status,
            Executor executor,
            Time time) {
        this.self = self;
        this.rosterHolder = rosterHolder;
        this.rosterProposer = log;
        this.voterConfiguration = voterConfiguration;
        this.status = status;
        this.executor = executor;
        this.time = time;
        this.pauseUntilNanos = time.nanoTime();
        this.nextPollNanos = pauseUntilNanos;
    }

    /** Progress of the node that joins or leaves, as far as this node has seen it while it led. */
    public Optional<ChangeProgress> progress() {
        Optional<ChangeProgress> last = changeProgress;
        return last.filter(seen -> rosterHolder
                .current()
                .memberInTransition()
                .filter(clusterMember -> clusterMember.id().equals(seen.node()))
                .isPresent());
    }

    /** Takes the next step if there is one; to be called periodically. */
    public void tick() {
        if (tickQueued.compareAndSet(false, true)) {
            executor.execute(() -> {
                tickQueued.set(false);
                runTick();
            });
        }
    }

    /** Whether no step is left to take. */
    public boolean isSettled() {
        return isSettled(rosterHolder.replicated());
    }

    private boolean isSettled(Roster roster) {
        return roster.isWritten()
                && roster.memberInTransition().isEmpty()
                && rosterHolder.addressChanges().nextUpdate(roster).isEmpty();
    }

    private void runTick() {
        Roster roster = rosterHolder.replicated();
        boolean leads = status.get().role() == LogStatus.RaftRole.LEADER;
        if (!leads) {
            // The new leader finishes what this node started; JRaft may not report the end of it here.
            busy = false;
        }
        if (!leads || isSettled(roster)) {
            return;
        }
        roster.memberInTransition()
                .filter(clusterMember -> clusterMember.state() == MemberState.JOINING)
                .ifPresent(this::pollJoiningNode);
        if (busy || pauseUntilNanos - time.nanoTime() > 0) {
            return;
        }
        busy = true;
        voterConfiguration.readStableVoters(voterView -> executor.execute(() -> {
            if (voterView.isEmpty()) {
                endStep(Optional.empty());
            } else {
                step(rosterHolder.replicated(), voterView.get());
            }
        }));
    }

    private void step(Roster roster, VoterView voterView) {
        Optional<ClusterMember> changing = roster.memberInTransition();
        Optional<RosterUpdate> move = rosterHolder.addressChanges().nextUpdate(roster);
        if (!roster.isWritten()) {
            proposeRoster(RosterUpdate.first(rosterHolder.seed()));
        } else if (move.isPresent()) {
            proposeRoster(move.get());
        } else if (changing.isEmpty()) {
            busy = false;
        } else if (changing.get().state() == MemberState.JOINING) {
            join(roster, changing.get(), voterView);
        } else {
            leave(roster, changing.get(), voterView);
        }
    }

    private void join(Roster roster, ClusterMember clusterMember, VoterView voterView) {
        if (voterView.contains(clusterMember)) {
            LOG.info("event=node-joined node={}", clusterMember.id());
            proposeRoster(next(roster, NodeChange.Kind.JOINED, clusterMember.withState(MemberState.MEMBER)));
        } else {
            voterConfiguration.addVoter(clusterMember, stepEnded(clusterMember));
        }
    }

    private void leave(Roster roster, ClusterMember clusterMember, VoterView voterView) {
        if (!voterView.contains(clusterMember)) {
            LOG.info("event=node-left node={}", clusterMember.id());
            proposeRoster(next(roster, NodeChange.Kind.LEFT, clusterMember));
        } else if (clusterMember.id().equals(self)) {
            transferLeadership(roster, voterView);
        } else {
            voterConfiguration.removeVoter(clusterMember, stepEnded(clusterMember));
        }
    }

    /** Transfers leadership before this node leaves; repeated until it no longer leads. */
    private void transferLeadership(Roster roster, VoterView voterView) {
        new LeaderCandidates(voterView.candidatesExcept(self, roster), leaderCandidates -> {
                    Optional<String> error = leaderCandidates
                            .best()
                            .map(voterConfiguration::transferLeadership)
                            .orElseGet(() ->
                                    Optional.of("no other voter can lead: " + leaderCandidates.describeUnavailable()));
                    reportProgress(self, 0, error.orElse(""));
                    endStep(error);
                })
                .query(voterConfiguration, executor);
    }

    private Consumer<Optional<String>> stepEnded(ClusterMember clusterMember) {
        return error -> executor.execute(() -> {
            error.ifPresent(why -> LOG.info(
                    "event=membership-step-failed node={} standing={} why=\"{}\"",
                    clusterMember.id(),
                    clusterMember.state(),
                    why));
            reportProgress(clusterMember.id(), lastKnownLogIndex(clusterMember.id()), error.orElse(""));
            endStep(error);
        });
    }

    /** Without a requester: the roster already records who requested the change. */
    private static RosterUpdate next(Roster roster, NodeChange.Kind kind, ClusterMember clusterMember) {
        return RosterUpdate.after(roster, new NodeChange(kind, clusterMember, Requester.NONE));
    }

    private void proposeRoster(RosterUpdate next) {
        rosterProposer.proposeRoster(next, new UpdateCallback() {
            @Override
            public void applied(boolean inForce) {
                executor.execute(() -> endStep(Optional.empty()));
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                executor.execute(() -> endStep(Optional.of(commandFailure.name())));
            }
        });
    }

    /** Ends the step; after an error the next one starts only after a pause. */
    private void endStep(Optional<String> error) {
        busy = false;
        if (error.isPresent()) {
            pauseUntilNanos = time.nanoTime() + PAUSE_NANOS;
        }
    }

    /** Requests the progress of the joining node if it is due. */
    private void pollJoiningNode(ClusterMember clusterMember) {
        if (nextPollNanos - time.nanoTime() > 0) {
            return;
        }
        nextPollNanos = time.nanoTime() + POLL_NANOS;
        voterConfiguration.requestNodeInfo(
                clusterMember.raft(),
                found -> executor.execute(() -> {
                    Optional<NodeInfo> same =
                            found.filter(nodeInfo -> nodeInfo.node().equals(clusterMember.id())
                                    && nodeInfo.storageId().equals(clusterMember.storageId()));
                    reportProgress(
                            clusterMember.id(),
                            same.map(NodeInfo::lastLogIndex).orElse(lastKnownLogIndex(clusterMember.id())),
                            same.isPresent() ? "" : findProblem(clusterMember, found));
                }));
    }

    private static String findProblem(ClusterMember clusterMember, Optional<NodeInfo> found) {
        return found.map(other -> other.node().equals(clusterMember.id())
                        ? "it runs on another data directory now: remove it and add it again"
                        : "the node at " + clusterMember.raft() + " is " + other.node())
                .orElse("it does not respond at " + clusterMember.raft());
    }

    private long lastKnownLogIndex(NodeId node) {
        return changeProgress
                .filter(last -> last.node().equals(node))
                .map(ChangeProgress::lastLogIndex)
                .orElse(0L);
    }

    private void reportProgress(NodeId node, long lastLogIndex, String error) {
        changeProgress = Optional.of(new ChangeProgress(node, lastLogIndex, error));
    }

    /**
     * Progress of the node that is joining or leaving.
     *
     * @param lastLogIndex the last log entry that a joining node has reported as stored
     * @param lastError why the last attempt failed; empty: it did not
     */
    public record ChangeProgress(NodeId node, long lastLogIndex, String lastError) {}
}
