package dev.coordinator.client.internal.job;

import dev.coordinator.client.Member;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.job.internal.JobLabels.AnnouncedSchedule;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/** Announcement of the jobs of a member in its labels; see {@link JobLabels}. */
public final class JobAnnouncement {

    private JobAnnouncement() {}

    /** Returns the member with labels for these jobs, in place of any that it had. */
    public static Member addTo(Member member, Collection<JobDefinition> jobs) {
        SortedMap<String, AnnouncedSchedule> schedules = new TreeMap<>();
        jobs.forEach(job -> schedules.put(job.name(), job.announced()));
        return member.labels(JobLabels.with(member.labels(), schedules));
    }
}
