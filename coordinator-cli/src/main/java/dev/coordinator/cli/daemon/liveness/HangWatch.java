package dev.coordinator.cli.daemon.liveness;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Watch over one start of the program by all its {@link HangDetector}s. Safe for use by any thread. */
public final class HangWatch implements AutoCloseable {

    private final AtomicReference<@Nullable ProgramFailure> hang = new AtomicReference<>();
    private final List<Registration> registrations;

    /** @param onHang runs when there is a {@link #hang} */
    public HangWatch(List<HangDetector> detectors, Epoch epoch, Runnable onHang) {
        registrations = detectors.stream()
                .map(detector -> detector.watch(epoch, reason -> {
                    hang.compareAndSet(null, new ProgramFailure(reason));
                    onHang.run();
                }))
                .toList();
    }

    /** The first hang that was detected. */
    public Optional<ProgramFailure> hang() {
        return Optional.ofNullable(hang.get());
    }

    /** Stops the detectors. Safe to repeat. */
    @Override
    public void close() {
        registrations.forEach(Registration::close);
    }
}
