package dev.coordinator.server.membership;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.link.ElectionTimeout;
import java.time.Duration;
import java.util.Set;

/** A node whose timeout follows its links, and whose place and health the test sets. */
public final class FakeLinkOwner implements PeerStatusTracker.LinkOwner {

    public NodePlacement placement = NodePlacement.NONE;
    public ElectionTimeout timeout = ElectionTimeout.followingLinks(ElectionTimeout.DEFAULT);
    boolean isPrompt = true;
    Set<NodeId> witnesses = Set.of();

    @Override
    public NodePlacement placement() {
        return placement;
    }

    @Override
    public ElectionTimeout electionTimeout() {
        return timeout;
    }

    @Override
    public boolean isPrompt() {
        return isPrompt;
    }

    @Override
    public void linksMeasured(Duration roundTrip, Set<NodeId> others) {
        timeout.follow(roundTrip, 0);
        witnesses = others;
    }
}
