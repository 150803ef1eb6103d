package dev.coordinator.host.run;

import dev.coordinator.client.Member;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.host.guard.Detachment;
import dev.coordinator.host.guard.Login;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.StopBudgets;
import dev.coordinator.host.guard.SurvivorReport;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.host.run.RunExecution.RunConfig;
import dev.coordinator.host.run.ScheduledProgram.JobVersion;
import dev.coordinator.host.startcheck.StartNeed;
import dev.coordinator.host.state.StateDirectory;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.v1.HostProblem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** One job of a {@link JobHost}: what {@code coordctl run --schedule} does, in steps on the {@link JobThreads}. */
public final class SupervisedJob {

    /** Delay before another attempt, if the job can't join its pool: for example, its last program is still alive. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** Range over which the hosts delay their first check-in for a new job. */
    private static final Duration SPREAD_WINDOW = Duration.ofSeconds(2);

    /**
     * What a job runs, and when.
     *
     * @param needs what this host checks in order to know that it could start the job
     */
    public record JobSpec(
            Member member,
            JobDefinition definition,
            List<String> command,
            Login login,
            Daemons daemons,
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
    private final Steps steps = new Steps();

    private Member member;
    private Optional<RunExecution> execution = Optional.empty();
    private volatile boolean superseded;
    private volatile boolean ended;
    private volatile Optional<String> survivorOfEarlierProcess = Optional.empty();

    SupervisedJob(
            JobHost host,
            JobSpec spec,
            RunObjection objection,
            StopBudgets budget,
            Consumer<String> reporter,
            Consumer<String> alerts) {
        this.alerts = alerts;
        this.host = host;
        this.reporter = reporter;
        this.member = spec.member();
        this.root = host.rootFor(member, reporter);
        ProcessSpec process = process(spec, root);
        this.program = new ScheduledProgram(
                new JobVersion(spec.definition(), process, spec.settings()),
                objection,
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
                ProgramWork.unwatched(),
                Optional.of(program),
                host.newReadiness(spec.needs(), alerts),
                budget,
                host::guard,
                StateDirectory.programLock(root, member.pool(), member.instanceId()),
                RunSurroundings.PLAIN);
        this.supervisor =
                new Supervisor(runConfig, reporter, alerts, host.context().time());
        supervisor.onEvent(() -> host.threads().wake(steps));
    }

    private static ProcessSpec process(JobSpec spec, Path root) {
        String pool = spec.member().pool();
        String instance = spec.member().instanceId();
        Map<String, String> environment =
                new TreeMap<>(ProcessSpec.instanceEnvironment(pool, instance, Optional.empty()));
        environment.put(
                "COORDINATOR_CHECKPOINT",
                CheckpointExchange.command(StateDirectory.checkpointDirectory(root, pool, instance))
                        .toString());
        return ProcessSpec.job(spec.command(), environment, spec.detachment(), spec.login(), spec.daemons());
    }

    public void start() {
        host.threads().add(steps);
    }

    /** Changes the job from its next run on. It also takes back a {@link #remove} that is not complete. */
    public synchronized void replace(JobSpec spec) {
        member = spec.member();
        program.replace(new JobVersion(spec.definition(), process(spec, root), spec.settings()));
        runConfig.readiness().setNeeds(spec.needs());
        execution.ifPresent(each -> each.update(spec.member()));
        host.threads().wake(steps);
    }

    /** Lets a current run finish, starts no other, and leaves the pool. */
    public void remove() {
        program.remove();
        runConfig.readiness().setNeeds(List.of()); // Only an electable instance can delete the record.
        host.threads().wake(steps);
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
        boolean hasJoined = execution.filter(RunExecution::hasJoined).isPresent();
        return hasJoined ? Optional.empty() : survivorOfEarlierProcess.map(SurvivorReport::problem);
    }

    public boolean hasEnded() {
        return ended;
    }

    /** Whether it has ended because another process has taken its instance id, or an operator has evicted it. */
    public boolean wasSuperseded() {
        return superseded;
    }

    /** The way of the job: it opens its state directory, waits a moment if it is new, joins its pool, and advances. */
    private final class Steps implements JobThreads.Stepper {

        private Optional<StateDirectory> directory = Optional.empty();
        private Optional<RunExecution.SteppedIncarnation> incarnation = Optional.empty();
        private OptionalLong waitsUntilNanos = OptionalLong.empty();
        private boolean hasFailed;
        private String lastRejection = "";

        @Override
        public boolean needsStep() {
            return incarnation
                    .filter(joined -> joined.isNewlyRegistered() || program.isRestOver(joined.membership()))
                    .isPresent();
        }

        @Override
        public boolean step() {
            boolean continues = false;
            try {
                continues = tryStep();
                return continues;
            } finally {
                if (!continues) {
                    end();
                }
            }
        }

        private boolean tryStep() {
            if (incarnation.isEmpty() && supervisor.awaitEndingSignal(Duration.ZERO)) {
                return false;
            }
            if (waitsUntilNanos.isPresent() && host.context().time().nanoTime() - waitsUntilNanos.getAsLong() < 0) {
                return true;
            }
            try {
                return !hasFailed && (incarnation.isPresent() ? advance() : join());
            } catch (RunRejectedException e) {
                reportRejection(e);
            } catch (IOException | InterruptedException | RuntimeException e) {
                alerts.accept("This host has left the pool of the job after an error: " + e);
                hasFailed = true;
            }
            release();
            waitFor(RETRY_DELAY);
            return true;
        }

        private boolean join() throws IOException, InterruptedException {
            if (directory.isEmpty()) {
                Member first = currentMember();
                host.restoreRoot(root);
                directory = Optional.of(StateDirectory.open(root, first.pool(), first.instanceId(), reporter));
                if (directory.get().isNew()) {
                    waitFor(firstDelay(first));
                    return true;
                }
            }
            incarnation = newExecution(directory.get()).joinBesideOthers(supervisor, runConfig, host.coordinator());
            return incarnation.isPresent() && advance();
        }

        private boolean advance() throws IOException {
            OptionalInt status = incarnation.orElseThrow().advance();
            if (status.isEmpty()) {
                if (supervisor.awaitsLongerLease()) {
                    host.threads().wakeAfter(TermProcesses.POLL_INTERVAL, this);
                }
                return true;
            }
            leavePool();
            if (program.hasLeft()) {
                directory.orElseThrow().deleteFiles();
            } else if (status.getAsInt() == ExitStatus.SUPERSEDED.code()
                    && !supervisor.awaitEndingSignal(Duration.ZERO)) {
                superseded = true;
                alerts.accept("This instance was evicted or replaced. It runs the job again after a restart.");
            }
            return false;
        }

        private void waitFor(Duration delay) {
            waitsUntilNanos = OptionalLong.of(host.context().time().nanoTime() + delay.toNanos());
            host.threads().wakeAfter(delay, this);
        }

        private void reportRejection(RunRejectedException e) {
            survivorOfEarlierProcess = e instanceof RunRejectedException.EarlierProgramLives
                    ? Optional.ofNullable(e.getMessage())
                    : Optional.empty();
            if (!lastRejection.equals(e.getMessage())) {
                lastRejection = String.valueOf(e.getMessage());
                alerts.accept(lastRejection + " Trying again.");
            }
        }

        private void leavePool() {
            Optional<RunExecution.SteppedIncarnation> joined = incarnation;
            incarnation = Optional.empty();
            joined.ifPresent(RunExecution.SteppedIncarnation::close);
        }

        private void release() {
            Optional<StateDirectory> opened = directory;
            directory = Optional.empty();
            try {
                leavePool();
            } finally {
                opened.ifPresent(StateDirectory::close);
            }
        }

        private void end() {
            try {
                release();
            } finally {
                ended = true;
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
