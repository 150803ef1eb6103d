package dev.coordinator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Checker of what happened to a job that is due at a fixed period. It receives the events in their true order. */
public final class JobLedger {

    public static final long PERIOD_SECONDS = 2;

    private static final Pattern MISSED =
            Pattern.compile("missed (?:the run for|(\\d+) runs from) (\\S+Z)(?: to (\\S+Z))?");
    private static final Pattern GIVEN_UP = Pattern.compile("the run for (\\S+Z) was interrupted, and is not repeated");

    private final boolean repeatsInterrupted;
    private final long periodSeconds;
    private final Map<Long, Integer> starts = new HashMap<>();
    private final Set<Long> done = new HashSet<>();
    private final Set<Long> recorded = new HashSet<>();
    private final Map<Long, Integer> missedFrom = new HashMap<>();
    private final Set<Long> namedAsMissed = new HashSet<>();
    private final Set<Long> givenUp = new HashSet<>();
    private final Set<Long> paused = new HashSet<>();

    /** Creates a ledger for the period of {@link #PERIOD_SECONDS}. */
    public JobLedger(boolean repeatsInterrupted) {
        this(repeatsInterrupted, PERIOD_SECONDS);
    }

    public JobLedger(boolean repeatsInterrupted, long periodSeconds) {
        this.periodSeconds = periodSeconds;
        this.repeatsInterrupted = repeatsInterrupted;
    }

    /** The work has begun. */
    public void started(Instant due) {
        assertThat(recorded).as("finished runs, at the start of %s", due).doesNotContain(due.getEpochSecond());
        assertThat(starts.merge(due.getEpochSecond(), 1, Integer::sum))
                .as("starts of %s", due)
                .isLessThanOrEqualTo(repeatsInterrupted ? 3 : 1);
    }

    /** The work has reached its end. */
    public void done(Instant due) {
        done.add(due.getEpochSecond());
    }

    /** The cluster has confirmed the end. */
    public void recorded(Instant due) {
        recorded.add(due.getEpochSecond());
    }

    /** An operator had paused the job in this time, so its due times need no run and no report. */
    public void paused(Instant from, Instant to) {
        LongStream.rangeClosed(from.getEpochSecond(), to.getEpochSecond()).forEach(paused::add);
    }

    /** An instance has logged this line. */
    public void logged(String line) {
        Matcher missed = MISSED.matcher(line);
        if (missed.find()) {
            int count = missed.group(1) == null ? 1 : Integer.parseInt(missed.group(1));
            long first = Instant.parse(missed.group(2)).getEpochSecond();
            missedFrom.merge(first, count, Math::max);
            // The range may have more due times than the count, if a requested run has used one of them.
            long last = missed.group(3) == null
                    ? first
                    : Instant.parse(missed.group(3)).getEpochSecond();
            LongStream.rangeClosed(first, last).forEach(namedAsMissed::add);
        }
        Matcher interrupted = GIVEN_UP.matcher(line);
        if (interrupted.find()) {
            givenUp.add(Instant.parse(interrupted.group(1)).getEpochSecond());
        }
    }

    /**
     * Asserts that each due time from the first to the last start is done or reported. A process can die between a commit
     * and its log line; the counts of the record must cover those times.
     *
     * @param missed by the final record
     * @param interrupted by the final record
     * @return a summary
     */
    public String requireDoneOrReported(long missed, long interrupted) {
        Set<Long> named = new HashSet<>(givenUp);
        named.addAll(namedAsMissed);
        long first = starts.keySet().stream().min(Long::compare).orElseThrow();
        long last = done.stream().max(Long::compare).orElseThrow();
        List<Long> all = LongStream.iterate(first, due -> due <= last, due -> due + periodSeconds)
                .boxed()
                .toList();
        List<Instant> unnamed = all.stream()
                .filter(due -> !done.contains(due) && !named.contains(due) && !paused.contains(due))
                .map(Instant::ofEpochSecond)
                .toList();
        long loggedMissed =
                missedFrom.values().stream().mapToLong(count -> count).sum();
        assertThat(unnamed).as("due times that are neither done nor logged").hasSizeLessThanOrEqualTo((int)
                (Math.max(0, missed - loggedMissed) + interrupted - givenUp.size()));
        return "%d due times: %d done, %d started again after an interruption, %d named in a log instead, %d only counted"
                .formatted(
                        all.size(),
                        all.stream().filter(done::contains).count(),
                        starts.values().stream().filter(count -> count > 1).count(),
                        all.stream()
                                .filter(due -> !done.contains(due) && named.contains(due))
                                .count(),
                        unnamed.size());
    }

    public int doneCount() {
        return done.size();
    }
}
