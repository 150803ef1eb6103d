package dev.coordinator.host.startcheck;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;

/** Listener of an instance that has no work. */
public final class IdleListener implements PrimaryListener {

    @Override
    public void onPrimary(Epoch epoch) {}

    @Override
    public void onStandby(StandbyReason reason) {}
}
