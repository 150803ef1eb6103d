package dev.coordinator.client.internal.job;

import static dev.coordinator.v1.HostProblemKind.HOST_PROBLEM_KIND_DAEMON_STAYS;
import static dev.coordinator.v1.HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The jobs and the problems of a host in the report of a membership. */
final class JobChannelTest {

    private final List<JobReport> sent = new ArrayList<>();
    private final JobChannel channel = new JobChannel(sent::add);

    @Test
    void eachKindIsSetAndWithdrawnAlone() {
        channel.setProblems(HOST_PROBLEM_KIND_LINE_REJECTED, List.of("line 1"));
        channel.setProblems(HOST_PROBLEM_KIND_DAEMON_STAYS, List.of("sshd"));
        assertThat(texts()).containsExactly("line 1", "sshd");

        channel.setProblems(HOST_PROBLEM_KIND_LINE_REJECTED, List.of());

        assertThat(texts()).containsExactly("sshd");
    }

    @Test
    void manyProblemsOfOneKindHideNoOtherKind() {
        channel.setProblems(HOST_PROBLEM_KIND_LINE_REJECTED, Collections.nCopies(50, "a line"));
        channel.setProblems(HOST_PROBLEM_KIND_DAEMON_STAYS, List.of("sshd"));

        assertThat(texts()).hasSize(JobReportLimits.MAX_PROBLEMS).contains("sshd");
    }

    @Test
    void aProblemIsDeliveredWhenItsCheckInHasAResponse() {
        channel.setProblems(HOST_PROBLEM_KIND_DAEMON_STAYS, List.of("sshd"));
        channel.sent(1, sent.get(0));
        assertThat(channel.isDelivered()).isFalse();

        channel.responded(CheckInResponse.newBuilder().setSeq(1).build());

        assertThat(channel.isDelivered()).isTrue();
    }

    @Test
    void theListOfJobsIsLeftOutWhileTheClusterHasIt() {
        channel.describeAll(List.of(JobDescription.newBuilder().setName("bill").build()));
        assertThat(sent.getLast().getJobsCount()).isOne();

        checkIn(1, true, sent.getLast().getRevision());
        assertThat(sent.getLast().getJobsCount()).isZero();
        assertThat(channel.hasJobRoom()).isTrue();

        checkIn(2, false, 0);
        assertThat(sent.getLast().getJobsCount()).isZero();

        checkIn(3, true, 0);
        assertThat(sent.getLast().getJobsCount()).isOne();
    }

    private void checkIn(long seq, boolean isComplete, long confirmedRevision) {
        channel.sent(seq, sent.getLast());
        if (isComplete) {
            channel.sentComplete(seq);
        }
        channel.responded(CheckInResponse.newBuilder()
                .setSeq(seq)
                .setJobReportRevision(confirmedRevision)
                .build());
    }

    private List<String> texts() {
        return sent.get(sent.size() - 1).getProblemsList().stream()
                .map(HostProblem::getText)
                .toList();
    }
}
