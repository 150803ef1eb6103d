package dev.coordinator.host.run;

import dev.coordinator.host.guard.SignalScope;
import java.time.Duration;
import java.util.Optional;

/**
 * What started {@code coordctl run}, and what its signals mean.
 *
 * @param stopsOnHangup whether HUP ends the incarnation, as on a terminal; otherwise it is passed to the program
 * @param unit present if it runs in a unit of {@code deploy/systemd}
 * @param jobPatience how long a running job may continue after a signal to exit
 */
record RunSurroundings(
        boolean stopsOnHangup, SignalScope signalScope, Optional<UnitRestarts> unit, Duration jobPatience) {}
