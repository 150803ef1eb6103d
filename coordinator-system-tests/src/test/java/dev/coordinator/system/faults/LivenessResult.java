package dev.coordinator.system.faults;

import java.time.Duration;
import java.util.List;

/**
 * Result of a case of the liveness mode, and its line in a report.
 *
 * @param silence the longest time for which a healthy node answered no check-in
 * @param verdict {@link #PASSED}, {@link #NO_EFFECT}, or what went wrong
 */
record LivenessResult(LivenessCase tested, Duration silence, String verdict) {

    static final String PASSED = "passed";

    /** The healthy nodes have served, but the disk of a victim held up no call. So the case has neither passed nor failed. */
    static final String NO_EFFECT = "no effect";

    /** Beginning of the verdict if the guarantee was broken. With any other failure, the case could not be completed. */
    static final String NO_SERVICE = "NO SERVICE";

    static LivenessResult parse(String line) {
        List<String> columns = List.of(line.split(" \\| ", 3));
        return new LivenessResult(
                LivenessCase.parse(columns.get(0)),
                Duration.ofMillis(Long.parseLong(columns.get(1).replace(" ms", ""))),
                columns.get(2));
    }

    boolean hasPassed() {
        return verdict.equals(PASSED);
    }

    boolean hasFailed() {
        return !hasPassed() && !verdict.equals(NO_EFFECT);
    }

    @Override
    public String toString() {
        return tested + " | " + silence.toMillis() + " ms | " + verdict;
    }
}
