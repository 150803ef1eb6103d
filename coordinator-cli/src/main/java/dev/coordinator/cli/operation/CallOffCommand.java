package dev.coordinator.cli.operation;

import static dev.coordinator.cli.operation.PoolOperation.primary;

import dev.coordinator.v1.CallOffHandoverRequest;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolState;
import picocli.CommandLine.Command;

@Command(
        name = "call-off",
        description = "Cancel a running switchover or failover. The primary stays primary.",
        footer = {
            "",
            "  coordctl call-off orders --comment 'wrong pool'",
        })
public final class CallOffCommand extends PoolOperation {

    @Override
    public Integer call() {
        Pool before = fetchPool();
        return run(
                PoolOperationsServiceGrpc.getCallOffHandoverMethod(),
                CallOffHandoverRequest.newBuilder()
                        .setPool(pool)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build(),
                response -> text(before, response.getOutlook()));
    }

    private static String text(Pool before, Outlook outlook) {
        boolean wasAskedToStop = before.getState() == PoolState.POOL_STATE_DRAINING;
        return wasAskedToStop && outlook.getPrimary().equals(before.getPrimary().getInstanceId())
                ? outlook.getPrimary() + " stays primary of " + before.getName() + "."
                : "No handover is running in " + before.getName() + ". " + primary(outlook);
    }
}
