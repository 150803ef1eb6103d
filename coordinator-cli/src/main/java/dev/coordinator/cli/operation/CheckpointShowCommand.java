package dev.coordinator.cli.operation;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Table;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.Checkpoints;
import dev.coordinator.v1.GetCheckpointsRequest;
import dev.coordinator.v1.GetCheckpointsResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "show",
        description = {"Show the checkpoints of a pool.", "With a name, print only that value, in full."},
        footer = {
            "",
            "  coordctl checkpoint show orders",
            "  coordctl checkpoint show orders cursor",
        })
public final class CheckpointShowCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "POOL", description = "The pool.")
    private String pool = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "Only this checkpoint.")
    private @Nullable String name;

    @Override
    public Integer call() {
        GetCheckpointsResponse response = context.read(
                CheckpointServiceGrpc.getGetCheckpointsMethod(),
                GetCheckpointsRequest.newBuilder().setPool(pool).build());
        if (response.getCheckpoints().getMayBeOld()) {
            context.printNotice(
                    "coordctl: The cluster was restored after the last write. Later writes may be missing.");
        }
        if (name != null) {
            return showOne(response, name);
        }
        context.printResult(response, () -> showAll(response));
        return ExitStatus.OK.code();
    }

    private int showOne(GetCheckpointsResponse response, String wanted) {
        String value = response.getCheckpoints().getValuesOrDefault(wanted, "");
        if (value.isEmpty()) {
            context.printError(
                    pool + " has no checkpoint " + wanted + ". To list them: coordctl checkpoint show " + pool);
            return ExitStatus.FAILED.code();
        }
        Checkpoints.Builder one =
                response.getCheckpoints().toBuilder().clearValues().putValues(wanted, value);
        // A script gets the exact value. A terminal gets no control characters.
        boolean isTerminal = context.layout().isTerminal();
        context.printResult(
                response.toBuilder().setCheckpoints(one), List.of(isTerminal ? SanitizedText.of(value) : value));
        return ExitStatus.OK.code();
    }

    private void showAll(GetCheckpointsResponse response) {
        Map<String, String> values = new TreeMap<>(response.getCheckpoints().getValuesMap());
        if (values.isEmpty()) {
            context.printNotice(pool + " has no checkpoints.");
            return;
        }
        context.print(new Table.Columns<Map.Entry<String, String>>()
                .add("NAME", Map.Entry::getKey)
                .add("BYTES", each -> each.getValue().getBytes(StandardCharsets.UTF_8).length)
                .add("VALUE", Map.Entry::getValue)
                .of(values.entrySet()));
        long epoch = response.getWrittenByEpoch();
        context.printNotice("Last written " + Formats.timestamp(response.getWrittenAt(), context.zone()) + " by "
                + (epoch == 0 ? "an operator." : "the primary of epoch " + epoch + "."));
    }
}
