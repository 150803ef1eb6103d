package dev.coordinator.server.api.job;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolJobs.JobPoolsPage;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.jobstatus.JobStatus.JobTrouble;
import dev.coordinator.server.api.query.PagedScanner;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CountJobsResponse;
import dev.coordinator.v1.JobResult;
import java.util.List;
import java.util.Optional;

/** Scanner that counts the jobs of all pools. */
public final class JobCountScanner extends PagedScanner<CountJobsResponse.Builder, PoolView> {

    private final Time time;

    public JobCountScanner(StateReader reader, Time time) {
        super(reader, time);
        this.time = time;
    }

    @Override
    protected ScannedPage<PoolView> page(
            LeaseStateMachine machine, Optional<PoolName> after, List<CountJobsResponse.Builder> visitors) {
        JobPoolsPage page = JobScan.page(machine, "", after);
        return new ScannedPage<>(page.pools(), page.continueAfter());
    }

    @Override
    protected PoolName nameOf(PoolView pool) {
        return pool.name();
    }

    @Override
    protected void visit(CountJobsResponse.Builder counts, PoolView pool) {
        for (JobStatus status : JobStatus.allOf(pool, time.millis())) {
            boolean isRunning = status.job().getResult() == JobResult.JOB_RESULT_RUNNING;
            counts.setJobs(counts.getJobs() + 1)
                    .setFailed(counts.getFailed() + (status.hasFailed() ? 1 : 0))
                    .setFailing(counts.getFailing() + (status.troubles().containsKey(JobTrouble.FAILED) ? 1 : 0))
                    .setWithFindings(
                            counts.getWithFindings() + (status.troubles().isEmpty() ? 0 : 1))
                    .setPaused(counts.getPaused() + (status.job().getPaused() ? 1 : 0))
                    .setRunning(counts.getRunning() + (isRunning ? 1 : 0));
        }
    }
}
