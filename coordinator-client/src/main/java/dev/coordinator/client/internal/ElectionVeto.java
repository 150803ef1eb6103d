package dev.coordinator.client.internal;

import dev.coordinator.client.Membership;
import java.util.Optional;

/**
 * Second reason for which an instance is unelectable, beside that of {@link Membership#unelectable}. The instance is
 * electable only while it has neither. The memberships of the client library implement it.
 */
@FunctionalInterface
public interface ElectionVeto {

    /** Returns the veto of a membership. That of an application's own implementation has no effect. */
    static ElectionVeto of(Membership membership) {
        return membership instanceof ElectionVeto veto ? veto : reason -> {};
    }

    /** Sets the reason; an empty one withdraws the veto. */
    void setVeto(Optional<String> reason);
}
