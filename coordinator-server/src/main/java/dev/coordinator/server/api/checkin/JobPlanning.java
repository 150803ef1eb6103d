package dev.coordinator.server.api.checkin;

import dev.coordinator.job.internal.EndedRun;
import dev.coordinator.job.internal.JobBatch;
import dev.coordinator.job.internal.JobBatch.JobDecision;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.job.internal.LostRuns;
import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.CheckpointsView;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.JobRoom;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.jobstatus.JobMessages;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobPlan;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.JobToPlan;
import dev.coordinator.v1.PlanJobs;
import dev.coordinator.v1.PlannedJob;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Planner of the jobs in a check-in, outside the lease rules: reads the records, and gives the check-in the write that a
 * primary with a planner of its own would send.
 *
 * <p>That write needs no condition. The epoch fences other primaries, and {@code seq} an earlier check-in of this one. If
 * such a check-in is applied between the read and the write, its sender has given it up, and starts none of its runs.
 */
record JobPlanning(StateReader state, Time time) {

    private record HolderView(Optional<CheckpointsView> checkpoints, RulesVersion rules) {}

    /** Calls {@code next} once, on any thread. If the records can't be read, the check-in still renews the lease. */
    void plan(CheckInRequest request, Command.CheckIn checkIn, Consumer<PlannedCheckIn> next) {
        long epoch = request.getPlanJobs().getEpoch();
        state.readLinearizable(
                machine -> new HolderView(machine.checkpointsForHolder(checkIn, epoch), machine.rules()),
                ReadCallback.of(
                        (_, view) -> next.accept(view.checkpoints()
                                .map(stored -> plan(request, checkIn, stored, view.rules()))
                                .orElseGet(() -> PlannedCheckIn.failed(checkIn, epoch, notHolder(epoch)))),
                        failure -> next.accept(
                                PlannedCheckIn.failed(checkIn, epoch, "the node can't read the records: " + failure))));
    }

    private static String notHolder(long epoch) {
        return "only the primary runs jobs, and this process does not hold epoch " + epoch;
    }

    private PlannedCheckIn plan(
            CheckInRequest request, Command.CheckIn checkIn, CheckpointsView stored, RulesVersion rules) {
        PlanJobs asked = request.getPlanJobs();
        boolean hasJobRoom = rules.isAtLeast(RulesVersion.V11);
        JobBatch batch = new JobBatch(
                stored.values(),
                new JobBatch.PlanningPrimary(request.getInstanceId(), asked.getEpoch(), stored.mayBeOld(), hasJobRoom),
                asked.hasNow() ? asked.getNow().getSeconds() : time.instant().getEpochSecond());
        JobPlan.Builder plan = JobPlan.newBuilder();
        if (asked.getReadRecords()) {
            plan.putAllRecords(JobRoom.records(stored.values()));
        }
        JobReport.Builder report = request.getJobReport().toBuilder();
        for (JobToPlan each : asked.getJobsList()) {
            if (batch.hasRoom()) {
                plan.addJobs(add(each, batch, request.getInstanceId(), report));
            }
        }
        Optional<CheckpointWrite> write = batch.changes().isEmpty()
                ? Optional.empty()
                : Optional.of(new CheckpointWrite(asked.getEpoch(), batch.changes()));
        return new PlannedCheckIn(
                checkIn.withWrite(write).withJobs(JobReportParser.parse(report.build())),
                asked.getEpoch(),
                plan.build());
    }

    /** Adds a job to the batch, and what has gone wrong with it to the report. */
    private static PlannedJob add(JobToPlan asked, JobBatch batch, String instance, JobReport.Builder report) {
        JobDefinition job = JobDefinitionParser.parse(asked.getJob());
        Optional<EndedRun> last = asked.hasLastRun() ? Optional.of(endOf(asked.getLastRun())) : Optional.empty();
        JobDecision decision = batch.add(job, last, !asked.getStartNone());
        if (decision.recordsEnd() && last.orElseThrow().result() == RunResult.FAILED) {
            JobIncident.Builder failure = incident(
                            job, asked.getLastRun().getIncident(), last.get().due())
                    .setInstanceId(instance)
                    .setErrorOutput(asked.getLastRun().getErrorType());
            last.get().exitStatus().ifPresent(failure::setExitStatus);
            report.addIncidents(failure);
        }
        decision.lost().forEach(lost -> report.addIncidents(incident(job, lost, batch)));

        PlannedJob.Builder planned = PlannedJob.newBuilder().setName(job.name()).addAllWarnings(decision.warnings());
        decision.start().ifPresent(due -> planned.setStart(JobMessages.time(due)));
        decision.next().ifPresent(next -> planned.setNext(JobMessages.time(next)));
        return planned.build();
    }

    private static EndedRun endOf(dev.coordinator.v1.EndedRun run) {
        RunResult result = switch (run.getIncident()) {
            case JOB_INCIDENT_KIND_UNSPECIFIED -> RunResult.OK;
            case JOB_INCIDENT_KIND_FAILED, JOB_INCIDENT_KIND_TIMED_OUT, JOB_INCIDENT_KIND_STOPPED -> RunResult.FAILED;
            case JOB_INCIDENT_KIND_INTERRUPTED, JOB_INCIDENT_KIND_MISSED, UNRECOGNIZED -> RunResult.INTERRUPTED;
        };
        return new EndedRun(
                run.getDue().getSeconds(),
                result,
                run.getDurationMs(),
                run.hasExitStatus() ? OptionalInt.of(run.getExitStatus()) : OptionalInt.empty());
    }

    private static JobIncident.Builder incident(JobDefinition job, LostRuns lost, JobBatch batch) {
        return switch (lost) {
            case LostRuns.InterruptedRun(long due) ->
                incident(job, JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED, due)
                        .setInstanceId(batch.instanceOf(job, due));
            case LostRuns.MissedRuns(long firstDue, long lastDue, int count) ->
                incident(job, JobIncidentKind.JOB_INCIDENT_KIND_MISSED, lastDue)
                        .setFirstDue(JobMessages.time(firstDue))
                        .setRuns(count);
        };
    }

    private static JobIncident.Builder incident(JobDefinition job, JobIncidentKind kind, long due) {
        return JobIncident.newBuilder().setJob(job.name()).setKind(kind).setDue(JobMessages.time(due));
    }

    /** A check-in with the write of its jobs, and the plan that holds once the cluster has confirmed that. */
    record PlannedCheckIn(Command.CheckIn command, long epoch, JobPlan plan) {

        static PlannedCheckIn failed(Command.CheckIn command, long epoch, String problem) {
            return new PlannedCheckIn(command, epoch, problem(problem));
        }

        /** Returns the response with the plan in place of the result of the write, which the client hasn't sent. */
        CheckInResponse addTo(CheckInResponse response) {
            return response.toBuilder()
                    .clearCheckpointWrite()
                    .setJobPlan(confirmedBy(response))
                    .build();
        }

        private JobPlan confirmedBy(CheckInResponse response) {
            if (command.write().isEmpty()) {
                boolean holds = response.getEpoch() == epoch || command.release();
                return holds || !plan.getProblem().isEmpty() ? plan : problem(notHolder(epoch));
            }
            return response.getCheckpointWrite().getOutcome() == CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED
                    ? plan
                    : problem(response.getCheckpointWrite().getMessage());
        }

        private static JobPlan problem(String text) {
            return JobPlan.newBuilder().setProblem(text).build();
        }
    }
}
