package dev.coordinator.lease;

import java.util.ArrayList;
import java.util.List;

/**
 * Policy with which a new cluster begins. Its first leader appends it with the {@linkplain
 * LeaseStateMachine#initialCommand initial command}.
 *
 * @param mayHavePredecessor see {@link PolicyChange.AssumePredecessor}
 * @param countsFromClock see {@link PolicyChange.CountFromClock}
 */
public record InitialPolicy(long ttlCapMillis, boolean mayHavePredecessor, boolean countsFromClock) {

    /** The cap is confirmed at once, because no node can grant a lease before it has applied this entry. */
    public List<Command> commands() {
        List<PolicyChange> changes = new ArrayList<>();
        changes.add(new PolicyChange.CapTtl(ttlCapMillis));
        changes.add(new PolicyChange.ConfirmTtlCap(ttlCapMillis));
        if (mayHavePredecessor) {
            changes.add(new PolicyChange.AssumePredecessor());
        } else if (countsFromClock) {
            changes.add(new PolicyChange.CountFromClock());
        }
        return changes.stream()
                .<Command>map(change -> new Command.ChangePolicy(change, Requester.NONE))
                .toList();
    }
}
