package dev.coordinator.client.internal.job;

import dev.coordinator.client.Membership;

/** Implemented by the memberships of the client library. A standby learns of a new primary only when it checks in. */
public interface PrimaryLookup {

    /** Checks in soon, which updates {@link Membership#primary}. Doesn't block. */
    void lookUpPrimary();
}
