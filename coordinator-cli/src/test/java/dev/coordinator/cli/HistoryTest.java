package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CandidateVerdict;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetHistoryResponse;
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
                change("automatic failover is paused by alice@laptop from 10.0.0.9: network"),
                change("").setFrom("app-1")); // From a node of an older release.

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
