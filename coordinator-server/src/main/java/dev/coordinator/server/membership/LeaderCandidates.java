package dev.coordinator.server.membership;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    private final Set<NodeId> drained = new HashSet<>();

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
            drained.add(candidate.id());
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
        return best(SuccessorOrder.ANY_SITE);
    }

    /**
     * Of the candidates that responded and are not being drained, one of the best rank: the most up-to-date, and on a tie
     * the first by name. A node that is catching up comes last whatever its rank, because no check-in is committed while a
     * transfer waits for it.
     */
    Optional<ClusterMember> best(Optional<SiteName> preferred) {
        return readyInOrder(preferred).findFirst();
    }

    private Stream<ClusterMember> readyInOrder(Optional<SiteName> preferred) {
        return ready.values().stream()
                .sorted(Comparator.comparing(this::isCatchingUp)
                        .thenComparing(SuccessorOrder.of(preferred, SuccessorOrder.LONGEST_LOG)))
                .flatMap(info -> candidates.stream().filter(each -> each.id().equals(info.node())));
    }

    private boolean isCatchingUp(NodeInfo candidate) {
        return ready.values().stream().anyMatch(other -> other.lastLogIndex() - candidate.lastLogIndex() > MAX_LAG);
    }

    /** Reasons for a message, as of {@link #describeUnavailable}, and also "n3 is catching up". */
    String describeUnfit() {
        Map<NodeId, String> unfit = new TreeMap<>(unavailable);
        ready.values().stream().filter(this::isCatchingUp).forEach(each -> unfit.put(each.node(), "is catching up"));
        return describe(unfit);
    }

    boolean isWitness(ClusterMember candidate) {
        return Optional.ofNullable(ready.get(candidate.id()))
                .filter(info -> info.placement().witness())
                .isPresent();
    }

    /**
     * All candidates, in the order in which a stopping node offers them leadership: first those that are ready, in
     * the order of {@link #best()}; then those that have not responded; last those that are being drained. Can be called
     * at any time after {@link #query}.
     *
     * <p>A node that is being drained is included, unlike in a transfer from a leader that continues to run: it
     * stands for election only after some seconds without a leader.
     */
    public List<ClusterMember> inPreferredOrder() {
        Stream<ClusterMember> others = candidates.stream()
                .filter(each -> !ready.containsKey(each.id()))
                .sorted(Comparator.comparing(each -> isBeingDrained(each.id())));
        return Stream.concat(readyInOrder(SuccessorOrder.ANY_SITE), others).toList();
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
        return drained.contains(candidate);
    }
}
