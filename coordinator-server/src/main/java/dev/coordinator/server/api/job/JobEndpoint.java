package dev.coordinator.server.api.job;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.PendingRequests;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.Precondition;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.call.RequestConditions;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.jobstatus.JobStatus.JobTrouble;
import dev.coordinator.server.api.query.ResultPage;
import dev.coordinator.server.api.query.ResultPage.PageRequest;
import dev.coordinator.server.api.text.PoolFindings;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.time.Time;
import dev.coordinator.v1.BackgroundRuns;
import dev.coordinator.v1.CountJobsRequest;
import dev.coordinator.v1.CountJobsResponse;
import dev.coordinator.v1.GetJobRequest;
import dev.coordinator.v1.GetJobResponse;
import dev.coordinator.v1.HoldJobsRequest;
import dev.coordinator.v1.HoldJobsResponse;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.ListJobsRequest;
import dev.coordinator.v1.ListJobsResponse;
import dev.coordinator.v1.PauseJobRequest;
import dev.coordinator.v1.PauseJobResponse;
import dev.coordinator.v1.ResumeJobRequest;
import dev.coordinator.v1.ResumeJobResponse;
import dev.coordinator.v1.RunJobRequest;
import dev.coordinator.v1.RunJobResponse;
import dev.coordinator.v1.StopJobRequest;
import dev.coordinator.v1.StopJobResponse;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** gRPC service with which operators list, run, pause, resume, stop and hold scheduled jobs. */
public final class JobEndpoint {

    private static final int MAX_QUERY = 253;

    private final JobCountScanner counter;
    private final QueryExecutor queries;
    private final CommandDispatcher commands;
    private final Time time;

    public JobEndpoint(QueryExecutor queries, CommandDispatcher commands, Time time) {
        this.counter = new JobCountScanner(queries.reader(), time);
        this.queries = queries;
        this.commands = commands;
        this.time = time;
    }

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(JobServiceGrpc.getServiceDescriptor())
                .addMethod(JobServiceGrpc.getListJobsMethod(), calls.blocking(this::listJobs))
                .addMethod(JobServiceGrpc.getCountJobsMethod(), calls.blocking(this::countJobs))
                .addMethod(JobServiceGrpc.getGetJobMethod(), calls.blocking(this::getJob))
                .addMethod(JobServiceGrpc.getRunJobMethod(), calls.blocking(this::runJob))
                .addMethod(JobServiceGrpc.getPauseJobMethod(), calls.blocking(this::pauseJob))
                .addMethod(JobServiceGrpc.getResumeJobMethod(), calls.blocking(this::resumeJob))
                .addMethod(JobServiceGrpc.getStopJobMethod(), calls.blocking(this::stopJob))
                .addMethod(JobServiceGrpc.getHoldJobsMethod(), calls.blocking(this::holdJobs))
                .build();
    }

    private enum JobAction {
        RUN,
        PAUSE,
        RESUME
    }

    /** A job's place in the list. No name of a pool contains a space. */
    private record JobKey(PoolName pool, String job) {

        static JobKey parse(String token) {
            int space = token.indexOf(' ');
            return new JobKey(new PoolName(token.substring(0, Math.max(0, space))), token.substring(space + 1));
        }
    }

    private ListJobsResponse listJobs(ListJobsRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePrefix(request.getPrefix());
        violations.requireText("query", request.getQuery(), MAX_QUERY);
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        PageRequest<JobKey> page =
                PageRequest.parse(request.getPageSize(), request.getPageToken(), JobKey::parse, violations);
        violations.throwIfAny();

        ResultPage<Job> cut = ResultPage.cut(
                findJobs(request, consistency, page),
                page.size(),
                _ -> true,
                job -> job,
                job -> job.getPool() + " " + job.getName());
        return ListJobsResponse.newBuilder()
                .addAllJobs(cut.messages())
                .setNextPageToken(cut.nextToken())
                .build();
    }

    /** Returns more jobs than fit on the page, if there are more. The state is locked for a few pools at a time. */
    private List<Job> findJobs(ListJobsRequest request, ReadConsistency consistency, PageRequest<JobKey> page) {
        Caller caller = Caller.current();
        List<Job> jobs = new ArrayList<>();
        Optional<PoolName> after = page.after().map(JobKey::pool);
        // The pool in which the previous page has ended may have more jobs.
        queries.read(consistency, machine -> page.after().flatMap(last -> machine.view(last.pool()))).value().stream()
                .filter(pool -> pool.name().value().startsWith(request.getPrefix()))
                .flatMap(pool -> listed(pool, request, caller).stream())
                .filter(job ->
                        job.getName().compareTo(page.after().orElseThrow().job()) > 0)
                .forEach(jobs::add);
        do {
            Optional<PoolName> last = after;
            after = queries.readAndConvert(
                    ReadConsistency.STALE, machine -> JobScan.page(machine, request.getPrefix(), last), (_, found) -> {
                        for (PoolView pool : found.pools()) {
                            jobs.addAll(listed(pool, request, caller));
                            if (jobs.size() > page.size()) {
                                return Optional.empty();
                            }
                        }
                        return found.continueAfter();
                    });
        } while (after.isPresent());
        return jobs;
    }

    private List<Job> listed(PoolView pool, ListJobsRequest request, Caller caller) {
        if (!caller.mayRead(pool.name().value())) {
            return List.of();
        }
        return JobStatus.allOf(pool, time.millis()).stream()
                .filter(status -> matches(status.job(), request.getQuery()))
                .filter(status ->
                        !request.getWithFindings() || !status.troubles().isEmpty())
                .map(status -> withFindings(pool, status))
                .toList();
    }

    private static boolean matches(Job job, String query) {
        return Stream.of(job.getPool(), job.getName(), job.getSource().getTitle())
                .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(query.toLowerCase(Locale.ROOT)));
    }

    private CountJobsResponse countJobs(CountJobsRequest request) {
        CountJobsResponse.Builder counts = CountJobsResponse.newBuilder();
        counter.scanAndWait(counts, queries);
        return counts.build();
    }

    private GetJobResponse getJob(GetJobRequest request) {
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        JobKey key = key(request, violations);

        PoolView pool = poolOf(key, consistency);
        return GetJobResponse.newBuilder()
                .setJob(withFindings(pool, existingJob(pool, key)))
                .build();
    }

    private RunJobResponse runJob(RunJobRequest request) {
        Job job = operate(JobAction.RUN, request);
        return RunJobResponse.newBuilder().setJob(job).build();
    }

    private PauseJobResponse pauseJob(PauseJobRequest request) {
        Job job = operate(JobAction.PAUSE, request);
        return PauseJobResponse.newBuilder().setJob(job).build();
    }

    private ResumeJobResponse resumeJob(ResumeJobRequest request) {
        Job job = operate(JobAction.RESUME, request);
        return ResumeJobResponse.newBuilder().setJob(job).build();
    }

    private StopJobResponse stopJob(StopJobRequest request) {
        FieldViolations violations = new FieldViolations();
        RequestedBy requestedBy = RequestedBy.parse(request, violations);
        Optional<Precondition> seen = RequestConditions.parse(request, violations);
        JobKey key = key(request, violations);

        Job job = existingJob(poolOf(key, ReadConsistency.LINEARIZABLE), key).job();
        Optional<Timestamp> due = runToStop(request, job);
        if (due.isEmpty()) {
            String which = request.hasDue() ? " has no run with that due time in progress" : " is not running";
            throw new ApiException(Code.FAILED_PRECONDITION, "job " + key.job() + which, "JOB_NOT_RUNNING");
        }
        if (!job.getStoppable()) {
            throw notOperable("the primary can't stop a run of job " + key.job() + ". Upgrade its client library");
        }
        execute(
                key.pool(),
                new Operation.StopRun(new JobOrders.RunId(key.job(), due.get().getSeconds())),
                requestedBy,
                seen);
        return StopJobResponse.newBuilder()
                .setJob(jobAfterChange(key))
                .setDue(due.get())
                .build();
    }

    /** Returns the due time of the run that the request means; empty if no such run is in progress. */
    private static Optional<Timestamp> runToStop(StopJobRequest request, Job job) {
        boolean isRunning = job.getResult() == JobResult.JOB_RESULT_RUNNING;
        BackgroundRuns background = job.getBackground();
        if (!request.hasDue()) {
            if (isRunning) {
                return Optional.of(job.getLastRun());
            }
            return job.hasBackground() ? Optional.of(background.getFirstDue()) : Optional.empty();
        }
        long due = request.getDue().getSeconds();
        boolean mayBeInBackground = job.hasBackground()
                && background.getFirstDue().getSeconds() <= due
                && due <= background.getLastDue().getSeconds();
        return mayBeInBackground || (isRunning && due == job.getLastRun().getSeconds())
                ? Optional.of(Timestamp.newBuilder().setSeconds(due).build())
                : Optional.empty();
    }

    private HoldJobsResponse holdJobs(HoldJobsRequest request) {
        FieldViolations violations = new FieldViolations();
        RequestedBy requestedBy = RequestedBy.parse(request, violations);
        violations.requirePool(request.getPool());
        violations.throwIfAny();

        execute(new PoolName(request.getPool()), new Operation.HoldJobs(), requestedBy, Optional.empty());
        return HoldJobsResponse.getDefaultInstance();
    }

    private void execute(PoolName pool, Operation operation, RequestedBy requestedBy, Optional<Precondition> seen) {
        Command command = new Command.Operate(pool, operation, requestedBy.toRequester(), seen);
        commands.execute(command, RetryAdvice.CHECK_POOL_FIRST, CommandResult.OperationAccepted.class);
    }

    /**
     * The pool may change between the check and the write. That is harmless: a request only waits for a primary that
     * follows it, and the response is computed afterwards, so it never reports a pause that the primary ignores.
     */
    private Job operate(JobAction action, Message request) {
        FieldViolations violations = new FieldViolations();
        RequestedBy requestedBy = RequestedBy.parse(request, violations);
        Optional<Precondition> seen = RequestConditions.parse(request, violations);
        JobKey key = key(request, violations);

        PoolView pool = poolOf(key, ReadConsistency.LINEARIZABLE);
        requireOperable(action, pool, existingJob(pool, key));
        Requester requester = requestedBy.toRequester();
        PendingRequests requests = new PendingRequests(pool.checkpoints().values(), key.job());
        long now = time.instant().getEpochSecond();
        Map<String, String> changes = switch (action) {
            case RUN -> requests.run(now);
            case PAUSE -> requests.pause(requester.name(), requester.comment(), now);
            case RESUME -> requests.resume(now);
        };
        var update = new Command.UpdateCheckpoints(key.pool(), new TreeMap<>(changes), false, requester, seen);
        if (!changes.isEmpty()) {
            commands.execute(update, RetryAdvice.CHECK_POOL_FIRST, CommandResult.CheckpointsUpdated.class);
        } else if (seen.isPresent()) {
            commands.requirePrecondition(update);
        }
        return jobAfterChange(key);
    }

    private static void requireOperable(JobAction action, PoolView pool, JobStatus status) {
        String job = "job " + status.name();
        if (action != JobAction.RESUME && status.silentPrimary().isPresent()) {
            throw notOperable(
                    "the primary " + status.silentPrimary().get() + " would ignore this request for " + job
                            + ": it doesn't announce its jobs. Stop it, or schedule the job with a client library or 'coordctl'");
        }
        if (action != JobAction.RUN) {
            return;
        }
        if (pool.primary().isEmpty()) {
            throw notOperable(job + " can't run now, because its pool has no primary");
        }
        if (status.troubles().containsKey(JobTrouble.NOT_RUN)) {
            throw notOperable(status.troubles().get(JobTrouble.NOT_RUN));
        }
        if (status.job().getResult() == JobResult.JOB_RESULT_RUNNING) {
            throw new ApiException(Code.FAILED_PRECONDITION, job + " is running already", "JOB_RUNNING");
        }
    }

    /** A job that had nothing but a pause no longer exists after its resume. */
    private Job jobAfterChange(JobKey key) {
        Optional<PoolView> found;
        try {
            found = queries.read(ReadConsistency.LINEARIZABLE, machine -> machine.view(key.pool()))
                    .value();
        } catch (ApiException _) {
            // The request is applied, so the error must not invite a repetition.
            throw new ApiException(
                    commands.replicationError(CommandFailure.OUTCOME_UNKNOWN, RetryAdvice.CHECK_POOL_FIRST));
        }
        return found.flatMap(pool -> status(pool, key).map(status -> withFindings(pool, status)))
                .orElse(Job.newBuilder()
                        .setPool(key.pool().value())
                        .setName(key.job())
                        .build());
    }

    /** Reads the last fields of a request, and ends the call if any field is invalid. */
    private static JobKey key(Message request, FieldViolations violations) {
        String pool = RequestedBy.text(request, "pool");
        String job = RequestedBy.text(request, "job");
        violations.requirePool(pool);
        violations.require(JobNames.isValid(job), "job", "1 to 64 characters of [A-Za-z0-9._:-]", job);
        violations.throwIfAny();
        return new JobKey(new PoolName(pool), job);
    }

    private PoolView poolOf(JobKey key, ReadConsistency consistency) {
        var read = queries.read(consistency, machine -> machine.view(key.pool()));
        return QueryExecutor.existing(key.pool(), read.value());
    }

    private JobStatus existingJob(PoolView pool, JobKey key) {
        String unknown = "the pool " + key.pool() + " has no job " + key.job();
        return status(pool, key).orElseThrow(() -> new ApiException(Code.NOT_FOUND, unknown, "UNKNOWN_JOB"));
    }

    private Optional<JobStatus> status(PoolView pool, JobKey key) {
        return JobStatus.of(pool, key.job(), time.millis());
    }

    private Job withFindings(PoolView pool, JobStatus status) {
        return status.job().toBuilder()
                .addAllFindings(PoolFindings.ofJob(pool, status, time.millis()))
                .build();
    }

    private static ApiException notOperable(String message) {
        return new ApiException(Code.FAILED_PRECONDITION, message, "JOB_NOT_OPERABLE");
    }
}
