package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CandidateVerdict;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.EventCause;
import dev.coordinator.v1.EventGroup;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.IncompleteHistory;
import dev.coordinator.v1.ListEventsRequest;
import dev.coordinator.v1.ListEventsResponse;
import dev.coordinator.v1.PoolEvent;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Severity;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HistoryTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void changesAreATimeline() {
        answer(
                change("app-0 is no longer primary, epoch 16: lease expired after 4 missed check-ins")
                        .setSeverity(Severity.SEVERITY_PROBLEM)
                        .addCandidates(Samples.candidate("app-2", CandidateVerdict.CANDIDATE_VERDICT_STALE)),
                Samples.GRANT.toBuilder(),
                change("automatic failover is paused by alice@laptop from 10.0.0.9: network"));

        golden.check(0, cli.run("history", "orders"));
        golden.check(0, cli.run("history", "orders", "-o", "wide"));
    }

    @Test
    void linesAreWrappedAtTheWidthOfTheTerminal() {
        answer(Samples.GRANT.toBuilder().setText("app-1 is primary: by alice@laptop: " + "x".repeat(100)));

        Result result = cli.withTerminal(60, true).run("history", "orders");

        assertThat(result.out().replaceAll("\u001b\\[\\d+m", "").lines()).allMatch(line -> line.length() <= 60);
        golden.check(0, result);
    }

    @Test
    void sinceLeavesOutOlderChanges() {
        long now = ManualTime.START.getEpochSecond();
        answer(
                Samples.GRANT.toBuilder()
                        .setTo("app-old")
                        .setText("app-old is primary")
                        .setTime(Timestamp.newBuilder().setSeconds(now - 7_300)),
                Samples.GRANT.toBuilder()
                        .setTo("app-new")
                        .setText("app-new is primary")
                        .setTime(Timestamp.newBuilder().setSeconds(now - 3_000)));

        assertThat(cli.run("history", "orders", "--since", "2h").out())
                .contains("app-new")
                .doesNotContain("app-old");
        assertThat(cli.run("history", "orders", "--since", "2h", "-o", "json").out())
                .contains("\"to\": \"app-new\"")
                .doesNotContain("\"to\": \"app-old\"");
        golden.check(0, cli.run("history", "orders", "--since", "1m"));
    }

    @Test
    void aWarningIsPrintedWhenOlderChangesMayBeMissing() {
        long now = ManualTime.START.getEpochSecond();
        Change.Builder[] grants = new Change.Builder[64];
        Arrays.setAll(
                grants,
                age -> Samples.GRANT.toBuilder().setTime(Timestamp.newBuilder().setSeconds(now - 640 + age)));
        answer(grants);

        assertThat(cli.run("history", "orders", "--since", "1h").err()).isNotEmpty();
        assertThat(cli.run("history", "orders", "--since", "10m").err()).isEmpty();
    }

    @Test
    void theNumberOfChangesIsLimited() {
        answer();

        golden.check(0, cli.run("history", "orders", "-n", "5"));
        assertThat(node.requests(GetHistoryRequest.class))
                .extracting(GetHistoryRequest::getLimit)
                .containsExactly(5);
        golden.check(2, cli.run("history", "orders", "-n", "0"));
    }

    @Test
    void eventsOfJobsAreLeftOutOnlyOnRequest() {
        answer(Samples.GRANT.toBuilder(), change("job a: the run failed").setKind(ChangeKind.CHANGE_KIND_JOB_FAILED));

        assertThat(cli.run("history", "orders", "-n", "1", "-o", "json").out())
                .contains("JOB_FAILED")
                .doesNotContain("CHANGE_KIND_GRANTED");
        assertThat(cli.run("history", "orders", "-n", "1", "-o", "json", "--no-jobs")
                        .out())
                .contains("CHANGE_KIND_GRANTED")
                .doesNotContain("JOB_FAILED");
        assertThat(cli.run("history", "--no-jobs").status()).isEqualTo(2);
    }

    @Test
    void aPlannedHandoverIsOneLine() {
        answer(
                change("app-0 is asked to stop")
                        .setKind(ChangeKind.CHANGE_KIND_DRAINING)
                        .setPlanned(true),
                change("app-0 is no longer primary").setPlanned(true),
                change("app-1 is chosen")
                        .setKind(ChangeKind.CHANGE_KIND_DESIGNATED)
                        .setPlanned(true),
                change("app-1 is primary")
                        .setKind(ChangeKind.CHANGE_KIND_GRANTED)
                        .setPlanned(true),
                change("app-1 is no longer primary").setPlanned(true));

        assertThat(cli.run("history", "orders").out().lines()).hasSize(2);
        assertThat(cli.run("history", "orders", "-o", "wide").out().lines()).hasSize(5);
        assertThat(cli.run("history", "orders", "-o", "json").out()).contains("asked to stop");
    }

    @Test
    void withoutAPoolItShowsTheEventsOfAllPools() {
        PoolEvent.Builder event = PoolEvent.newBuilder()
                .setPool("orders")
                .setTime(Samples.NOON)
                .setSeverity(Severity.SEVERITY_PROBLEM)
                .setText("app-1 is primary, epoch 17, after app-0: lease expired; no working primary for 40s");
        node.answers(
                EventServiceGrpc.getListEventsMethod(),
                question -> ListEventsResponse.newBuilder()
                        .addGroups(EventGroup.newBuilder()
                                .setText("host app-04 fell silent: 12 failovers; no working primary for up to 40s")
                                .setFirstTime(Samples.NOON)
                                .setSeverity(Severity.SEVERITY_PROBLEM)
                                .setCount(12)
                                .addEvents(event))
                        .setSinceMs((Samples.NOON.getSeconds() - 3_600) * 1_000)
                        .setOmittedEvents(3)
                        .setIncompletePools(2)
                        .addIncomplete(
                                IncompleteHistory.newBuilder().setPool("loop").setCompleteSince(Samples.NOON))
                        .build());

        golden.check(0, cli.run("history", "--since", "2h", "--until", "1h", "--host", "app-04", "--cause", "silent"));
        golden.check(0, cli.run("history", "-o", "wide"));

        assertThat(cli.run("history", "-o", "json").out()).contains("\"count\": 12");
        assertThat(node.requests(ListEventsRequest.class).get(0))
                .isEqualTo(ListEventsRequest.newBuilder()
                        .setSinceMs(ManualTime.START.toEpochMilli() - 7_200_000)
                        .setUntilMs(ManualTime.START.toEpochMilli() - 3_600_000)
                        .setHost("app-04")
                        .setCause(EventCause.EVENT_CAUSE_SILENT)
                        .setConsistency(Consistency.CONSISTENCY_LINEARIZABLE)
                        .build());
    }

    @Test
    void invalidFiltersAreUsageErrors() {
        golden.check(2, cli.run("history", "--cause", "gremlins"));
        golden.check(2, cli.run("history", "--since", "1h", "--until", "2h"));
        golden.check(2, cli.run("history", "-n", "501"));
        golden.check(2, cli.run("history", "orders", "--host", "app-04"));
    }

    private static Change.Builder change(String text) {
        return Change.newBuilder()
                .setPool("orders")
                .setKind(ChangeKind.CHANGE_KIND_VACATED)
                .setTime(Samples.NOON)
                .setText(text);
    }

    private void answer(Change.Builder... changes) {
        GetHistoryResponse.Builder answer = GetHistoryResponse.newBuilder();
        for (Change.Builder change : changes) {
            answer.addChanges(change);
        }
        node.answers(PoolServiceGrpc.getGetHistoryMethod(), question -> answer.build());
    }
}
