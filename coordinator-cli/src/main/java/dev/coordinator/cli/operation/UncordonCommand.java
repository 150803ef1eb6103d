package dev.coordinator.cli.operation;

import static dev.coordinator.cli.operation.PoolOperation.primary;

import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.UncordonRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "uncordon",
        description = "Allow a cordoned instance to be primary again.",
        footer = {
            "",
            "  coordctl uncordon orders app-1",
        })
public final class UncordonCommand extends PoolOperation {

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "The instance.")
    private String instance = "";

    @Override
    public Integer call() {
        return run(
                PoolOperationsServiceGrpc.getUncordonMethod(),
                UncordonRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build(),
                response -> instance + " is no longer cordoned. " + primary(response.getOutlook()));
    }
}
