package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CandidateVerdict;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.ForetoldChange;
import dev.coordinator.v1.PoolServiceGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExplainTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void theForecastComesFirstThenTheRanking() {
        answer(ExplainResponse.newBuilder()
                .addText("If app-1 failed now, app-2 would be primary within 1m 34s.")
                .addCandidates(Samples.candidate("app-2", CandidateVerdict.CANDIDATE_VERDICT_CHOSEN).toBuilder()
                        .setText("would be primary"))
                .addCandidates(Samples.candidate("app-3", CandidateVerdict.CANDIDATE_VERDICT_LOWER_PRIORITY).toBuilder()
                        .setText("has a lower priority")));

        golden.check(0, cli.run("explain", "orders"));
    }

    @Test
    void predictedChangesAreListedInOrder() {
        answer(ExplainResponse.newBuilder()
                .addText("If app-1 failed now, app-2 would be primary within 10m 33s.")
                .addCourse(predicted(120_000, ChangeKind.CHANGE_KIND_VACATED, "app-1 is no longer primary"))
                .addCourse(predicted(600_000, ChangeKind.CHANGE_KIND_RESUMED, "automatic failover is resumed"))
                .addCourse(predicted(600_000, ChangeKind.CHANGE_KIND_DESIGNATED, "app-2 is chosen as primary")));

        golden.check(0, cli.run("explain", "orders"));
    }

    @Test
    void anOrdinaryFailoverListsNoPredictedChanges() {
        answer(ExplainResponse.newBuilder()
                .addText("If app-1 failed now, app-2 would be primary within 2m 1s.")
                .addCourse(predicted(120_000, ChangeKind.CHANGE_KIND_VACATED, "app-1 is no longer primary"))
                .addCourse(predicted(120_000, ChangeKind.CHANGE_KIND_DESIGNATED, "app-2 is chosen as primary")));

        golden.check(0, cli.run("explain", "orders"));
    }

    private static ForetoldChange predicted(long inMillis, ChangeKind kind, String text) {
        return ForetoldChange.newBuilder()
                .setInMs(inMillis)
                .setChange(Change.newBuilder().setKind(kind).setText(text))
                .build();
    }

    @Test
    void jsonHasAllFields() {
        answer(ExplainResponse.newBuilder()
                .setPool(Samples.HELD)
                .setNext("app-2")
                .setWorstCaseMs(1_500));

        assertThat(cli.run("explain", "orders", "-o", "json").out())
                .contains("\"next\": \"app-2\"")
                .contains("\"worstCaseMs\": \"1500\"");
    }

    private void answer(ExplainResponse.Builder answer) {
        node.answers(PoolServiceGrpc.getExplainMethod(), question -> answer.build());
    }
}
