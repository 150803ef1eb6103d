package dev.coordinator.host.startcheck;

import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Membership;
import java.util.Optional;

/** The primary of a pool, if that is another instance. */
public final class OtherPrimary {

    private OtherPrimary() {}

    /** By the latest response. An earlier process of this instance doesn't count. */
    public static Optional<KnownPrimary> of(Membership membership) {
        return membership
                .primary()
                .filter(primary ->
                        !primary.instanceId().equals(membership.member().instanceId()));
    }
}
