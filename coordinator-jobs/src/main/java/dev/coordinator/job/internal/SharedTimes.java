package dev.coordinator.job.internal;

import dev.coordinator.job.internal.JobRecord.RunResult;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Entry of a job in the checkpoint that the Spring starter of 2.0.0 has shared among its methods from the 13th on. Such a
 * job continues from there when it gets a record.
 *
 * @param others the text of the checkpoint without this entry
 */
record SharedTimes(JobRecord record, String others) {

    /** The hash of the name, whether the time is the Next one or that of a Running or Ended run, and the time. */
    private static final Pattern ENTRY = Pattern.compile("([0-9a-z]{6})([NRE])([0-9a-z]{7})");

    private static final int RADIX = 36;

    static Optional<SharedTimes> find(JobDefinition job, String text) {
        return ENTRY.matcher(text)
                .results()
                .filter(entry ->
                        Long.parseLong(entry.group(1), RADIX) == (job.name().hashCode() & Integer.MAX_VALUE))
                .findFirst()
                .map(entry -> new SharedTimes(
                        recordOf(job, entry), text.substring(0, entry.start()) + text.substring(entry.end())));
    }

    private static JobRecord recordOf(JobDefinition job, MatchResult entry) {
        long time = Long.parseLong(entry.group(3), RADIX);
        if (entry.group(2).equals("N")) {
            return JobRecord.waitingFor(time);
        }
        RunResult result = entry.group(2).equals("R") ? RunResult.RUNNING : RunResult.OK;
        return JobRecord.waitingFor(job.schedule().after(time)).withRun(time, result, 0);
    }
}
