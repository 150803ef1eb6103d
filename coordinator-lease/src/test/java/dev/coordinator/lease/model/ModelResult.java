package dev.coordinator.lease.model;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Result of a check by TLC.
 *
 * @param violated the violated property, if any
 * @param complete whether every reachable state was searched; not after a violation or a timeout
 * @param states number of distinct states found
 * @param trace the behaviour that violates the property: the changes of each step
 */
record ModelResult(Optional<String> violated, boolean complete, long states, List<String> trace) {

    private static final Pattern VIOLATED =
            Pattern.compile("^Error: (?:Invariant|Action property) (\\w+) is violated", Pattern.MULTILINE);
    private static final Pattern STATES = Pattern.compile(
            "([\\d,]+) distinct states found(?: \\([\\d,]+ ds/min\\))?, ([\\d,]+) states left on queue");
    private static final Pattern ERROR = Pattern.compile("^Error: |^\\*\\*\\* ", Pattern.MULTILINE);

    /** Rejects output without a result: a model that TLC can't read or evaluate, or a deadlock. */
    static ModelResult of(String output) {
        Matcher violated = VIOLATED.matcher(output);
        Optional<String> property = violated.find() ? Optional.of(violated.group(1)) : Optional.empty();
        Optional<MatchResult> counts = STATES.matcher(output).results().reduce((earlier, later) -> later);
        if (counts.isEmpty() || (property.isEmpty() && ERROR.matcher(output).find())) {
            throw new IllegalStateException("TLC did not finish:\n" + output);
        }
        // TLC also reports completion after a timeout; the number of states left on the queue tells the difference.
        boolean complete = property.isEmpty() && number(counts.get(), 2) == 0;
        return new ModelResult(property, complete, number(counts.get(), 1), trace(output));
    }

    private static long number(MatchResult counts, int group) {
        return Long.parseLong(counts.group(group).replace(",", ""));
    }

    private static List<String> trace(String output) {
        return output.lines()
                .dropWhile(line -> !line.startsWith("State 1:"))
                .takeWhile(line -> !line.matches("\\d+ states generated.*"))
                .filter(line -> !line.isBlank())
                .toList();
    }

    int steps() {
        return (int) trace.stream().filter(line -> line.startsWith("State ")).count() - 1;
    }
}
