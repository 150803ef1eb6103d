package dev.coordinator.system.harness;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import java.util.function.Consumer;

/** Listener that only receives grants. */
public record GrantListener(Consumer<Epoch> onGrant) implements PrimaryListener {

    @Override
    public void onPrimary(Epoch epoch) {
        onGrant.accept(epoch);
    }

    @Override
    public void onStandby(StandbyReason reason) {}
}
