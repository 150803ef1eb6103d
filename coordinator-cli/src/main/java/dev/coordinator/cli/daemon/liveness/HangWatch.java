package dev.coordinator.cli.daemon.liveness;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Watch over one start of the program by all its {@link HangDetector}s. Safe for use by any thread. */
public final class HangWatch implements AutoCloseable {

    private final AtomicReference<@Nullable ProgramHang> hang = new AtomicReference<>();
    private final List<Registration> registrations;

    /** @param onHang runs when there is a {@link #hang} */
    public HangWatch(List<HangDetector> detectors, Epoch epoch, Runnable onHang) {
        registrations = detectors.stream()
                .map(detector -> detector.watch(epoch, reason -> {
                    hang.compareAndSet(null, new ProgramHang(reason));
                    onHang.run();
                }))
                .toList();
    }

    /** The first hang that was detected. */
    public Optional<ProgramHang> hang() {
        return Optional.ofNullable(hang.get());
    }

    /** Stops the detectors. Safe to repeat. */
    @Override
    public void close() {
        registrations.forEach(Registration::close);
    }

    /** Failure of a program that hangs. The pool's history shows its text. */
    public static final class ProgramHang extends Exception {

        private static final long serialVersionUID = 1;

        private ProgramHang(String reason) {
            super(reason, null, false, false);
        }

        /** Without the name of this class. */
        @Override
        @SuppressWarnings("OverrideThrowableToString")
        public String toString() {
            return String.valueOf(getMessage());
        }
    }
}
