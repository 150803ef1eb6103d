package dev.coordinator.client.internal;

import dev.coordinator.client.Membership;
import java.util.Optional;

/**
 * Further reason for which an instance is unelectable, beside that of {@link Membership#unelectable}. The instance is
 * electable only while it has none.
 */
@FunctionalInterface
public interface ElectionVeto {

    /** Implemented by the memberships of the client library. */
    interface VetoProvider {
        ElectionVeto newVeto();
    }

    /** Returns a new veto, which is independent of all others. That of an application's own implementation has no effect. */
    static ElectionVeto of(Membership membership) {
        return membership instanceof VetoProvider provider ? provider.newVeto() : reason -> {};
    }

    /** Sets the reason; an empty one withdraws the veto. */
    void setVeto(Optional<String> reason);
}
