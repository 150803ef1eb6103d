package dev.coordinator.cli.operation;

import static dev.coordinator.cli.operation.PoolOperation.successor;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cordon",
        description = {
            "Prevent an instance from being primary.",
            "If it is the primary now, it is asked to stop. A running job finishes first.",
        },
        footer = {
            "",
            "  coordctl cordon orders app-1 --for 1h --comment 'disk swap'",
        })
public final class CordonCommand extends PoolOperation {

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "The instance; must be known to the pool.")
    private String instance = "";

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "How long, such as 1h; at most 365d. Default: until 'coordctl uncordon'.")
    @Nullable
    private Duration length;

    @Override
    public Integer call() {
        CordonRequest.Builder request = CordonRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(instance)
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment());
        if (length != null) {
            request.setForMs(length.toMillis());
        }
        Pool before = fetchPool();
        return run(
                PoolOperationsServiceGrpc.getCordonMethod(),
                request.build(),
                response -> text(response.getOutlook(), before));
    }

    private String text(Outlook outlook, Pool before) {
        String until = outlook.hasWithinMs() ? " for " + DurationText.exact(outlook.getWithinMs()) : "";
        return instance + " is cordoned" + until + " and can't be primary."
                + (outlook.getPrimary().equals(instance)
                        ? " It is the primary now, so it is asked to stop. " + successor(before)
                        : "");
    }
}
