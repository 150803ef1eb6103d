package dev.coordinator.client.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Member;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobSchedule;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobAnnouncementTest {

    private final Member member = Member.of("nightly", "a");

    @Test
    void equalSchedulesGiveEqualLabels() {
        JobSchedule delay = new JobSchedule.FixedDelay(Duration.ofMinutes(1), Duration.ZERO);
        List<JobDefinition> jobs = List.of(
                job("z", " 0\t3  * * *", "Etc/UTC"), new JobDefinition("a", delay, Duration.ofDays(1), false, ""));

        assertThat(JobAnnouncement.addTo(member, jobs).labels())
                .isEqualTo(Map.of("coordinator/jobs", "a|60s after each run;z|0 3 * * *|UTC"));
    }

    @ParameterizedTest
    @CsvSource({"0, 'job-0|0 3 * * *|Asia/Tokyo;'", "14, job-0;job-1;", "15, *", "16, ''"})
    void labelsOfTheApplicationHavePrecedence(int ownLabels, String start) {
        Member labelled = member;
        for (int i = 0; i < ownLabels; i++) {
            labelled = labelled.label("own-" + i, "x");
        }
        List<JobDefinition> jobs = IntStream.range(0, 40)
                .mapToObj(i -> job("job-" + i, "0 3 * * *", "Asia/Tokyo"))
                .toList();

        Member announced = JobAnnouncement.addTo(labelled, jobs);

        assertThat(announced.labels()).containsAllEntriesOf(labelled.labels());
        assertThat(announced.labels().getOrDefault("coordinator/jobs", "")).startsWith(start);
        assertThat(JobAnnouncement.addTo(announced, jobs)).isEqualTo(announced);
        assertThat(JobAnnouncement.addTo(announced, List.of())).isEqualTo(labelled);
    }

    private static JobDefinition job(String name, String text, String zone) {
        JobSchedule daily = new JobSchedule.LocalTimes(local -> local.plusDays(1), ZoneId.of(zone));
        return new JobDefinition(name, daily, Duration.ofDays(1), false, text);
    }
}
