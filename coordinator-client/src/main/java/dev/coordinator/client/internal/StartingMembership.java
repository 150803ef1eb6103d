package dev.coordinator.client.internal;

import dev.coordinator.client.Membership;

/** Details of a membership's wait for its role, which the Spring starter needs. */
public interface StartingMembership {

    /** Whether {@link Membership#waitForRole} would wait now. */
    boolean awaitsRole();

    /** Like {@link Membership#waitForRole}, but also returns when the connection to each node has failed. */
    boolean waitForRoleUnlessUnreachable();
}
