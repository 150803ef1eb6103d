package dev.coordinator.cli.daemon.startcheck;

import dev.coordinator.cli.daemon.service.FloatingAddress;
import dev.coordinator.cli.daemon.service.ManagedService;
import java.util.Optional;

/** The need for a working link under each floating address of a group. */
public final class LinkNeed implements StartNeed {

    private final ManagedService group;
    private volatile boolean wasDown;

    public LinkNeed(ManagedService group) {
        this.group = group;
    }

    public static Optional<String> faultOf(ManagedService group) {
        for (FloatingAddress address : group.members(FloatingAddress.class)) {
            String link = "the link " + address.device() + " of " + address.subject();
            if (address.isLinkDown()) {
                return Optional.of(link + " is down");
            }
            if (address.isWaiting(group)) {
                return Optional.of(link + " has lost its network configuration");
            }
        }
        return Optional.empty();
    }

    /** Only the second look counts. A link may flap, and if a switch has failed, the standbys have reported that by then. */
    @Override
    public Optional<String> obstacle() {
        Optional<String> fault = faultOf(group);
        boolean lasts = wasDown;
        wasDown = fault.isPresent();
        return fault.filter(any -> lasts);
    }

    @Override
    public String subject() {
        return "the network of " + group.subject();
    }
}
