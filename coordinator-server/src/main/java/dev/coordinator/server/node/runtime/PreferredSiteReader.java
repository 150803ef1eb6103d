package dev.coordinator.server.node.runtime;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.membership.LeaderPlacement;
import dev.coordinator.server.membership.LeaderPlacement.PreferredSite;
import dev.coordinator.server.membership.PeerStatusTracker;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reader of the site that is preferred for all pools, for the placement of the leader. Idle unless nodes name sites. */
final class PreferredSiteReader implements StateReader.ReadCallback<Optional<PreferredSite>> {

    private final StateReader state;
    private final PeerStatusTracker peers;
    private final LeaderPlacement placement;
    private final AtomicBoolean isReading = new AtomicBoolean();

    PreferredSiteReader(StateReader state, PeerStatusTracker peers, LeaderPlacement placement) {
        this.state = state;
        this.peers = peers;
        this.placement = placement;
    }

    /** To be called at the node's pace. Followers read it too, so that a new leader knows it from the beginning. */
    void tick() {
        if (peers.hasSites() && isReading.compareAndSet(false, true)) {
            state.readStale(PreferredSiteReader::read, this);
        }
    }

    private static Optional<PreferredSite> read(LeaseStateMachine machine) {
        return machine.policy().sitePreferences().stream()
                .filter(preference -> preference.prefix().isEmpty())
                .findFirst()
                .flatMap(preference -> SiteName.parse(preference.site())
                        .map(site -> new PreferredSite(site, preference.sinceWallMillis())));
    }

    @Override
    public void succeeded(long logIndex, Optional<PreferredSite> site) {
        placement.prefer(site);
        isReading.set(false);
    }

    @Override
    public void failed(CommandFailure failure) {
        isReading.set(false);
    }
}
