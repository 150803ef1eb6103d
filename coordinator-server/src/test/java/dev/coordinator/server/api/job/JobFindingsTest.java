package dev.coordinator.server.api.job;

import static dev.coordinator.server.api.TestNode.checkIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.Severity;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node reads from the records of jobs, which the primary {@code a} writes. The TTL is two minutes. */
final class JobFindingsTest {

    private final long now = ManualTime.START.getEpochSecond();
    private TestNode node;
    private long epoch;
    private long seq = 1;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
        raiseRules();
        epoch = node.leases().checkIn(checkIn("orders", "a", 11, seq).build()).getEpoch();
        node.leases().checkIn(checkIn("orders", "b", 12, 1).build());
    }

    private void raiseRules() {
        node.log.submit(
                new QuotaKey("test"), new Command.RaiseRules(RulesVersion.V3), Urgency.NOW, new CommandCallback() {
                    @Override
                    public void completed(long logIndex, CommandResult result) {}

                    @Override
                    public void failed(CommandFailure failure) {
                        throw new AssertionError(failure);
                    }
                });
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void healthyJobIsShownWithoutFindings() {
        Pool pool =
                write(Map.of("cursor", "1", "job/backup", record(-10, "ok", "\"missed\":3,\"missedAt\":1,\"new\":[]")));

        assertThat(pool.getFindingsList()).isEmpty();
        assertThat(pool.getJobsList()).singleElement().satisfies(job -> {
            assertThat(job.getName()).isEqualTo("backup");
            assertThat(job.getResult()).isEqualTo(JobResult.JOB_RESULT_OK);
            assertThat(job.getLastRun().getSeconds()).isEqualTo(1_700_000_000);
            assertThat(job.getNextRun().getSeconds()).isEqualTo(now - 10);
            assertThat(job.getMissed()).isEqualTo(3);
        });
    }

    @Test
    void eachKindOfTroubleIsAFinding() {
        Pool pool = write(Map.of(
                "job/hangs", record(-131, "running", "\"epoch\":" + epoch),
                "job/orphan", record(600, "running", "\"epoch\":" + (epoch + 1)),
                "job/earlier", record(600, "ok", "\"interrupted\":1,\"interruptedAt\":" + now),
                "job/late", record(600, "ok", "\"missed\":2,\"missedAt\":" + now),
                "job/broken", record(600, "failed", "\"epoch\":1")));

        assertThat(pool.getFindingsList())
                .extracting(Finding::getCheck)
                .containsExactly("job-overdue", "job-interrupted", "job-failed", "job-missed");
        assertThat(pool.getFindings(0).getText()).contains("job hangs is overdue", "has not ended");
        assertThat(pool.getFindings(0).getRemedy()).endsWith("coordctl checkpoint clear orders job/hangs");
        assertThat(pool.getFindings(1).getText()).contains("job earlier has 1 interrupted run", "job orphan: the run");
        assertThat(pool.getFindings(3).getText()).contains("job late has 2 missed runs");
    }

    @Test
    void failureIsAFindingAlsoDuringTheNextRun() {
        Pool pool = write(Map.of("job/broken", record(600, "running", "\"failures\":2")));

        assertThat(pool.getFindingsList()).extracting(Finding::getCheck).containsExactly("job-failed");
        assertThat(pool.getFindings(0).getText()).contains("job broken has 2 failed runs");
    }

    @Test
    void onlyALastRunThatHasGoneWrongIsAProblem() {
        String missed = "\"missed\":1,\"missedAt\":%d,\"runs\":[[1700000000,%d,\"a\",0,\"ok\",1,0]]";
        long lastWeek = now - 7 * 86_400;

        assertThat(severityOf(record(600, "failed", "\"failures\":1"))).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(severityOf(record(600, "interrupted", "\"epoch\":1"))).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(severityOf(record(600, "ok", missed.formatted(lastWeek, lastWeek - 1))))
                .isEqualTo(Severity.SEVERITY_PROBLEM);

        assertThat(severityOf(record(600, "ok", "\"failed\":1,\"failedAt\":" + now)))
                .isEqualTo(Severity.SEVERITY_WARNING);
        assertThat(severityOf(record(600, "ok", "\"interrupted\":1,\"interruptedAt\":" + now)))
                .isEqualTo(Severity.SEVERITY_WARNING);
        assertThat(severityOf(record(600, "ok", missed.formatted(now, now)))).isEqualTo(Severity.SEVERITY_WARNING);
    }

    private Severity severityOf(String record) {
        List<Finding> findings = write(Map.of("job/backup", record)).getFindingsList();
        assertThat(findings).hasSize(1);
        return findings.get(0).getSeverity();
    }

    @Test
    void jobWithAFixedDelayIsNotOverdueDuringItsRun() {
        Pool pool = write(Map.of("job/long", "{\"next\":1700000000,\"due\":1700000000,\"result\":\"running\"}"));

        assertThat(pool.getFindingsList()).isEmpty();
        assertThat(pool.getJobs(0).hasNextRun()).isFalse();
    }

    @Test
    void recordsThatCannotBeParsedAreOneFindingAndAreNotQuoted() {
        Map<String, String> values = new HashMap<>();
        for (String text : List.of(
                "secret",
                "[".repeat(3_000),
                "null",
                "{}",
                "{\"next\":null}",
                "{\"next\":-1}",
                "{\"next\":1e99999}",
                "{\"next\":1700000000000}",
                "{\"next\":1,\"result\":\"ok\"}",
                "{\"next\":1,\"due\":1,\"result\":\"secret\"}",
                "{\"next\":1,\"result\":[]}")) {
            values.put("job/" + values.size(), text);
        }

        Pool pool = write(values);

        assertThat(pool.getJobsList())
                .hasSize(11)
                .extracting(Job::getResult)
                .containsOnly(JobResult.JOB_RESULT_UNREADABLE);
        assertThat(pool.getFindingsList())
                .singleElement()
                .extracting(Finding::getText)
                .asString()
                .endsWith("and 8 more jobs");
        assertThat(pool.toString()).doesNotContain("secret");
    }

    private String record(long nextInSeconds, String result, String more) {
        return "{\"next\":%d,\"due\":1700000000,\"result\":\"%s\",%s}".formatted(now + nextInSeconds, result, more);
    }

    private Pool write(Map<String, String> values) {
        CheckpointWrite.Builder write =
                CheckpointWrite.newBuilder().setEpoch(epoch).putAllValues(values);
        assertThat(node.leases()
                        .checkIn(checkIn("orders", "a", 11, ++seq)
                                .setCheckpointWrite(write)
                                .build())
                        .getCheckpointWrite()
                        .getOutcome())
                .isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);
        return node.pools()
                .getPool(GetPoolRequest.newBuilder().setPool("orders").build())
                .getPool();
    }
}
