package dev.coordinator.host.group;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Schedule of the search for risks that are not declared. Such a group keeps running: it was installed by an earlier release, or has
 * changed since. The search is rare, because it touches the file systems of the containers. For one thread at a time.
 */
final class RiskSurvey {

    private static final Duration INTERVAL = Duration.ofHours(1);

    /** While there is a finding, which may be only a late mount, and after a search that has failed. */
    private static final Duration SHORT_INTERVAL = Duration.ofMinutes(1);

    private Duration due = Duration.ZERO;
    private boolean isRunning;
    private boolean isRequested;

    /** The declarations may have changed. */
    void request() {
        isRequested = true;
    }

    /** Returns whether to search now. */
    boolean begin(Duration now) {
        if (isRunning || (!isRequested && now.compareTo(due) < 0)) {
            return false;
        }
        isRunning = true;
        isRequested = false;
        return true;
    }

    /** @param undeclared empty if the search has failed */
    void end(Duration now, Optional<List<String>> undeclared) {
        isRunning = false;
        due = now.plus(undeclared.filter(List::isEmpty).isPresent() ? INTERVAL : SHORT_INTERVAL);
    }
}
