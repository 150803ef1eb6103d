package dev.coordinator.cli.operation;

import dev.coordinator.command.UsageException;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "set",
        description = {
            "Set checkpoints of a pool, all of them or none. The others keep their values.",
            "The primary receives them with its next check-in, and may overwrite them.",
        },
        footer = {
            "",
            "  coordctl checkpoint set orders cursor=1200 --comment 'repeat batch 12'",
        })
public final class CheckpointSetCommand extends CheckpointOperation {

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "NAME=VALUE",
            description = "The checkpoints. A pool has at most 32, with 4096 bytes for all names and values.")
    private List<String> assignments = new ArrayList<>();

    @Override
    public Integer call() {
        Map<String, String> values = values();
        String names = String.join(", ", values.keySet());
        return context.withCluster(cluster -> update(
                cluster,
                UpdateCheckpointsRequest.newBuilder().putAllValues(values),
                () -> "This sets checkpoints of " + pool + ", from which its primary continues: " + names + ".",
                "Set in " + pool + ": " + names + "."));
    }

    /** Errors don't repeat an argument, because it may contain a value. */
    private Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        for (String assignment : assignments) {
            int separator = assignment.indexOf('=');
            if (separator < 1) {
                throw new UsageException(
                        "Checkpoint " + (values.size() + 1) + " must be NAME=VALUE, such as cursor=1200.");
            }
            String name = assignment.substring(0, separator);
            String value = assignment.substring(separator + 1);
            if (value.isEmpty()) {
                throw new UsageException("The value of " + name + " is empty. To remove it: coordctl checkpoint clear "
                        + pool + " " + name);
            }
            if (value.indexOf('\uFFFD') >= 0) {
                throw new UsageException(
                        "The value of " + name + " is not valid in the character set of your locale. Use UTF-8.");
            }
            if (values.put(name, value) != null) {
                throw new UsageException("The checkpoint " + name + " is given twice.");
            }
        }
        return values;
    }
}
