package dev.coordinator.server.api.job;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolJobs.JobPoolsPage;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One pass over the pools that have jobs, in order of name. The state is locked for one page at a time, and a pool
 * without jobs costs only a look at its labels. It serves the metrics. Requests that count all jobs share the
 * passes of {@link JobCountScanner}.
 *
 * @param prefix of the names of the pools
 * @param visitor returns whether the pass continues
 * @param done called at the end, unless {@code onFailure} is
 */
public record JobScan(
        StateReader reader,
        String prefix,
        Predicate<PoolView> visitor,
        Runnable done,
        Consumer<CommandFailure> onFailure)
        implements StateReader.ReadCallback<JobPoolsPage> {

    private static final int EXAMINED_PER_PAGE = 5_000;
    private static final int FOUND_PER_PAGE = 500;

    /** Visits the pools after this one. */
    public void after(Optional<PoolName> last) {
        reader.readStale(machine -> page(machine, prefix, last), this);
    }

    static JobPoolsPage page(LeaseStateMachine machine, String prefix, Optional<PoolName> after) {
        return machine.listWithJobs(prefix, after, EXAMINED_PER_PAGE, FOUND_PER_PAGE);
    }

    @Override
    public void succeeded(long logIndex, JobPoolsPage page) {
        if (page.pools().stream().allMatch(visitor) && page.continueAfter().isPresent()) {
            after(page.continueAfter());
        } else {
            done.run();
        }
    }

    @Override
    public void failed(CommandFailure failure) {
        onFailure.accept(failure);
    }
}
