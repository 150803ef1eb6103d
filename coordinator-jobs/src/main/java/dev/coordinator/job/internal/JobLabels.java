package dev.coordinator.job.internal;

import java.util.Map;
import java.util.TreeMap;

/**
 * Labels with which the clients and hosts of 2.0.0 announce their jobs. Nodes compare them between the instances of a pool, and
 * conclude from them that the instance follows requests.
 */
public final class JobLabels {

    public static final String JOBS = "coordinator/jobs";

    /** Label of a host of a crontab, in the pool above those of its jobs. */
    public static final String FILE = "coordinator/job-file";

    /** Announcement of an instance that has jobs, but no room for their names. */
    public static final String UNLISTED = "*";

    private JobLabels() {}

    /** Schedule of a job. Each part is empty if it isn't known. */
    public record AnnouncedSchedule(String text, String zone) {}

    /** Returns the whole announcement, which may span several labels; empty if there is none. */
    public static String announcement(Map<String, String> labels) {
        StringBuilder joined = new StringBuilder(labels.getOrDefault(JOBS, ""));
        for (int part = 2; labels.containsKey(JOBS + "." + part); part++) {
            joined.append(labels.get(JOBS + "." + part));
        }
        return joined.toString();
    }

    /** Returns the jobs of an announcement, by name. Skips an entry without a valid name. */
    public static Map<String, AnnouncedSchedule> parse(String announcement) {
        Map<String, AnnouncedSchedule> jobs = new TreeMap<>();
        for (String entry : announcement.split(";", -1)) {
            String[] fields = (entry + "||").split("\\|", -1);
            if (JobNames.isValid(fields[0])) {
                jobs.put(fields[0], new AnnouncedSchedule(fields[1], fields[2]));
            }
        }
        return jobs;
    }
}
