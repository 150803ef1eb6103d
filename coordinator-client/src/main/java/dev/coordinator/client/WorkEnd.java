package dev.coordinator.client;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * End of one run of a {@link PrimaryTask}.
 *
 * @param asked whether the task was asked to stop
 * @param failure the type of what it has thrown
 */
record WorkEnd(Epoch epoch, Duration lasted, boolean asked, Optional<String> failure) {

    private static final Duration QUICK = Duration.ofSeconds(1);
    private static final Duration STEADY = Duration.ofMinutes(1);

    /** Whether the lease would move all the time if every run ended like this one. */
    boolean needsRest() {
        return !asked && (failure.isPresent() || lasted.compareTo(QUICK) < 0);
    }

    /** Whether the next rest may be short again. */
    boolean resetsRests() {
        return lasted.compareTo(STEADY) >= 0 || !(asked || needsRest());
    }

    /** Returns one line that is also valid as the reason of an unelectable instance. */
    String describe() {
        String how = failure.isPresent() ? "failed" : asked ? "stopped" : "ended";
        String line = String.format(
                        Locale.ROOT, "the work of epoch %s has %s after %.1f s", epoch, how, lasted.toMillis() / 1000.0)
                + failure.map(text -> ": " + text).orElse("");
        return ReportedState.acceptableReason(line);
    }
}
