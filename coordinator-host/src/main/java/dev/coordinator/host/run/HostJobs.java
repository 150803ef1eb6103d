package dev.coordinator.host.run;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobObserver;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.client.internal.job.ProgramRun;
import dev.coordinator.host.cron.JobSpec;
import dev.coordinator.host.cron.JobSupply;
import dev.coordinator.host.guard.DisguisedWork;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.time.Time;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The jobs of an instance: declares them to the scheduler of the client library, and passes its confirmed starts to the
 * {@link TermRuns}. Safe for use by any thread.
 */
final class HostJobs implements JobSupply.JobReceiver, JobObserver {

    /** What the jobs are to their instance. That decides what their failures may do to the lease. */
    enum JobRole {
        /** Its only work. If it can't be started, the term fails. */
        PROGRAM,
        /** Lines that stop no other. The host gives way if one of them keeps failing. */
        CRONTAB,
        /** Lines that never move their group. */
        GROUP_MEMBER
    }

    private static final String CHECKPOINT_COMMAND = "COORDINATOR_CHECKPOINT";

    private final JobSupply supply;
    private final JobRole role;
    private final Map<String, String> environment;
    private final StartReadiness readiness;
    private final Consumer<String> reporter;
    private final Consumer<String> alerts;
    private final Time time;
    private final Queue<ActiveRun> confirmed = new ConcurrentLinkedQueue<>();

    /** For the event loop of the client, which must wait neither for the log nor for the supervisor. */
    private final ThreadPoolExecutor events = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("job-events").factory());

    private volatile Optional<Membership> joined = Optional.empty();
    private volatile Runnable wakeSupervisor = () -> {};
    private boolean isOpen;

    /** @param environment the variables of the instance for each run */
    HostJobs(
            JobSupply supply,
            JobRole role,
            Map<String, String> environment,
            StartReadiness readiness,
            Consumer<String> reporter,
            Consumer<String> alerts,
            Time time) {
        this.supply = supply;
        this.role = role;
        this.environment = environment;
        this.readiness = readiness;
        this.reporter = reporter;
        this.alerts = alerts;
        this.time = time;
    }

    /** Declares the jobs until the registration is closed. None starts before {@link #admit}. */
    Registration declareTo(Coordinator coordinator, Membership membership, Runnable wake) {
        joined = Optional.of(membership);
        wakeSupervisor = wake;
        events.prestartCoreThread();
        scheduler().setOpen(false);
        scheduler().setGivesWay(role != JobRole.GROUP_MEMBER);
        scheduler().observe(this);
        return supply.supply(coordinator, membership, this);
    }

    private JobScheduler scheduler() {
        return JobScheduler.of(joined.orElseThrow());
    }

    JobRole role() {
        return role;
    }

    void reload() {
        supply.reload();
    }

    @Override
    public void replace(List<JobSpec> jobs, boolean isComplete) {
        if (role == JobRole.CRONTAB) {
            readiness.setNeeds(jobs.stream()
                    .flatMap(job -> job.needs().stream())
                    .distinct()
                    .toList());
        }
        scheduler().replaceAll(jobs.stream().map(this::declare).toList(), isComplete);
    }

    private DeclaredJob declare(JobSpec job) {
        DisguisedWork disguisedWork = new DisguisedWork(about(job.name(), reporter), time);
        ProgramRun.Launcher launcher = run -> {
            // On the thread of this start, because the inspection reads files.
            ProcessSpec spec = disguisedWork.inspect(withVariables(job));
            confirmed.add(new ActiveRun(
                    job, spec, run, joined.orElseThrow(), about(job.name(), reporter), about(job.name(), alerts)));
            var _ = run.interruption().thenRunAsync(wakeSupervisor, events);
            wake();
        };
        return new DeclaredJob(job.definition(), job.timeLimit(), Optional.empty(), () -> launcher, job.source());
    }

    private ProcessSpec withVariables(JobSpec job) {
        ProcessSpec spec = job.process().with(environment);
        // The scope names its command, so that it doesn't apply to that of a coordctl which the job starts.
        return role == JobRole.PROGRAM
                ? spec
                : spec.with(ProcessSpec.JOB_VARIABLE, job.name())
                        .with(
                                CHECKPOINT_COMMAND + "_SCOPE",
                                environment.get(CHECKPOINT_COMMAND) + ":" + JobSpec.checkpointScope(job.name()));
    }

    /** Sets the epoch in which runs may start; empty: none may. */
    synchronized void admit(Optional<Epoch> epoch) {
        boolean opens = epoch.filter(supply::isReadyIn).isPresent();
        if (opens != isOpen) {
            isOpen = opens;
            scheduler().setOpen(opens);
        }
    }

    /** The runs that wait for their process, in the order of their starts. The caller removes them. */
    Queue<ActiveRun> confirmed() {
        return confirmed;
    }

    /** Takes back the runs that no term will start. */
    void takeBackAll() {
        for (ActiveRun run = confirmed.poll(); run != null; run = confirmed.poll()) {
            run.takeBack();
        }
    }

    @Override
    public void wake() {
        wakeSupervisor.run();
    }

    @Override
    public void nextRun(String job, Instant due) {
        events.execute(() -> about(job, reporter).accept("The next run is due at " + due + "."));
    }

    @Override
    public void warning(String job, String text) {
        events.execute(() -> alerts.accept("Job " + job + ": " + text + "."));
    }

    @Override
    public void moveWaitsFor(String job) {
        events.execute(() -> reporter.accept(RunningJobWait.describe(job)));
    }

    @Override
    public void recordsRejected(String reason) {
        events.execute(
                () -> alerts.accept("No run starts until the records of the jobs can be written: " + reason + "."));
    }

    private Consumer<String> about(String job, Consumer<String> log) {
        return role == JobRole.PROGRAM ? log : text -> log.accept("Job " + job + ": " + text);
    }
}
