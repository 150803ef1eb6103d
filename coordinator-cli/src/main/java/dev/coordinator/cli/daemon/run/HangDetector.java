package dev.coordinator.cli.daemon.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import java.util.function.Consumer;

/** Detector of a program that runs but no longer works. */
@FunctionalInterface
interface HangDetector {

    /**
     * Watches a program that is starting now, until the registration is closed. Neither call blocks.
     *
     * @param onHang receives the reason, on another thread. A call may still arrive just after the close
     */
    Registration watch(Epoch epoch, Consumer<String> onHang);
}
