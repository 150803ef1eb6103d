package dev.coordinator.server.membership;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.membership.LeaderPlacement.LeaderRank;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Candidates for the next leader, ranked. Queries each candidate directly, because only the node itself knows that it
 * is being drained: such a node would transfer leadership away immediately, perhaps back to the node it came from.
 *
 * <p>Runs on the executor's one thread.
 */
public final class LeaderCandidates {

    /** Entries that a successor may lack: more than are in flight to a distant node. */
    static final long MAX_LAG = 100;

    private final List<ClusterMember> candidates;
    private final Consumer<LeaderCandidates> callback;
    private final Map<NodeId, NodeInfo> ready = new TreeMap<>();
    private final Map<NodeId, String> unavailable = new TreeMap<>();

    /**
     * @param candidates reachable voters
     * @param callback called once, when each candidate has responded or is known not to
     */
    public LeaderCandidates(List<ClusterMember> candidates, Consumer<LeaderCandidates> callback) {
        this.candidates = candidates;
        this.callback = callback;
    }

    public void query(VoterConfiguration voterConfiguration, Executor executor) {
        if (candidates.isEmpty()) {
            callback.accept(this);
        }
        candidates.forEach(each -> voterConfiguration.requestNodeInfo(
                each.raft(), found -> executor.execute(() -> nodeInfoReceived(each, found))));
    }

    private void nodeInfoReceived(ClusterMember candidate, Optional<NodeInfo> found) {
        Optional<NodeInfo> same = found.filter(
                info -> info.node().equals(candidate.id()) && info.storageId().equals(candidate.storageId()));
        if (same.isEmpty()) {
            unavailable.put(candidate.id(), found.isEmpty() ? "does not respond" : "was replaced by another node");
        } else if (same.get().draining()) {
            unavailable.put(candidate.id(), "is being drained");
        } else if (same.get().isStalled()) {
            unavailable.put(candidate.id(), "is stalled");
        } else {
            ready.put(candidate.id(), same.get());
        }
        if (ready.size() + unavailable.size() == candidates.size()) {
            callback.accept(this);
        }
    }

    /** As {@link #best(Optional)}, whatever their sites are. */
    Optional<ClusterMember> best() {
        return best(Optional.empty());
    }

    /**
     * Of the candidates that responded and are not being drained, one of the best rank: the most up-to-date, and on a tie
     * the first by name. A node that is catching up comes last whatever its rank, because no check-in is committed while a
     * transfer waits for it.
     */
    Optional<ClusterMember> best(Optional<SiteName> preferred) {
        return candidates.stream()
                .filter(each -> ready.containsKey(each.id()))
                .min(Comparator.comparing(this::isCatchingUp)
                        .thenComparing(each -> rank(each, preferred))
                        .thenComparing(this::lastLogIndex, Comparator.reverseOrder()));
    }

    private boolean isCatchingUp(ClusterMember candidate) {
        return ready.containsKey(candidate.id())
                && ready.values().stream().anyMatch(other -> other.lastLogIndex() - lastLogIndex(candidate) > MAX_LAG);
    }

    /** Reasons for a message, as of {@link #describeUnavailable}, and also "n3 is catching up". */
    String describeUnfit() {
        Map<NodeId, String> unfit = new TreeMap<>(unavailable);
        candidates.stream().filter(this::isCatchingUp).forEach(each -> unfit.put(each.id(), "is catching up"));
        return describe(unfit);
    }

    boolean isWitness(ClusterMember candidate) {
        return rank(candidate, Optional.empty()) == LeaderRank.WITNESS;
    }

    private LeaderRank rank(ClusterMember candidate, Optional<SiteName> preferred) {
        return Optional.ofNullable(ready.get(candidate.id()))
                .map(info -> LeaderRank.of(info.placement(), preferred))
                .orElse(LeaderRank.ORDINARY);
    }

    private long lastLogIndex(ClusterMember candidate) {
        return Optional.ofNullable(ready.get(candidate.id()))
                .map(NodeInfo::lastLogIndex)
                .orElse(0L);
    }

    /**
     * All candidates, in the order in which a stopping node offers them leadership: first those that are ready, in
     * the order of {@link #best()}; then those that have not responded; last those that are being drained. Can be called
     * at any time after {@link #query}.
     *
     * <p>A node that is being drained is included, unlike in a transfer from a leader that continues to run: it
     * stands for election only after some seconds without a leader, or never if it has release 1.1.0 or earlier.
     */
    public List<ClusterMember> inPreferredOrder() {
        return candidates.stream()
                .sorted(Comparator.comparing((ClusterMember each) -> isBeingDrained(each.id()))
                        .thenComparing(each -> !ready.containsKey(each.id()))
                        .thenComparing(this::isCatchingUp)
                        .thenComparing(this::isWitness)
                        .thenComparing(this::lastLogIndex, Comparator.reverseOrder()))
                .toList();
    }

    /** Number of candidates that responded and are not being drained. */
    int countAvailable() {
        return ready.size();
    }

    /** Reasons for a message: "n2 is being drained, n3 does not respond"; empty if all are ready. */
    String describeUnavailable() {
        return describe(unavailable);
    }

    private static String describe(Map<NodeId, String> reasons) {
        return reasons.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }

    boolean isBeingDrained(NodeId candidate) {
        return "is being drained".equals(unavailable.get(candidate));
    }
}
