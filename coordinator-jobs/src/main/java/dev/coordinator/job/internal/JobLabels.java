package dev.coordinator.job.internal;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Labels with which an instance announces its jobs, also as a standby. Nodes compare them between the instances of a pool,
 * and conclude from them that the instance follows requests.
 */
public final class JobLabels {

    public static final String JOBS = "coordinator/jobs";

    /** Label for a digest of the file that defines the jobs. Different values within a pool are a finding. */
    public static final String FILE = "coordinator/job-file";

    /** Label for the time zone of the host, beside {@link #FILE} in a pool without jobs. Compared likewise. */
    public static final String ZONE = "coordinator/job-zone";

    /** Label beside {@link #FILE} of a host on which the comments of Ansible, Puppet and Chef name jobs. */
    public static final String TOOL_NAMES = "coordinator/job-tool-names";

    /** Announcement of an instance that has jobs, but no room for their names. */
    public static final String UNLISTED = "*";

    private static final int MAX_LABELS = 16;
    private static final int MAX_LABEL_CHARACTERS = 256;

    private JobLabels() {}

    /** Schedule of a job. Each part is empty if it isn't known. */
    public record AnnouncedSchedule(String text, String zone) {}

    /**
     * Returns the labels with an announcement of these jobs, in place of any that they had. The other labels have
     * precedence: if room is short, the schedules are left out, then the names, then the whole announcement.
     */
    public static Map<String, String> with(Map<String, String> others, SortedMap<String, AnnouncedSchedule> jobs) {
        Map<String, String> labels = new TreeMap<>(others);
        labels.keySet().removeIf(key -> key.equals(JOBS) || key.startsWith(JOBS + "."));
        int room = (MAX_LABELS - labels.size()) * MAX_LABEL_CHARACTERS;
        String complete = jobs.entrySet().stream()
                .map(job -> entry(job.getKey(), job.getValue()))
                .collect(Collectors.joining(";"));
        String text = Stream.of(complete, String.join(";", jobs.keySet()), UNLISTED)
                .filter(candidate -> candidate.length() <= room)
                .findFirst()
                .orElse("");
        for (int part = 0; part * MAX_LABEL_CHARACTERS < text.length(); part++) {
            int from = part * MAX_LABEL_CHARACTERS;
            labels.put(
                    part == 0 ? JOBS : JOBS + "." + (part + 1),
                    text.substring(from, Math.min(text.length(), from + MAX_LABEL_CHARACTERS)));
        }
        return labels;
    }

    private static String entry(String job, AnnouncedSchedule schedule) {
        String text = schedule.text().replaceAll("([^!-~]|[;|])+", " ").strip();
        return job + "|" + text + (schedule.zone().isEmpty() ? "" : "|" + schedule.zone());
    }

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
