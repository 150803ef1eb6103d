package dev.coordinator.client.internal.job;

import dev.coordinator.client.Member;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Labels with which an instance reports its jobs, also as a standby. Nodes compare them between the instances of a pool,
 * and conclude from them that the instance follows pauses. {@code docs/reference/job-records.md} defines the format.
 */
public final class JobAnnouncement {

    /** Label for a digest of the file that defines the jobs. Different values within a pool are a finding. */
    public static final String FILE_LABEL = "coordinator/job-file";

    /** Label for the time zone of the host, beside {@link #FILE_LABEL} in a pool without jobs. Compared likewise. */
    public static final String ZONE_LABEL = "coordinator/job-zone";

    private static final String JOBS_LABEL = "coordinator/jobs";
    private static final String UNLISTED = "*";
    private static final int MAX_LABELS = 16;
    private static final int MAX_LABEL_CHARACTERS = 256;

    private JobAnnouncement() {}

    /**
     * Returns the member with labels for these jobs, in place of any that it had. The member's other labels have
     * precedence: if room is short, the schedules are left out, then the names, then the whole announcement.
     */
    public static Member addTo(Member member, Collection<JobDefinition> jobs) {
        Map<String, String> labels = new TreeMap<>(member.labels());
        labels.keySet().removeIf(key -> key.equals(JOBS_LABEL) || key.startsWith(JOBS_LABEL + "."));
        int room = (MAX_LABELS - labels.size()) * MAX_LABEL_CHARACTERS;
        String text = Stream.of(list(jobs, JobAnnouncement::entry), list(jobs, JobDefinition::name), UNLISTED)
                .filter(candidate -> candidate.length() <= room)
                .findFirst()
                .orElse("");
        for (int part = 0; part * MAX_LABEL_CHARACTERS < text.length(); part++) {
            int from = part * MAX_LABEL_CHARACTERS;
            labels.put(
                    part == 0 ? JOBS_LABEL : JOBS_LABEL + "." + (part + 1),
                    text.substring(from, Math.min(text.length(), from + MAX_LABEL_CHARACTERS)));
        }
        return member.labels(labels);
    }

    private static String list(Collection<JobDefinition> jobs, Function<JobDefinition, String> entry) {
        return jobs.stream()
                .sorted(Comparator.comparing(JobDefinition::name))
                .map(entry)
                .collect(Collectors.joining(";"));
    }

    private static String entry(JobDefinition job) {
        if (job.schedule() instanceof JobSchedule.LocalTimes times) {
            String schedule =
                    job.scheduleText().replaceAll("([^!-~]|[;|])+", " ").strip();
            return job.name() + "|" + schedule + "|" + name(times.zone());
        }
        JobSchedule.FixedDelay fixed = (JobSchedule.FixedDelay) job.schedule();
        return job.name() + "|" + fixed.delay().toSeconds() + "s after each run";
    }

    /** Hosts have many names for UTC. */
    private static String name(ZoneId zone) {
        return zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
    }
}
