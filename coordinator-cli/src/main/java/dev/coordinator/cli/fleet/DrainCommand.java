package dev.coordinator.cli.fleet;

import dev.coordinator.command.UsageException;
import dev.coordinator.v1.MovePrimariesRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "drain",
        description = {
            "Take a host out of all pools, or put it back. For a node, see 'coordctl cluster drain'.",
            "In each pool, a primary with the label hands over, and then the instances with the label are cordoned.",
            "A primary with a running scheduled job hands over when that run has ended. The next run waits for it.",
            "A pool is left as it is if it has no other candidate, if it is paused and its primary would move, or if",
            "its primary or its job doesn't stop. The exit status is then 1. It is safe to run the command again.",
        },
        footer = {
            "",
            "  coordctl drain --label host=web-3 --dry-run",
            "  coordctl drain --label host=web-3 --comment 'kernel update'",
            "  coordctl drain --label host=web-3 --undo",
        })
public final class DrainCommand extends FleetCommand {

    @Option(
            names = "--undo",
            order = 2,
            description = "End the cordons of this drain, and no others. Moves no primary.")
    private boolean undo;

    @Option(
            names = "--label",
            order = 1,
            required = true,
            paramLabel = "KEY=VALUE",
            description = "Label of the instances, such as host=web-3 or zone=b.")
    private String given = "";

    @Override
    MovePrimariesRequest.Builder goal() {
        int equals = given.indexOf('=');
        if (equals < 1 || equals == given.length() - 1) {
            throw new UsageException("--label must be KEY=VALUE, such as host=web-3, not '" + given + "'.");
        }
        return undo
                ? MovePrimariesRequest.newBuilder().setUndoDrain(given)
                : MovePrimariesRequest.newBuilder().setDrain(given);
    }
}
