package dev.coordinator.server.link;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import java.time.Duration;
import java.util.Optional;

/**
 * State of the link from one node to another, as the first one measures it.
 *
 * @param reachable false once requests have failed for some seconds, or if none has ever succeeded
 * @param roundTrip the shortest of the latest ones; also known while the node is unreachable, if it has ever responded
 * @param silent time since the last response, or since the first request if there was none
 * @param steady for how long the node has been reachable; zero if it is not
 * @param placement of the other node, as it has last reported it
 * @param ability of the other node, by its last response
 */
public record LinkState(
        NodeId to,
        boolean reachable,
        Optional<Duration> roundTrip,
        Duration silent,
        Duration steady,
        Optional<NodePlacement> placement,
        VotingAbility ability) {

    /** Whether a node that responds can also vote and store entries, the best case first. */
    public enum VotingAbility {
        ABLE,
        /** It depends on what holds the node up: with a disk that hangs, it can't. */
        STALLED,
        /** It runs on another data directory than the voter of its name. */
        DATA_LOST
    }

    /** The same state as another node sees it, which has received it some time ago. */
    LinkState after(Duration age) {
        return new LinkState(to, reachable, roundTrip, silent.plus(age), steady, placement, ability);
    }
}
