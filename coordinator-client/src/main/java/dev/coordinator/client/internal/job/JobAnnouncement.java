package dev.coordinator.client.internal.job;

import dev.coordinator.client.Member;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.job.internal.JobLabels.AnnouncedSchedule;
import dev.coordinator.job.internal.JobSchedule;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/** Announcement of the jobs of a member in its labels; see {@link JobLabels}. */
public final class JobAnnouncement {

    private JobAnnouncement() {}

    /** Returns the member with labels for these jobs, in place of any that it had. */
    public static Member addTo(Member member, Collection<JobDefinition> jobs) {
        SortedMap<String, AnnouncedSchedule> schedules = new TreeMap<>();
        jobs.forEach(job -> schedules.put(job.name(), schedule(job)));
        return member.labels(JobLabels.with(member.labels(), schedules));
    }

    private static AnnouncedSchedule schedule(JobDefinition job) {
        return switch (job.schedule()) {
            case JobSchedule.LocalTimes times -> new AnnouncedSchedule(job.scheduleText(), name(times.zone()));
            case JobSchedule.FixedDelay fixed ->
                new AnnouncedSchedule(fixed.delay().toSeconds() + "s after each run", "");
        };
    }

    /** Hosts have many names for UTC. */
    private static String name(ZoneId zone) {
        return zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
    }
}
