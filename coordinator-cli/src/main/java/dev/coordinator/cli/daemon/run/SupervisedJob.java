package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.daemon.run.RunExecution.RunConfig;
import dev.coordinator.cli.daemon.run.ScheduledProgram.JobVersion;
import dev.coordinator.client.Member;
import dev.coordinator.client.internal.job.JobDefinition;
import dev.coordinator.v1.HostProblem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** One job of a {@link JobHost}: what {@code coordctl run --schedule} does, on a thread of its own. */
public final class SupervisedJob {

    /** Delay before another attempt, if the job can't join its pool: for example, its last program is still alive. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** Range over which the hosts delay their first check-in for a new job. */
    private static final Duration SPREAD_WINDOW = Duration.ofSeconds(2);

    /**
     * What a job runs, and when.
     *
     * @param environment in addition to the variables of coordctl
     * @param needs what this host checks in order to know that it could start the job
     */
    public record JobSpec(
            Member member,
            JobDefinition definition,
            List<String> command,
            Map<String, String> environment,
            Detachment detachment,
            RunSettings settings,
            List<StartNeed> needs) {}

    private final JobHost host;
    private final Path root;
    private final Consumer<String> reporter;
    private final Consumer<String> alerts;
    private final ScheduledProgram program;
    private final RunConfig runConfig;
    private final Supervisor supervisor;
    private final Thread thread;

    private Member member;
    private Optional<RunExecution> execution = Optional.empty();
    private volatile boolean superseded;
    private volatile Optional<String> survivorOfEarlierProcess = Optional.empty();

    SupervisedJob(
            JobHost host, JobSpec spec, StopTimeBudget budget, Consumer<String> reporter, Consumer<String> alerts) {
        this.alerts = alerts;
        this.host = host;
        this.reporter = reporter;
        this.member = spec.member();
        this.root = host.rootFor(member, reporter);
        ProcessSpec process = process(spec, root);
        this.program = new ScheduledProgram(
                new JobVersion(spec.definition(), process, spec.settings()),
                reporter,
                alerts,
                host.context().time());
        this.runConfig = new RunConfig(
                process,
                Optional.empty(),
                Optional.empty(),
                Duration.ZERO,
                new RestartPolicy(
                        RestartPolicy.Mode.NEVER, Duration.ZERO, Duration.ZERO, 0, RandomGenerator.getDefault()),
                Optional.of(program),
                new StartReadiness(
                        host.startChecker(),
                        spec.needs(),
                        false,
                        alerts,
                        host.context().time()),
                budget,
                StateDirectory.programLock(root, member.pool(), member.instanceId()),
                false);
        this.supervisor =
                new Supervisor(runConfig, reporter, alerts, host.context().time());
        this.thread =
                new Thread(this::runUntilItEnds, "job-" + spec.definition().name());
    }

    private static ProcessSpec process(JobSpec spec, Path root) {
        String pool = spec.member().pool();
        String instance = spec.member().instanceId();
        Map<String, String> environment = new TreeMap<>(spec.environment());
        environment.putAll(ProcessSpec.instanceEnvironment(pool, instance, Optional.empty()));
        environment.put(
                "COORDINATOR_CHECKPOINT",
                CheckpointExchange.command(StateDirectory.checkpointDirectory(root, pool, instance))
                        .toString());
        return new ProcessSpec(spec.command(), environment, Optional.empty(), false, Optional.of(spec.detachment()));
    }

    public void start() {
        thread.start();
    }

    /** Changes the job from its next run on. It also takes back a {@link #remove} that is not complete. */
    public synchronized void replace(JobSpec spec) {
        member = spec.member();
        program.replace(new JobVersion(spec.definition(), process(spec, root), spec.settings()));
        runConfig.readiness().setNeeds(spec.needs());
        execution.ifPresent(each -> each.update(spec.member()));
    }

    /** Lets a current run finish, starts no other, and leaves the pool. */
    public void remove() {
        program.remove();
        runConfig.readiness().setNeeds(List.of()); // Only an electable instance can delete the record.
    }

    /** Stops a current run, and leaves the pool. A second call kills the run. */
    public void stop() {
        supervisor.onSignal("TERM");
    }

    /** Leaves the pool as soon as no run is in progress or in the background. The record of the job stays. */
    public void finish() {
        supervisor.finishRuns();
    }

    /** Whether a run is in progress or in the background. */
    public boolean isBusy() {
        return program.isBusy();
    }

    /** Whether this host runs the job, and no other one could take it over. */
    public synchronized boolean isOnlyHost() {
        return execution.filter(RunExecution::isPrimaryWithoutStandby).isPresent();
    }

    /** Names the process of an earlier coordctl process because of which this host can't join the job's pool. */
    public synchronized Optional<HostProblem> problem() {
        return survivorOfEarlierProcess
                .filter(text -> execution.filter(RunExecution::hasJoined).isEmpty())
                .map(SurvivorReport::problem);
    }

    public boolean hasEnded() {
        return !thread.isAlive();
    }

    /** Whether it has ended because another process has taken its instance id, or an operator has evicted it. */
    public boolean wasSuperseded() {
        return superseded;
    }

    private void runUntilItEnds() {
        String lastFailure = "";
        do {
            try {
                runOnce();
                return;
            } catch (RunRejectedException e) {
                survivorOfEarlierProcess = e instanceof RunRejectedException.EarlierProgramLives
                        ? Optional.ofNullable(e.getMessage())
                        : Optional.empty();
                if (!lastFailure.equals(e.getMessage())) {
                    lastFailure = String.valueOf(e.getMessage());
                    alerts.accept(lastFailure + " Trying again.");
                }
            } catch (IOException | InterruptedException | RuntimeException e) {
                alerts.accept("This host has left the pool of the job after an error: " + e);
                supervisor.awaitEndingSignal(RETRY_DELAY);
                return;
            }
        } while (!supervisor.awaitEndingSignal(RETRY_DELAY));
    }

    private void runOnce() throws IOException, InterruptedException {
        Member first = currentMember();
        host.restoreRoot(root);
        try (StateDirectory directory = StateDirectory.open(root, first.pool(), first.instanceId(), reporter)) {
            if (directory.isNew() && supervisor.awaitEndingSignal(firstDelay(first))) {
                return;
            }
            int status = newExecution(directory).executeBesideOthers(supervisor, runConfig, host.coordinator());
            if (program.hasLeft()) {
                directory.deleteFiles();
            } else if (status == ExitStatus.SUPERSEDED.code() && !supervisor.awaitEndingSignal(Duration.ZERO)) {
                superseded = true;
                alerts.accept("This instance was evicted or replaced. It runs the job again after a restart.");
            }
        }
    }

    /**
     * The first instance that checks in becomes primary. So each host waits the longer the less the pool prefers it: new
     * jobs then spread over hosts that read the file at about the same time.
     */
    private static Duration firstDelay(Member member) {
        return SPREAD_WINDOW
                .multipliedBy(Math.floorMod(-member.effectivePriority(), 1_000))
                .dividedBy(1_000);
    }

    private synchronized Member currentMember() {
        return member;
    }

    private synchronized RunExecution newExecution(StateDirectory directory) {
        execution = Optional.of(
                new RunExecution(host.context(), member, directory, Optional.empty(), Optional.empty(), reporter));
        return execution.get();
    }
}
