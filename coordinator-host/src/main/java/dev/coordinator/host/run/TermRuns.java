package dev.coordinator.host.run;

import static com.google.common.collect.Comparators.min;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.host.guard.GuardedProcess;
import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import dev.coordinator.host.run.HostJobs.JobRole;
import dev.coordinator.host.run.RunExecution.RunConfig;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The runs of jobs in one term, each under a guard of its own. No method waits for a run: {@link TermProcesses} calls
 * {@link #tend} around each pause, under the monitor of the {@link Supervisor}.
 */
final class TermRuns {

    /** A job that leaves a process behind with every run must not fill the host. Beyond this, the oldest is stopped. */
    private static final int MAX_BACKGROUND_RUNS = 100;

    /** Between these, the guards of the other processes get their deadlines. */
    private static final int MAX_STARTS_AT_ONCE = 8;

    /** How long a run is tried whose process the host can't start. Meanwhile it is shown as running. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private record FailedAttempts(long firstNanos, long lastNanos) {}

    private final HostJobs jobs;
    private final RunConfig config;
    private final PrimaryTerm term;
    private final TermProcesses processes;
    private final Membership membership;
    private final Epoch epoch;
    private final Time time;
    private final Map<ActiveRun, GuardedProcess> started = new LinkedHashMap<>();
    private final Map<ActiveRun, FailedAttempts> failedAttempts = new HashMap<>();
    private boolean hasBegun;
    private OptionalInt statusAtStop = OptionalInt.empty();

    /** The runs that were in progress when a signal to exit arrived; empty without one. */
    private Optional<Set<ActiveRun>> beforeExit = Optional.empty();

    TermRuns(
            HostJobs jobs,
            RunConfig config,
            PrimaryTerm term,
            TermProcesses processes,
            Membership membership,
            Epoch epoch,
            Time time) {
        this.jobs = jobs;
        this.config = config;
        this.term = term;
        this.processes = processes;
        this.membership = membership;
        this.epoch = epoch;
        this.time = time;
    }

    /** Lets runs start. Call it after the hook. */
    void begin() {
        hasBegun = true;
    }

    /** Prepares an exit like a planned move: other jobs continue until the present runs have ended, and then none starts. */
    void finish() {
        beforeExit = Optional.of(new HashSet<>(runs().toList()));
    }

    /** Names a job that has a run in progress or in the background. */
    Optional<String> runningJob() {
        return runs().findFirst().map(ActiveRun::job);
    }

    private Stream<ActiveRun> runs() {
        return Stream.concat(started.keySet().stream(), jobs.confirmed().stream());
    }

    /** The exit status of a scheduled program that the end of the term has cut off. */
    OptionalInt statusAtStop() {
        return statusAtStop;
    }

    boolean hasProcesses() {
        return !started.isEmpty();
    }

    /** Takes the next step of each run. Returns how long they can do without the next call; zero if one has ended. */
    Duration tend() {
        StopDeadlines deadlines = term.currentDeadlines();
        boolean termEnds = term.mustStop(deadlines);
        Duration limit = TermProcesses.REST_INTERVAL;
        for (ActiveRun run : List.copyOf(started.keySet())) {
            limit = min(limit, tend(run, deadlines, termEnds));
        }
        boolean mayStart =
                hasBegun && !term.mustStop(deadlines) && config.work().isRunning();
        boolean continues =
                beforeExit.map(earlier -> runs().anyMatch(earlier::contains)).orElse(true);
        jobs.admit(mayStart && continues ? Optional.of(epoch) : Optional.empty());
        return min(limit, startConfirmed(mayStart));
    }

    private Duration tend(ActiveRun run, StopDeadlines deadlines, boolean termEnds) {
        GuardedProcess process = Objects.requireNonNull(started.get(run));
        if (!process.hasLiveProcess()) {
            started.remove(run);
            processes.forget(process);
            end(run, process);
            return Duration.ZERO;
        }
        if (termEnds
                || run.mustStop()
                || process.isUnguarded()
                || process.killDeadline().isPresent()) {
            return processes.continueStop(process);
        }
        if (!run.isInBackground() && !process.isAlive() && !process.wasCutOff() && !process.isPastDeadline()) {
            run.continueInBackground(process, hasDoubt());
            limitBackground(run.job());
        }
        process.extendDeadlines(deadlines);
        if (jobs.role() == JobRole.PROGRAM && !run.isInBackground()) {
            processes.forwardSignals(process);
        }
        return processes.pauseFor(process);
    }

    private void limitBackground(String job) {
        List<ActiveRun> background = started.keySet().stream()
                .filter(run -> run.job().equals(job) && run.isInBackground() && !run.mustStop())
                .toList();
        if (background.size() > MAX_BACKGROUND_RUNS) {
            background.getFirst().crowdOut(MAX_BACKGROUND_RUNS);
        }
    }

    private void end(ActiveRun run, GuardedProcess process) {
        if (!process.hasStarted()) {
            retryOrFail(run, whyNotStarted(process));
            return;
        }
        failedAttempts.remove(run);
        if (jobs.role() == JobRole.PROGRAM) {
            process.startFailure().ifPresentOrElse(config.readiness()::failed, config.readiness()::succeeded);
            if (process.wasCutOff() && term.isInPlannedStop()) {
                statusAtStop = OptionalInt.of(process.exitStatus());
            }
            if (process.startFailure().isPresent() || process.isUnguarded()) {
                term.stopFor(StopReason.UNGUARDED);
            }
        }
        run.end(process, process.startFailure().isPresent() || hasDoubt());
    }

    private static String whyNotStarted(GuardedProcess process) {
        try {
            process.requireWorkingGuard();
            return "its guard did not start in time";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Whether this host's start check has found an obstacle, and that of a standby has not. */
    private boolean hasDoubt() {
        return config.readiness().doubt().isPresent()
                && !JobChannel.of(membership).requests().requests().getNoStandbyWithoutDoubt();
    }

    private Duration startConfirmed(boolean mayStart) {
        Duration limit = TermProcesses.REST_INTERVAL;
        int starts = 0;
        for (ActiveRun run : List.copyOf(jobs.confirmed())) {
            if (starts == MAX_STARTS_AT_ONCE) {
                return Duration.ofMillis(1);
            }
            if (!mayStart || run.mustStop() || !run.epoch().equals(epoch)) {
                jobs.confirmed().remove(run);
                failedAttempts.remove(run);
                run.takeBack();
                limit = Duration.ZERO;
            } else if (isAttemptDue(run)) {
                jobs.confirmed().remove(run);
                start(run);
                starts++;
            }
        }
        return limit;
    }

    private boolean isAttemptDue(ActiveRun run) {
        FailedAttempts earlier = failedAttempts.get(run);
        return earlier == null || time.since(earlier.lastNanos()).compareTo(RETRY_DELAY) >= 0;
    }

    private void start(ActiveRun run) {
        if (!failedAttempts.containsKey(run)) {
            run.logStart();
        }
        try {
            started.put(run, processes.start(run.process()));
        } catch (IOException e) {
            retryOrFail(run, String.valueOf(e.getMessage()));
        }
    }

    private void retryOrFail(ActiveRun run, String reason) {
        long now = time.nanoTime();
        FailedAttempts earlier = failedAttempts.remove(run);
        if (run.mustStop() || term.mustStop(term.currentDeadlines())) {
            run.takeBack();
            return;
        }
        boolean failsTerm = jobs.role() == JobRole.PROGRAM;
        if (failsTerm) {
            config.readiness().failed(reason);
        }
        long first = earlier == null ? now : earlier.firstNanos();
        if (time.since(first).compareTo(START_TIMEOUT) < 0) {
            run.logFailedAttempt(reason);
            failedAttempts.put(run, new FailedAttempts(first, now));
            jobs.confirmed().add(run);
            return;
        }
        if (failsTerm) {
            term.stopFor(StopReason.UNGUARDED);
        }
        if (failsTerm && !membership.status().nextInLine().isEmpty()) {
            run.takeBack();
        } else {
            run.failToStart(reason, true);
        }
    }

    /** Kills the runs that an internal error has left. No process may be alive when the lease is released. */
    void close() {
        jobs.admit(Optional.empty());
        jobs.takeBackAll();
        started.forEach((run, process) -> {
            processes.kill(process);
            run.abandon();
        });
        started.clear();
    }
}
