package dev.coordinator.lease;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Labels that version 9 of the rules reads as facts about the work. Only the replay of old logs needs them. */
public final class HostLabels {

    /** The latest epoch in which the host's group has run. Only the host of a group has it. */
    static final String STARTED_EPOCH = "coordinator/started-epoch";

    private static final String PASSED_EPOCH = "coordinator/passed-epoch";
    private static final String FAILURE = "coordinator/failure";
    private static final String PART_DOWN = "coordinator/part-down";
    private static final String STILL_STARTING = "coordinator/still-starting";

    private static final Pattern EPOCH = Pattern.compile("[1-9][0-9]{0,15}");

    /** These words in a part that is down mean a slow start. Logs of version 9 depend on them. */
    private static final String WORDS_OF_A_SLOW_START = "is still starting";

    private HostLabels() {}

    /**
     * Returns what these labels say about the work. Version 9 of the rules depends on that, so it must not change. Later
     * versions read no label.
     */
    public static WorkFacts asWorkFacts(Map<String, String> labels) {
        return new WorkFacts(
                startedEpoch(labels),
                Optional.ofNullable(labels.get(FAILURE)).map(reason -> new WorkFacts.TermFailure(0, reason)),
                List.of());
    }

    /** A group that runs without one of its parts has started, because a side container may never become healthy. */
    private static OptionalLong startedEpoch(Map<String, String> labels) {
        String started = labels.getOrDefault(STARTED_EPOCH, labels.get(PASSED_EPOCH));
        String partDown = labels.getOrDefault(PART_DOWN, "");
        boolean runsWithoutPart =
                !partDown.isEmpty() && !labels.containsKey(STILL_STARTING) && !partDown.contains(WORDS_OF_A_SLOW_START);
        if (started == null || runsWithoutPart) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(EPOCH.matcher(started).matches() ? Long.parseLong(started) : 0);
    }
}
