package dev.coordinator.server.api.job;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.PendingRequests;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.jobstatus.JobStatus.JobTrouble;
import dev.coordinator.server.api.query.ResultPage;
import dev.coordinator.server.api.query.ResultPage.PageRequest;
import dev.coordinator.server.api.text.PoolFindings;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.Urgency;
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
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** gRPC service with which operators list, run, pause, resume, stop and hold scheduled jobs. */
public final class JobEndpoint extends JobServiceGrpc.JobServiceImplBase {

    private static final int MAX_QUERY = 253;

    private final StateReader reader;
    private final JobCountScanner counter;
    private final QueryExecutor queries;
    private final CommandDispatcher commands;
    private final CallExecutors executors;
    private final Time time;

    public JobEndpoint(
            StateReader reader, QueryExecutor queries, CommandDispatcher commands, CallExecutors executors, Time time) {
        this.reader = reader;
        this.counter = new JobCountScanner(reader, time);
        this.queries = queries;
        this.commands = commands;
        this.executors = executors;
        this.time = time;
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

    @Override
    public void listJobs(ListJobsRequest request, StreamObserver<ListJobsResponse> observer) {
        Responder<ListJobsResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        violations.requirePrefix(request.getPrefix());
        violations.requireText("query", request.getQuery(), MAX_QUERY);
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        Caller caller = Caller.current();
        PageRequest.parse(request.getPageSize(), request.getPageToken(), JobKey::parse, violations)
                .ifValid(
                        responder,
                        page -> queries.run(
                                consistency,
                                machine -> page.after().flatMap(last -> machine.view(last.pool())),
                                responder,
                                (logIndex, lastPool) -> list(request, caller, page, lastPool, responder)));
    }

    /** @param lastPool the pool in which the previous page has ended, and which may have more jobs */
    private void list(
            ListJobsRequest request,
            Caller caller,
            PageRequest<JobKey> page,
            Optional<PoolView> lastPool,
            Responder<ListJobsResponse> responder) {
        List<Job> jobs = new ArrayList<>();
        BiConsumer<PoolView, Predicate<String>> add = (pool, names) -> readable(caller, pool).stream()
                .filter(status -> names.test(status.job().getName()) && matches(status.job(), request.getQuery()))
                .filter(status ->
                        !request.getWithFindings() || !status.troubles().isEmpty())
                .forEach(status -> jobs.add(withFindings(pool, status)));
        lastPool.filter(pool -> pool.name().value().startsWith(request.getPrefix()))
                .ifPresent(pool -> add.accept(
                        pool, name -> name.compareTo(page.after().orElseThrow().job()) > 0));
        Predicate<PoolView> visitor = pool -> {
            add.accept(pool, name -> true);
            return jobs.size() <= page.size();
        };
        Runnable send = () -> responder.buildAndSend(() -> {
            ResultPage<Job> cut = ResultPage.cut(
                    jobs, page.size(), job -> true, job -> job, job -> job.getPool() + " " + job.getName());
            return ListJobsResponse.newBuilder()
                    .addAllJobs(cut.messages())
                    .setNextPageToken(cut.nextToken())
                    .build();
        });
        new JobScan(reader, request.getPrefix(), visitor, send, failure -> responder.fail(queries.toError(failure)))
                .after(page.after().map(JobKey::pool));
    }

    private static boolean matches(Job job, String query) {
        return Stream.of(job.getPool(), job.getName(), job.getSource().getTitle())
                .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(query.toLowerCase(Locale.ROOT)));
    }

    @Override
    public void countJobs(CountJobsRequest request, StreamObserver<CountJobsResponse> observer) {
        Responder<CountJobsResponse> responder = Responder.to(observer, executors);
        CountJobsResponse.Builder counts = CountJobsResponse.newBuilder();
        counter.scan(
                Caller.current(),
                counts,
                () -> responder.buildAndSend(counts::build),
                failure -> responder.fail(queries.toError(failure)));
    }

    @Override
    public void getJob(GetJobRequest request, StreamObserver<GetJobResponse> observer) {
        Responder<GetJobResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency =
                ReadConsistency.parse(request.getConsistency(), request.getConsistencyValue(), violations);
        key(request, violations)
                .ifValid(
                        responder,
                        key -> find(
                                key,
                                consistency,
                                responder,
                                (pool, status) -> responder.buildAndSend(() -> GetJobResponse.newBuilder()
                                        .setJob(withFindings(pool, status))
                                        .build())));
    }

    @Override
    public void runJob(RunJobRequest request, StreamObserver<RunJobResponse> observer) {
        operate(
                JobAction.RUN,
                request,
                observer,
                job -> RunJobResponse.newBuilder().setJob(job).build());
    }

    @Override
    public void pauseJob(PauseJobRequest request, StreamObserver<PauseJobResponse> observer) {
        operate(
                JobAction.PAUSE,
                request,
                observer,
                job -> PauseJobResponse.newBuilder().setJob(job).build());
    }

    @Override
    public void resumeJob(ResumeJobRequest request, StreamObserver<ResumeJobResponse> observer) {
        operate(
                JobAction.RESUME,
                request,
                observer,
                job -> ResumeJobResponse.newBuilder().setJob(job).build());
    }

    @Override
    public void stopJob(StopJobRequest request, StreamObserver<StopJobResponse> observer) {
        Responder<StopJobResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        RequestedBy requestedBy = RequestedBy.of(request);
        requestedBy.validate(violations);
        Caller caller = Caller.current();
        key(request, violations).ifValid(responder, key -> {
            Requester requester = requestedBy.toRequester();
            find(key, ReadConsistency.LINEARIZABLE, responder, (pool, status) -> {
                Optional<Timestamp> due = runToStop(request, status.job());
                if (due.isEmpty()) {
                    String which = request.hasDue() ? " has no run with that due time in progress" : " is not running";
                    responder.fail(error(Code.FAILED_PRECONDITION, "job " + key.job() + which, "JOB_NOT_RUNNING"));
                } else if (!status.job().getStoppable()) {
                    responder.fail(notOperable(
                                    "the primary can't stop a run of job " + key.job()
                                            + ". That needs 'coordctl cron' or 'coordctl run' of release 1.6.0 or later, and a finalized upgrade of the cluster")
                            .orElseThrow());
                } else {
                    Operation stop = new Operation.StopRun(
                            new JobOrders.RunId(key.job(), due.get().getSeconds()));
                    write(
                            caller,
                            new Command.Operate(key.pool(), stop, requester),
                            responder,
                            () -> respondWithJob(
                                    key,
                                    responder,
                                    job -> StopJobResponse.newBuilder()
                                            .setJob(job)
                                            .setDue(due.get())
                                            .build()));
                }
            });
        });
    }

    /** Returns the due time of the run that the request means; empty if no such run is in progress. */
    private static Optional<Timestamp> runToStop(StopJobRequest request, Job job) {
        boolean isRunning = job.getResult() == JobResult.JOB_RESULT_RUNNING;
        BackgroundRuns background = job.getBackground();
        if (!request.hasDue()) {
            return isRunning
                    ? Optional.of(job.getLastRun())
                    : Optional.of(background.getFirstDue()).filter(due -> job.hasBackground());
        }
        long due = request.getDue().getSeconds();
        boolean mayBeInBackground = job.hasBackground()
                && background.getFirstDue().getSeconds() <= due
                && due <= background.getLastDue().getSeconds();
        return mayBeInBackground || (isRunning && due == job.getLastRun().getSeconds())
                ? Optional.of(Timestamp.newBuilder().setSeconds(due).build())
                : Optional.empty();
    }

    @Override
    public void holdJobs(HoldJobsRequest request, StreamObserver<HoldJobsResponse> observer) {
        Responder<HoldJobsResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        RequestedBy requestedBy = RequestedBy.of(request);
        requestedBy.validate(violations);
        violations.requirePool(request.getPool());
        Caller caller = Caller.current();
        violations
                .validated(() -> new Command.Operate(
                        new PoolName(request.getPool()), new Operation.HoldJobs(), requestedBy.toRequester()))
                .ifValid(
                        responder,
                        hold -> write(
                                caller,
                                hold,
                                responder,
                                () -> responder.buildAndSend(HoldJobsResponse::getDefaultInstance)));
    }

    /**
     * The pool may change between the check and the write. That is harmless: a request only waits for a primary that
     * follows it, and the response is computed afterwards, so it never reports a pause that the primary ignores.
     */
    private <R> void operate(JobAction action, Message request, StreamObserver<R> observer, Function<Job, R> response) {
        Responder<R> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        RequestedBy requestedBy = RequestedBy.of(request);
        requestedBy.validate(violations);
        Caller caller = Caller.current();
        key(request, violations).ifValid(responder, key -> {
            Requester requester = requestedBy.toRequester();
            Runnable respond = () -> respondWithJob(key, responder, response);
            find(key, ReadConsistency.LINEARIZABLE, responder, (pool, status) -> {
                Optional<Status> refusal = refusal(action, pool, status);
                Map<String, String> changes =
                        changes(action, new PendingRequests(pool.checkpoints().values(), key.job()), requester);
                if (refusal.isPresent()) {
                    responder.fail(refusal.get());
                } else if (changes.isEmpty()) {
                    respond.run();
                } else {
                    Command update =
                            new Command.UpdateCheckpoints(key.pool(), new TreeMap<>(changes), false, requester);
                    write(caller, update, responder, respond);
                }
            });
        });
    }

    private Map<String, String> changes(JobAction action, PendingRequests requests, Requester requester) {
        long now = time.instant().getEpochSecond();
        return switch (action) {
            case RUN -> requests.run(now);
            case PAUSE -> requests.pause(requester.name(), requester.comment(), now);
            case RESUME -> requests.resume(now);
        };
    }

    private static Optional<Status> refusal(JobAction action, PoolView pool, JobStatus status) {
        String job = "job " + status.job().getName();
        if (action != JobAction.RESUME && status.silentPrimary().isPresent()) {
            return notOperable("the primary " + status.silentPrimary().get() + " would ignore this request for " + job
                    + ": it doesn't announce its jobs. Stop it, or run the job with 'coordctl run' or 'coordctl cron'");
        }
        if (action != JobAction.RUN) {
            return Optional.empty();
        }
        if (pool.primary().isEmpty()) {
            return notOperable(job + " can't run now, because its pool has no primary");
        }
        if (status.troubles().containsKey(JobTrouble.NOT_RUN)) {
            return notOperable(status.troubles().get(JobTrouble.NOT_RUN));
        }
        return isRunning(status)
                ? Optional.of(error(Code.FAILED_PRECONDITION, job + " is running already", "JOB_RUNNING"))
                : Optional.empty();
    }

    private void write(Caller caller, Command update, Responder<?> responder, Runnable then) {
        commands.submit(caller, update, Urgency.NOW, new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult result) {
                if (result instanceof CommandResult.CheckpointsUpdated
                        || result instanceof CommandResult.OperationAccepted) {
                    then.run();
                } else {
                    responder.fail(commands.rejectionError(result));
                }
            }

            @Override
            public void failed(CommandFailure failure) {
                responder.fail(commands.replicationError(failure, ReplicationErrors.RetryAdvice.CHECK_POOL_FIRST));
            }
        });
    }

    /** A job that had nothing but a pause no longer exists after its resume. */
    private <R> void respondWithJob(JobKey key, Responder<R> responder, Function<Job, R> response) {
        Job gone =
                Job.newBuilder().setPool(key.pool().value()).setName(key.job()).build();
        queries.read(
                ReadConsistency.LINEARIZABLE, machine -> machine.view(key.pool()), new StateReader.ReadCallback<>() {
                    @Override
                    public void succeeded(long logIndex, Optional<PoolView> found) {
                        responder.buildAndSend(() -> response.apply(found.flatMap(
                                        pool -> status(pool, key.job()).map(status -> withFindings(pool, status)))
                                .orElse(gone)));
                    }

                    // The request is applied, so the error must not invite a repetition.
                    @Override
                    public void failed(CommandFailure failure) {
                        responder.fail(commands.replicationError(
                                CommandFailure.OUTCOME_UNKNOWN, ReplicationErrors.RetryAdvice.CHECK_POOL_FIRST));
                    }
                });
    }

    private static FieldViolations.Validated<JobKey> key(Message request, FieldViolations violations) {
        String pool = RequestedBy.text(request, "pool");
        String job = RequestedBy.text(request, "job");
        violations.requirePool(pool);
        violations.require(JobNames.isValid(job), "job", "1 to 64 characters of [A-Za-z0-9._:-]", job);
        return violations.validated(() -> new JobKey(new PoolName(pool), job));
    }

    private void find(
            JobKey key, ReadConsistency consistency, Responder<?> responder, BiConsumer<PoolView, JobStatus> then) {
        queries.run(consistency, machine -> machine.view(key.pool()), responder, (logIndex, found) -> {
            if (found.isEmpty()) {
                responder.fail(ApiErrors.rejected(CommandResult.Rejected.unknownPool(key.pool())));
                return;
            }
            String unknown = "the pool " + key.pool() + " has no job " + key.job();
            status(found.get(), key.job())
                    .ifPresentOrElse(
                            status -> then.accept(found.get(), status),
                            () -> responder.fail(error(Code.NOT_FOUND, unknown, "UNKNOWN_JOB")));
        });
    }

    private Optional<JobStatus> status(PoolView pool, String job) {
        return JobStatus.allOf(pool, time.millis()).stream()
                .filter(status -> status.job().getName().equals(job))
                .findFirst();
    }

    private List<JobStatus> readable(Caller caller, PoolView pool) {
        return caller.mayRead(pool.name().value()) ? JobStatus.allOf(pool, time.millis()) : List.of();
    }

    private Job withFindings(PoolView pool, JobStatus status) {
        return status.job().toBuilder()
                .addAllFindings(PoolFindings.ofJob(pool, status, time.millis()))
                .build();
    }

    private static boolean isRunning(JobStatus status) {
        return status.job().getResult() == JobResult.JOB_RESULT_RUNNING;
    }

    private static Optional<Status> notOperable(String message) {
        return Optional.of(error(Code.FAILED_PRECONDITION, message, "JOB_NOT_OPERABLE"));
    }

    private static Status error(Code code, String message, String reason) {
        return ErrorStatuses.error(code, message, reason, Map.of()).build();
    }
}
