package dev.coordinator.cli.operation;

import static dev.coordinator.cli.operation.PoolOperation.primary;

import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.ResumeRequest;
import picocli.CommandLine.Command;

@Command(
        name = "resume",
        description = "Resume automatic failover after 'coordctl pause'.",
        footer = {
            "",
            "  coordctl resume orders",
        })
public final class ResumeCommand extends PoolOperation {

    @Override
    public Integer call() {
        return run(
                PoolOperationsServiceGrpc.getResumeMethod(),
                ResumeRequest.newBuilder()
                        .setPool(pool)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build(),
                response -> "Automatic failover is resumed for " + pool + ". " + primary(response.getOutlook()));
    }
}
