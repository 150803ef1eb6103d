package dev.coordinator.server.api.text;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.GiveWayView;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.WorkFacts.BrokenPart;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.jobstatus.JobStatus.JobTrouble;
import java.util.List;
import java.util.stream.Collectors;

/** The findings of a pool about parts that keep failing, and about the primaries that have given way for them. */
record GiveWayFindings(PoolView pool, List<JobStatus> jobs, FindingList found) {

    void check() {
        GiveWayView view = pool.givingWay();
        if (!view.failingParts().isEmpty()) {
            reportFailingParts(view, pool.primary().orElseThrow().instance());
        } else if (view.recentMove().isPresent()) {
            reportMove(view.recentMove().get());
        }
    }

    private void reportFailingParts(GiveWayView view, InstanceId primary) {
        String parts = view.failingParts().stream().map(BrokenPart::describe).collect(Collectors.joining("; "));
        String pauseJob = view.failingParts().stream()
                .filter(part -> part.isJob()
                        && jobs.stream().anyMatch(known -> known.job().getName().equals(part.name())))
                .findFirst()
                .map(job -> "; to pause the job: coordctl jobs pause " + pool.name() + " " + job.name())
                .orElse("");
        String text = "on " + primary + ", " + parts + "; " + outlook(view);
        String remedy = "see the log of " + primary + ", and repair the cause" + pauseJob;
        if (view.failingParts().stream().allMatch(this::isProblemOfItsJob)) {
            found.warn(PoolCheck.PART_FAILING, text, remedy);
        } else {
            found.problem(PoolCheck.PART_FAILING, text, view.failingParts().size(), remedy);
        }
    }

    /** One cause is one problem. */
    private boolean isProblemOfItsJob(BrokenPart part) {
        return part.isJob()
                && jobs.stream()
                        .anyMatch(job -> job.name().equals(part.name())
                                && job.ofLastRun().contains(JobTrouble.FAILED));
    }

    private String outlook(GiveWayView view) {
        if (pool.leaseState() instanceof LeaseState.Draining) {
            return "it is asked to stop";
        }
        if (pool.pause().isPresent()) {
            return "it stays primary, because the pool is paused";
        }
        if (!view.hasSuccessor()) {
            return "it stays primary, because no other instance can take over";
        }
        return view.pauseMillis() == 0
                ? "it gives way at its next check-in"
                : "it gives way in " + DurationText.atMost(view.pauseMillis()) + " at the earliest";
    }

    private void reportMove(Change grant) {
        String former = grant.from().map(InstanceId::value).orElse("");
        found.warn(
                PoolCheck.GAVE_WAY,
                former + " has given way at " + ChangeText.time(grant.wallMillis()) + ": "
                        + grant.trigger().requester().comment(),
                "see the log of " + former + ", and repair the cause; this finding ends after an hour");
    }
}
