package dev.coordinator.server.replication;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.CommandQueue.PendingCommand;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.codec.DecodingException;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Batch that was forwarded to the leader. Completes its commands as the responses arrive, or when its outcome is given
 * up as unknown.
 */
final class ForwardedBatch implements PeerTransport.PeerCallback {

    private final CommandPipeline owner;
    private final LeaderRoute.Remote route;
    private final List<PendingCommand> batch;
    private final Executor callbackExecutor;

    /** Guarded by the owner's lock. */
    private boolean blocks;

    /** Used only by the callback executor, which runs its tasks in order. */
    private int completedCount;

    /** @param blocks whether the next batch has to wait for this one */
    ForwardedBatch(
            CommandPipeline owner,
            LeaderRoute.Remote route,
            List<PendingCommand> batch,
            boolean blocks,
            Executor callbackExecutor) {
        this.owner = owner;
        this.route = route;
        this.batch = batch;
        this.blocks = blocks;
        this.callbackExecutor = callbackExecutor;
    }

    LeaderRoute.Remote route() {
        return route;
    }

    NodeId leader() {
        return route.leader();
    }

    List<PendingCommand> commands() {
        return batch;
    }

    boolean blocks() {
        return blocks;
    }

    /** Lets the next batch pass this one. Under the owner's lock. */
    void stopBlocking() {
        if (blocks) {
            blocks = false;
            route.routeState().batchStoppedBlocking();
        }
    }

    @Override
    public void responded(byte[] response) {
        callbackExecutor.execute(() -> complete(decode(response)));
    }

    private static ForwardResponse decode(byte[] response) {
        try {
            return ForwardResponseCodec.decode(response);
        } catch (DecodingException e) {
            return new ForwardResponse.Unknown();
        }
    }

    @Override
    public void notSent() {
        callbackExecutor.execute(() -> fail(CommandFailure.NO_LEADER));
    }

    @Override
    public void outcomeUnknown() {
        callbackExecutor.execute(() -> fail(CommandFailure.OUTCOME_UNKNOWN));
    }

    @Override
    public boolean onlyHandsOver() {
        return true;
    }

    private void complete(ForwardResponse forwardResponse) {
        switch (forwardResponse) {
            case ForwardResponse.Completed next -> completeCommands(next);
            case ForwardResponse.NotLeading _ -> fail(CommandFailure.NO_LEADER);
            case ForwardResponse.Overloaded _ -> fail(CommandFailure.OVERLOADED);
            case ForwardResponse.Unknown _ -> fail(CommandFailure.OUTCOME_UNKNOWN);
        }
    }

    private void completeCommands(ForwardResponse.Completed next) {
        List<CommandResult> commandResults = next.commandResults();
        int from = completedCount;
        int to = from + commandResults.size();
        boolean isLast = next.continuation() == 0;
        if (isLast ? to != batch.size() : to == from || to >= batch.size()) {
            fail(CommandFailure.OUTCOME_UNKNOWN);
            return;
        }
        // Send the next batch, or request the next part, before the callers of this one receive their results.
        if (isLast ? owner.endForwarded(this) : owner.fetch(this, new PeerMessage.Fetch(next.continuation(), to))) {
            completedCount = to;
            for (int i = from; i < to; i++) {
                batch.get(i).completed(next.logIndexes().get(i - from), commandResults.get(i - from));
            }
        }
    }

    /** Once some commands have a result, the whole batch was appended, so none of the others may be retried. */
    private void fail(CommandFailure commandFailure) {
        if (owner.endForwarded(this)) {
            CommandFailure rest = completedCount == 0 ? commandFailure : CommandFailure.OUTCOME_UNKNOWN;
            batch.subList(completedCount, batch.size()).forEach(pendingCommand -> pendingCommand.failed(rest));
        }
    }
}
