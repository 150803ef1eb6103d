package dev.coordinator.host.liveness;

import com.google.common.collect.MoreCollectors;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.host.startcheck.StartNeed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Detector of a program that runs but no longer works. */
@FunctionalInterface
public interface HangDetector {

    /**
     * Watches a program that is starting now, until the registration is closed. Neither call blocks.
     *
     * @param onPass runs once, when the program has passed the check, if there is a {@link #timeToPass}
     * @param onHang receives the reason. Both are called on another thread, and maybe just after the close
     */
    Registration watch(Epoch epoch, Runnable onPass, Consumer<String> onHang);

    /** How long a program may take to pass the check for the first time; empty if there is nothing to pass. */
    default Optional<Duration> timeToPass() {
        return Optional.empty();
    }

    /** Sets who learns, on another thread, why a check that has not passed yet can't run. It receives empty when it runs again. */
    default void onDefect(Consumer<Optional<String>> listener) {}

    /** What it needs in order to work, so that the start check reports a lack of it. */
    default List<StartNeed> needs() {
        return List.of();
    }

    /** At most one of them may have a {@link #timeToPass}. */
    static HangDetector allOf(List<HangDetector> detectors) {
        return new HangDetector() {
            @Override
            public Registration watch(Epoch epoch, Runnable onPass, Consumer<String> onHang) {
                List<Registration> watches = detectors.stream()
                        .map(each -> each.watch(epoch, onPass, onHang))
                        .toList();
                return () -> watches.forEach(Registration::close);
            }

            @Override
            public void onDefect(Consumer<Optional<String>> listener) {
                detectors.forEach(each -> each.onDefect(listener));
            }

            @Override
            public Optional<Duration> timeToPass() {
                return detectors.stream()
                        .flatMap(each -> each.timeToPass().stream())
                        .collect(MoreCollectors.toOptional());
            }
        };
    }
}
