package dev.coordinator.server.membership;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult.MembershipRejection;
import dev.coordinator.server.membership.NodeInfo.LeaderChoice;
import dev.coordinator.server.membership.VoterConfiguration.VoterView;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.UpdateCallback;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Service for an operator's changes to the members of the cluster. Checks a request against the voters that the leader
 * reaches, and commits it as the next roster; {@link MembershipReconciler} then carries it out.
 *
 * <p>Thread-safe and non-blocking. Callbacks run on the given executor.
 */
public final class ClusterMembershipService {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembershipService.class);

    private final RosterHolder rosterHolder;
    private final RosterProposer rosterProposer;
    private final VoterConfiguration voterConfiguration;
    private final Supplier<LogStatus> status;
    private final Executor executor;
    private volatile Optional<LeaderChoice> leaderChoice = Optional.empty();
    private volatile BooleanSupplier keepLeadership = () -> true;

    /** @param executor a single thread, which may block on the lock of the JRaft node */
    public ClusterMembershipService(
            RosterHolder rosterHolder,
            RosterProposer log,
            VoterConfiguration voterConfiguration,
            Supplier<LogStatus> status,
            Executor executor) {
        this.rosterHolder = rosterHolder;
        this.rosterProposer = log;
        this.voterConfiguration = voterConfiguration;
        this.status = status;
        this.executor = executor;
    }

    /** Adds a node that was started with an empty log and waits at these addresses. */
    public void addNode(
            NodeId id, HostPort api, HostPort raft, Requester requester, Consumer<MembershipResult> callback) {
        whenStable(callback, (roster, voterView) -> {
            Optional<ClusterMember> known = roster.member(id);
            if (known.filter(clusterMember -> clusterMember.isAt(api, raft)).isPresent()) {
                callback.accept(new MembershipResult.Accepted(roster));
            } else if (known.isPresent()) {
                reject(callback, MembershipRejection.KNOWN_NODE, alreadyMember(known.get()));
            } else if (!voterView.hasQuorumAfterAdding()) {
                reject(
                        callback,
                        MembershipRejection.QUORUM_AT_RISK,
                        voterView.describe() + ", too few for a cluster of " + (voterView.size() + 1)
                                + "; first repair the unreachable ones, or remove one");
            } else {
                voterConfiguration.requestNodeInfo(
                        raft,
                        found -> executor.execute(() -> addRespondingNode(id, api, raft, requester, found, callback)));
            }
        });
    }

    private void addRespondingNode(
            NodeId id,
            HostPort api,
            HostPort raft,
            Requester requester,
            Optional<NodeInfo> found,
            Consumer<MembershipResult> callback) {
        if (found.isEmpty()) {
            reject(
                    callback,
                    MembershipRejection.NOT_REACHED,
                    "no node of this cluster responds at " + raft + "; on node " + id
                            + " run `coordinator-server join` and start it first, and check cluster.id, raft.listen"
                            + " and the network between the nodes");
        } else if (!found.get().node().equals(id)) {
            reject(
                    callback,
                    MembershipRejection.OTHER_NODE_THERE,
                    "the node at " + raft + " is " + found.get().node() + ", not " + id);
        } else {
            ClusterMember clusterMember =
                    new ClusterMember(id, found.get().storageId(), api, raft, MemberState.JOINING);
            propose(
                    rosterHolder.replicated(),
                    new NodeChange(NodeChange.Kind.ADDED, clusterMember, requester),
                    callback);
        }
    }

    /** Removes a node, or cancels its addition. */
    public void removeNode(NodeId id, Requester requester, Consumer<MembershipResult> callback) {
        executor.execute(() -> {
            Roster roster = rosterHolder.replicated();
            Optional<ClusterMember> joining = roster.member(id)
                    .filter(clusterMember -> clusterMember.state() == MemberState.JOINING && isLeader());
            if (joining.isPresent()) {
                // No need to wait for a stable state: the change in progress is this node's own.
                propose(roster, removed(joining.get(), requester), callback);
            } else {
                removeVoter(id, requester, callback);
            }
        });
    }

    private static NodeChange removed(ClusterMember clusterMember, Requester requester) {
        return new NodeChange(NodeChange.Kind.REMOVED, clusterMember.withState(MemberState.LEAVING), requester);
    }

    private void removeVoter(NodeId id, Requester requester, Consumer<MembershipResult> callback) {
        whenStable(callback, (roster, voterView) -> {
            Optional<ClusterMember> known = roster.member(id);
            if (known.isEmpty()) {
                reject(callback, MembershipRejection.UNKNOWN_NODE, "no node of this cluster has the id " + id);
            } else if (known.get().state() == MemberState.LEAVING) {
                callback.accept(new MembershipResult.Accepted(roster));
            } else if (!voterView.hasQuorumAfterRemoving(id)) {
                reject(
                        callback,
                        MembershipRejection.QUORUM_AT_RISK,
                        voterView.size() == 1
                                ? "node " + id + " is the last one"
                                : voterView.describe() + ": without node " + id + " there would be no quorum");
            } else {
                propose(roster, removed(known.get(), requester), callback);
            }
        });
    }

    /** Changes the addresses of a node. It remains the same voter. */
    public void moveNode(
            NodeId id, HostPort api, HostPort raft, Requester requester, Consumer<MembershipResult> callback) {
        whenStable(callback, (roster, voterView) -> {
            Optional<ClusterMember> known = roster.member(id);
            if (known.isEmpty()) {
                reject(callback, MembershipRejection.UNKNOWN_NODE, "no node of this cluster has the id " + id);
            } else if (known.get().isAt(api, raft)) {
                callback.accept(new MembershipResult.Accepted(roster));
            } else if (voterView.size() > 1 && !raft.equals(known.get().raft()) && !voterView.hasQuorumWithout(id)) {
                reject(
                        callback,
                        MembershipRejection.QUORUM_AT_RISK,
                        voterView.describe() + ": while node " + id + " moves there would be no quorum");
            } else {
                propose(
                        roster,
                        new NodeChange(NodeChange.Kind.MOVED, known.get().withAddresses(api, raft), requester),
                        callback);
            }
        });
    }

    /**
     * Checks whether the other voters remain a quorum if this node stops; it need not be the leader. Changes nothing.
     * Queries each of them directly, because only the leader knows which nodes respond.
     *
     * <p>Two nodes that run this check at the same moment do not know of each other.
     */
    public void checkSafeToStop(NodeId self, Consumer<MembershipResult> callback) {
        executor.execute(() -> {
            Roster roster = rosterHolder.current();
            List<ClusterMember> voters = roster.members().values().stream()
                    .filter(clusterMember -> clusterMember.state() != MemberState.JOINING)
                    .toList();
            List<ClusterMember> others = voters.stream()
                    .filter(clusterMember -> !clusterMember.id().equals(self))
                    .toList();
            new LeaderCandidates(others, candidates -> {
                        boolean votes = others.size() < voters.size();
                        if (votes && candidates.countAvailable() < VoterView.quorum(voters.size())) {
                            String why = candidates.describeUnavailable();
                            reject(
                                    callback,
                                    MembershipRejection.QUORUM_AT_RISK,
                                    "node " + self + " must not be stopped: without it only "
                                            + candidates.countAvailable()
                                            + " of " + voters.size() + " voters remain, which is not a quorum"
                                            + (why.isEmpty() ? "" : "; " + why));
                        } else {
                            callback.accept(new MembershipResult.Accepted(roster));
                        }
                    })
                    .query(voterConfiguration, executor);
        });
    }

    /**
     * Starts a transfer of leadership for an operator. {@link LogStatus} shows the result.
     *
     * @param self this node, the present leader
     * @param to empty: the most up-to-date node that is not being drained
     */
    public void transferLeadership(NodeId self, Optional<NodeId> to, Consumer<MembershipResult> callback) {
        queryCandidates(self, to, callback, (roster, candidates) -> {
            Optional<ClusterMember> best = candidates.best();
            if (best.filter(candidates::isWitness).isPresent()) {
                String others = candidates.describeUnfit();
                callback.accept(witnessRejection(best.get().id(), others.isEmpty() ? "" : "; " + others));
                return;
            }
            best.ifPresent(chosen -> leaderChoice =
                    Optional.of(new LeaderChoice(chosen.id(), status.get().term() + 1)));
            transferLeadership(roster, to, best, candidates, callback);
        });
    }

    /**
     * Starts a transfer of leadership for the {@link LeaderPlacement}. It may go to a witness.
     *
     * @param to empty: the best node that is not being drained
     */
    public void handOver(
            NodeId self, Optional<NodeId> to, Optional<SiteName> preferred, Consumer<MembershipResult> callback) {
        queryCandidates(
                self,
                to,
                callback,
                (roster, candidates) ->
                        transferLeadership(roster, to, candidates.best(preferred), candidates, callback));
    }

    private static MembershipResult witnessRejection(NodeId witness, String more) {
        return new MembershipResult.Rejected(
                MembershipRejection.WITNESS,
                "node " + witness + " is a witness and would transfer leadership away immediately" + more);
    }

    /** Sets what happens when an operator chooses the present leader, see {@link LeaderPlacement#keepLeadership}. */
    public void onChoiceOfLeader(BooleanSupplier keep) {
        keepLeadership = keep;
    }

    /** The last transfer that an operator has requested from this node. */
    public Optional<LeaderChoice> leaderChoice() {
        return leaderChoice;
    }

    private void queryCandidates(
            NodeId self,
            Optional<NodeId> to,
            Consumer<MembershipResult> callback,
            BiConsumer<Roster, LeaderCandidates> then) {
        whenStable(
                callback,
                MembershipRejection.NOT_NOW,
                ClusterMembershipService::transferBlocked,
                (roster, voterView) -> {
                    Optional<ClusterMember> named = to.flatMap(roster::member).filter(voterView::contains);
                    if (to.isPresent() && named.isEmpty()) {
                        reject(
                                callback,
                                MembershipRejection.UNKNOWN_NODE,
                                "no voter of this cluster has the id " + to.get());
                    } else if (to.isPresent() && !voterView.reachable().contains(to.get())) {
                        reject(callback, MembershipRejection.NOT_REACHED, "node " + to.get() + " is unreachable");
                    } else if (to.equals(Optional.of(self))) {
                        callback.accept(
                                keepLeadership.getAsBoolean()
                                        ? new MembershipResult.Accepted(roster)
                                        : witnessRejection(self, ""));
                    } else {
                        List<ClusterMember> candidates =
                                named.map(List::of).orElseGet(() -> voterView.candidatesExcept(self, roster));
                        new LeaderCandidates(candidates, leaderCandidates -> then.accept(roster, leaderCandidates))
                                .query(voterConfiguration, executor);
                    }
                });
    }

    private void transferLeadership(
            Roster roster,
            Optional<NodeId> to,
            Optional<ClusterMember> best,
            LeaderCandidates leaderCandidates,
            Consumer<MembershipResult> callback) {
        if (best.isPresent()) {
            voterConfiguration
                    .transferLeadership(best.get())
                    .ifPresentOrElse(
                            why -> reject(
                                    callback, MembershipRejection.NOT_NOW, transferBlocked(roster) + " (" + why + ")"),
                            () -> callback.accept(new MembershipResult.Accepted(roster)));
        } else if (to.filter(leaderCandidates::isBeingDrained).isPresent()) {
            reject(
                    callback,
                    MembershipRejection.DRAINED,
                    "node " + to.get()
                            + " is being drained and would transfer leadership away immediately; end its drain first");
        } else {
            String why = leaderCandidates.describeUnavailable();
            reject(
                    callback,
                    MembershipRejection.NOT_REACHED,
                    (to.isPresent() ? "node " : "no other voter can lead: ")
                            + (why.isEmpty() ? "none is reachable" : why));
        }
    }

    /** Calls {@code then} with the present roster if this node leads and no other change is in progress. */
    private void whenStable(Consumer<MembershipResult> callback, BiConsumer<Roster, VoterView> then) {
        whenStable(callback, MembershipRejection.CHANGE_UNDER_WAY, ClusterMembershipService::changeInProgress, then);
    }

    private void whenStable(
            Consumer<MembershipResult> callback,
            MembershipRejection unsettled,
            Function<Roster, String> why,
            BiConsumer<Roster, VoterView> then) {
        executor.execute(() -> {
            if (!isLeader()) {
                reject(callback, MembershipRejection.NOT_LEADER, "only the leader can do this");
                return;
            }
            voterConfiguration.readStableVoters(voterView -> executor.execute(() -> {
                Roster roster = rosterHolder.replicated();
                if (voterView.isEmpty() || !roster.isWritten()) {
                    reject(callback, unsettled, why.apply(roster));
                } else {
                    then.accept(roster, voterView.get());
                }
            }));
        });
    }

    /**
     * Proposes the next roster, based on the one that the change was checked against: if that is no longer current,
     * nothing is changed.
     */
    private void propose(Roster present, NodeChange change, Consumer<MembershipResult> callback) {
        NodeId id = change.member().id();
        Optional<ClusterMember> changing = present.memberInTransition()
                .filter(clusterMember -> !clusterMember.id().equals(id));
        if (changing.isPresent()) {
            reject(callback, MembershipRejection.CHANGE_UNDER_WAY, changeInProgress(present));
            return;
        }
        RosterUpdate next;
        try {
            next = RosterUpdate.after(present, change);
        } catch (IllegalArgumentException broken) {
            reject(callback, MembershipRejection.BROKEN_RULE, String.valueOf(broken.getMessage()));
            return;
        }
        rosterProposer.proposeRoster(next, new UpdateCallback() {
            @Override
            public void applied(boolean inForce) {
                if (!inForce) {
                    executor.execute(
                            () -> reject(callback, MembershipRejection.CHANGE_UNDER_WAY, "another change came first"));
                    return;
                }
                LOG.info(
                        "{} node={} roster={}",
                        event(change.kind()),
                        id,
                        next.roster().version());
                executor.execute(() -> callback.accept(new MembershipResult.Accepted(next.roster())));
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                executor.execute(() -> callback.accept(new MembershipResult.Failed(commandFailure)));
            }
        });
    }

    private static String changeInProgress(Roster roster) {
        return roster.memberInTransition()
                .map(clusterMember -> "node " + clusterMember.id() + " is "
                        + (clusterMember.state() == MemberState.JOINING ? "joining" : "leaving")
                        + "; only one change at a time is possible: wait for it, or remove the node")
                .orElse("the voters are changing at the moment; try again");
    }

    private static String event(NodeChange.Kind kind) {
        return switch (kind) {
            case ADDED -> "event=node-added";
            case JOINED -> "event=node-joined";
            case MOVED -> "event=node-moved";
            case REMOVED -> "event=node-removed";
            case LEFT -> "event=node-left";
        };
    }

    /**
     * JRaft transfers leadership to no node while it changes the voters, which includes bringing a new one up to date.
     */
    private static String transferBlocked(Roster roster) {
        return "leadership can't be transferred at the moment; try again "
                + roster.memberInTransition()
                        .map(clusterMember -> clusterMember.state() == MemberState.JOINING
                                ? "when node " + clusterMember.id() + " has caught up and votes, or remove that node"
                                : "when node " + clusterMember.id() + " has left")
                        .orElse("shortly");
    }

    private static String alreadyMember(ClusterMember clusterMember) {
        return "node " + clusterMember.id() + " is already in the cluster, api " + clusterMember.api() + ", raft "
                + clusterMember.raft() + "; move it, or remove it first";
    }

    private boolean isLeader() {
        return status.get().role() == LogStatus.RaftRole.LEADER;
    }

    private static void reject(Consumer<MembershipResult> callback, MembershipRejection reason, String why) {
        callback.accept(new MembershipResult.Rejected(reason, why));
    }

    /** Proposes a roster to the log. */
    @FunctionalInterface
    public interface RosterProposer {

        /** Appends the roster to the log if this node leads. */
        void proposeRoster(RosterUpdate next, UpdateCallback completion);
    }

    /** Result of an operator's request to change the members or the leader. */
    public sealed interface MembershipResult {

        /** The change is committed, and the leader, whichever node it is, will carry it out. */
        record Accepted(Roster roster) implements MembershipResult {}

        /**
         * The request was rejected and nothing was changed.
         *
         * @param message a sentence for the operator
         */
        record Rejected(MembershipRejection reason, String message) implements MembershipResult {}

        /** The request failed, see {@link CommandFailure}. */
        record Failed(CommandFailure commandFailure) implements MembershipResult {}

        /** Reason for a rejection. The API reports the name of the constant. */
        enum MembershipRejection {
            /** This node does not lead, and only the leader can do it. */
            NOT_LEADER,
            /**
             * Another node is joining or leaving, or leadership is being transferred; a retry makes sense after that.
             */
            CHANGE_UNDER_WAY,
            /** No node has this id. */
            UNKNOWN_NODE,
            /** A node has this id already. */
            KNOWN_NODE,
            /** Another node has one of these addresses, or there are too many nodes. */
            BROKEN_RULE,
            /** Too few voters are reachable to do without this one. */
            QUORUM_AT_RISK,
            /** No node of this cluster responds at the raft address, or none is reachable that could lead. */
            NOT_REACHED,
            /** The node is being drained, and would transfer leadership away immediately. */
            DRAINED,
            /** The node is a witness, and would transfer leadership away immediately. */
            WITNESS,
            /** Another node than the named one responds at the raft address. */
            OTHER_NODE_THERE,
            /** JRaft rejects it at the moment, for the reason it gives. */
            NOT_NOW
        }
    }
}
