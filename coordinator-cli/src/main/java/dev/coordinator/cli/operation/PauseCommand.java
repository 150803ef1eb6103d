package dev.coordinator.cli.operation;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "pause",
        description = {
            "Pause automatic failover of a pool. The primary stays primary.",
            "If the primary fails, no other instance takes over. The commands switchover and failover still work.",
        },
        footer = {
            "",
            "  coordctl pause orders --for 30m --comment 'network maintenance'",
        })
public final class PauseCommand extends PoolOperation {

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "How long, such as 10m; at most 365d. Default: until 'coordctl resume'.")
    @Nullable
    private Duration length;

    @Override
    public Integer call() {
        PauseRequest.Builder request = PauseRequest.newBuilder()
                .setPool(pool)
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment());
        if (length != null) {
            request.setForMs(length.toMillis());
        }
        return run(
                PoolOperationsServiceGrpc.getPauseMethod(), request.build(), response -> text(response.getOutlook()));
    }

    private String text(Outlook outlook) {
        String until = outlook.hasWithinMs()
                ? " for " + DurationText.exact(outlook.getWithinMs())
                : " until 'coordctl resume " + pool + "'";
        return pool + " is paused" + until + ". "
                + (outlook.getPrimary().isEmpty()
                        ? "It has no primary, and only the last primary can take the lease again."
                        : outlook.getPrimary() + " stays primary. If its lease ends, no other instance takes over.");
    }
}
