package dev.coordinator.server.replication;

import dev.coordinator.job.internal.SpareRoom;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.replication.CommandQueue.PendingCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Second attempt of an operator's update of checkpoints, which was rejected only because the records of jobs list their
 * past runs. The leader repeats the update together with shorter records of the jobs that aren't running.
 *
 * <p>The primary may write a record at any time, and an older record in its place would let a run start twice. The lease
 * rules have no conditional write. So the amended update must be the next command for its pool in the log, which only
 * {@link CommandPipeline} can ensure.
 *
 * @param position of the rejected command in its batch
 * @param amended valid for the state right after that batch
 */
record UpdateRetry(int position, PendingCommand rejected, Command.UpdateCheckpoints amended) {

    /** Finds the updates of an applied batch that would fit. {@code stored} returns a pool's checkpoints after it. */
    static List<UpdateRetry> allOf(
            List<PendingCommand> commands,
            List<CommandResult> results,
            Function<PoolName, Map<String, String>> stored) {
        List<UpdateRetry> retries = new ArrayList<>(0);
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i) instanceof CommandResult.Rejected rejected
                    && rejected.reason() == CommandResult.RejectionReason.LIMIT_REACHED
                    && commands.get(i).command() instanceof Command.UpdateCheckpoints update
                    && !update.clear()) {
                Map<String, String> values = SpareRoom.reclaim(stored.apply(update.pool()), update.values());
                if (!values.equals(update.values())) {
                    retries.add(new UpdateRetry(
                            i,
                            commands.get(i),
                            new Command.UpdateCheckpoints(
                                    update.pool(), new TreeMap<>(values), false, update.requester())));
                }
            }
        }
        return retries;
    }

    /** The amended update, for the same caller. */
    PendingCommand pending() {
        return new PendingCommand(rejected.quotaKey(), amended, rejected.commandCallback(), rejected.sizeBytes());
    }
}
