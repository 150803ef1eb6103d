package dev.coordinator.client.internal;

import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;

/**
 * Events of a membership, for a caller that would otherwise poll it. A listener runs on a thread for callbacks, after the change is
 * visible. One call may stand for several changes.
 */
public interface MembershipChanges {

    /** Reports each change of the status, of the epoch that is held, and of the checkpoints. */
    Registration onNews(Runnable listener);

    /** Also reports each renewal of the lease. */
    Registration onAnyChange(Runnable listener);

    /** An application's own implementation has no events. */
    static MembershipChanges of(Membership membership) {
        return membership instanceof MembershipChanges changes
                ? changes
                : new MembershipChanges() {
                    @Override
                    public Registration onNews(Runnable listener) {
                        return () -> {};
                    }

                    @Override
                    public Registration onAnyChange(Runnable listener) {
                        return () -> {};
                    }
                };
    }
}
