package dev.coordinator.cli.pool;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ReadOptions;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Candidate;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.ExplainRequest;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.ForetoldChange;
import dev.coordinator.v1.PoolServiceGrpc;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = {
            "Show which instance would take over if the primary failed now, and why.",
            "The cluster simulates the failover on a copy of the pool, with the same rules. It assumes that all other",
            "instances continue to check in and that no operator intervenes.",
            "For a pool without a primary it shows what happens next.",
        },
        footer = {
            "",
            "  coordctl explain orders",
        })
public final class ExplainCommand extends CliCommand {

    @Parameters(paramLabel = "POOL", description = "The pool.")
    private String pool = "";

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Override
    public Integer call() {
        ExplainResponse response = context.read(
                PoolServiceGrpc.getExplainMethod(),
                ExplainRequest.newBuilder()
                        .setPool(pool)
                        .setConsistency(read.consistency())
                        .build());
        context.printResult(response, () -> show(response));
        return 0;
    }

    private void show(ExplainResponse response) {
        response.getTextList().forEach(context::printWrapped);
        if (!isPlain(response.getCourseList())) {
            context.print("");
            context.print(new Columns<ForetoldChange>()
                    .add("IN", each -> DurationText.atMost(each.getInMs()))
                    .add("WHAT", each -> new Cell(each.getChange().getText(), Style.of(each.getChange())))
                    .of(response.getCourseList()));
        }
        if (response.getCandidatesCount() > 0) {
            context.print("");
            context.print(candidates(response));
        }
    }

    /** Whether the changes that lead to the new primary are only the end of the lease and the choice of an instance. */
    private static boolean isPlain(List<ForetoldChange> course) {
        return course.stream()
                .map(each -> each.getChange().getKind())
                .allMatch(kind -> kind == ChangeKind.CHANGE_KIND_VACATED || kind == ChangeKind.CHANGE_KIND_DESIGNATED);
    }

    /** Table of the candidates by rank, with the reason for each rank. */
    public static Table candidates(ExplainResponse response) {
        return new Columns<Candidate>()
                .add("CANDIDATE", Candidate::getInstanceId)
                .add("WHY", Candidate::getText)
                .of(response.getCandidatesList());
    }
}
