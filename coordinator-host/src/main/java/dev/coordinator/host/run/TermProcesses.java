package dev.coordinator.host.run;

import static com.google.common.collect.Comparators.max;
import static com.google.common.collect.Comparators.min;

import dev.coordinator.client.Registration;
import dev.coordinator.host.guard.DaemonReport;
import dev.coordinator.host.guard.GuardRequest;
import dev.coordinator.host.guard.GuardedProcess;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.host.guard.ProgramRecords;
import dev.coordinator.host.guard.SignalScope;
import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import dev.coordinator.host.guard.SurvivorReport;
import dev.coordinator.host.guard.UptimeClock;
import dev.coordinator.host.run.PrimaryTerm.TermContext;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The processes of one epoch as primary: the program or hook in the foreground, and the {@link TermRuns} beside it.
 * Each has its own guard. All methods run under the monitor of the {@link Supervisor}.
 *
 * <p>No method returns a process as ended while its work lives, however long that takes. So the lease is
 * never released before the work has ended.
 */
final class TermProcesses {

    /** Pause while something is about to happen: a start, a stop or a deadline. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Longest pause at other times, unless the term is idle. Whatever needs a quick reaction wakes the supervisor. */
    static final Duration REST_INTERVAL = Duration.ofSeconds(1);

    /** How late the guard may kill a program before the supervisor checks that guard, in hundredths of a second. */
    private static final int GUARD_GRACE = 10;

    /** How long after KILL a process counts as one that can't be stopped, in hundredths of a second. */
    private static final int SURVIVOR_DELAY = 200;

    /** After a success, what is left may end without a signal, as the {@code tee} of a script does. */
    private static final Duration LEFTOVER_GRACE = Duration.ofSeconds(1);

    private final PrimaryTerm term;
    private final Supervisor supervisor;
    private final ReceivedSignals signals;
    private final SignalScope signalScope;
    private final ProgramGuard guard;
    private final ProgramRecords records;
    private final DaemonReport daemons;
    private final ProgramFiles files;
    private final SurvivorReport survivors;
    private final UptimeClock uptimeClock;
    private final Time time;
    private Optional<TermRuns> runs = Optional.empty();

    private Optional<GuardedProcess> foreground = Optional.empty();
    private Optional<Registration> providedFiles = Optional.empty();

    TermProcesses(
            PrimaryTerm term,
            Supervisor supervisor,
            TermContext context,
            ProgramFiles files,
            SurvivorReport survivors,
            DaemonReport daemons) {
        this.term = term;
        this.supervisor = supervisor;
        this.signals = context.signals();
        this.signalScope = context.config().surroundings().signalScope();
        this.guard = context.config().guard().get();
        this.records = new ProgramRecords(context.config().programLock());
        this.daemons = daemons;
        this.files = files;
        this.survivors = survivors;
        this.uptimeClock = context.uptimeClock();
        this.time = context.time();
    }

    /**
     * Runs a program or a hook until all its processes have ended. What it leaves behind is stopped.
     *
     * @throws IOException if this host can't start it now
     */
    GuardedProcess runToEnd(ProcessSpec spec, Duration longest) throws IOException {
        long[] end = {time.nanoTime() + longest.toNanos()};
        return run(spec, process -> {
            follow(process, () -> {
                if (!process.hasStarted()) {
                    end[0] = time.nanoTime() + longest.toNanos();
                }
                return Duration.ofNanos(end[0] - time.nanoTime());
            });
            awaitLeftovers(process);
            finish(process);
        });
    }

    private void awaitLeftovers(GuardedProcess process) {
        long start = time.nanoTime();
        while (process.exitStatus() == 0
                && process.hasLiveProcess()
                && mayContinue(process, time.since(start).compareTo(LEFTOVER_GRACE) >= 0)) {
            pause(POLL_INTERVAL);
        }
    }

    /** Looks after these runs around each pause. */
    void tend(TermRuns termRuns) {
        runs = Optional.of(termRuns);
    }

    private GuardedProcess run(ProcessSpec spec, Consumer<GuardedProcess> supervision) throws IOException {
        try {
            GuardedProcess process = start(spec);
            foreground = Optional.of(process);
            try {
                supervision.accept(process);
            } catch (RuntimeException | Error unexpected) {
                kill(process);
                throw unexpected;
            }
            process.requireWorkingGuard();
            return process;
        } finally {
            foreground = Optional.empty();
            updateFiles();
        }
    }

    /** @throws IOException if this host can't start it now */
    GuardedProcess start(ProcessSpec spec) throws IOException {
        if (providedFiles.isEmpty()) {
            providedFiles = Optional.of(files.provide());
        }
        GuardRequest request = spec.service().isPresent()
                ? spec.service().get().prepare(guard, spec.environment(), term.stopTime())
                : new GuardRequest(spec, term.stopTime());
        GuardedProcess.Listeners listeners = new GuardedProcess.Listeners(
                term::wake, daemon -> daemons.add(daemon, spec), stopped -> daemons.addStopped(stopped, spec));
        GuardedProcess process = new GuardedProcess(guard, spec, term.currentDeadlines(), listeners, uptimeClock, time);
        try {
            records.add(process, request);
        } catch (IOException e) {
            process.abandon();
            throw e;
        }
        process.begin(request);
        return process;
    }

    /** @param remaining returns the time until the process must stop, apart from the lease */
    private void follow(GuardedProcess process, Supplier<Duration> remaining) {
        try (WallClockAlarm alarm = new WallClockAlarm(term::wake, time)) {
            while (process.isAlive()) {
                Duration left = remaining.get();
                if (mayContinue(process, !left.isPositive())) {
                    forwardSignals(process);
                    alarm.ringIn(process.guardedTime());
                    pause(process.hasStarted() ? min(pauseFor(process), pauseBefore(left)) : pauseFor(process));
                } else {
                    pause(continueStop(process));
                }
            }
        }
    }

    /** Passes the current deadlines to the guard, and returns true, unless the process must stop. */
    private boolean mayContinue(GuardedProcess process, boolean hasOwnReason) {
        StopDeadlines deadlines = term.currentDeadlines();
        if (process.killDeadline().isEmpty() && process.isUnguarded() && !term.mustStop(deadlines)) {
            term.stopFor(StopReason.UNGUARDED);
        }
        if (term.mustStop(deadlines) || hasOwnReason || process.killDeadline().isPresent()) {
            return false;
        }
        process.extendDeadlines(deadlines);
        return true;
    }

    /** Returns how long a process that may continue can do without its next deadlines. */
    Duration pauseFor(GuardedProcess process) {
        // Until the program has started, it is the guard that acts.
        return process.hasStarted() ? pauseBefore(process.guardedTime()) : POLL_INTERVAL.multipliedBy(4);
    }

    void forwardSignals(GuardedProcess process) {
        if (process.hasStarted()) {
            for (Optional<String> signal = signals.nextForProgram();
                    signal.isPresent();
                    signal = signals.nextForProgram()) {
                process.signal(signal.get(), signalScope);
            }
        }
    }

    /**
     * Pauses get shorter as a deadline comes closer, so that a late renewal still reaches the guard in time. That also holds for an idle
     * term, because the event of a renewal needs a thread, which the host may refuse.
     */
    private Duration pauseBefore(Duration untilDeadline) {
        Duration pause = supervisor
                .idleTime()
                .map(longest -> min(longest, untilDeadline.dividedBy(2)))
                .orElseGet(() -> min(REST_INTERVAL, untilDeadline.dividedBy(20)));
        return max(POLL_INTERVAL, pause);
    }

    /** Begins to stop a process, or takes the next step. Returns the time until the one after that. */
    Duration continueStop(GuardedProcess process) {
        long now = uptimeClock.hundredths();
        long wanted = signals.killsNow() ? now : term.wantedKill(now);
        long kill = process.stop(signals.usualEnding(), now, wanted, term.currentDeadlines());
        if (now > kill + GUARD_GRACE) {
            process.enforceStop();
        }
        if (now > kill + SURVIVOR_DELAY) {
            survivors.add(process);
        }
        return survivors.isEmpty() ? POLL_INTERVAL : REST_INTERVAL;
    }

    /** Stops what the first process has left behind, and waits until nothing of it lives. */
    private void finish(GuardedProcess process) {
        boolean wasAskedToStop = process.killDeadline().isPresent();
        while (process.hasLiveProcess()) {
            pause(continueStop(process));
        }
        if (process.isUnguarded()) {
            term.stopFor(StopReason.UNGUARDED);
        } else if (process.wasCutOff() && !wasAskedToStop) {
            term.stopFor(StopReason.LEASE_ENDING);
        }
        forget(process);
    }

    void forget(GuardedProcess ended) {
        ended.awaitLastOutput();
        survivors.remove(ended);
        ended.describeKill().ifPresent(term::noteKill);
    }

    /** Pauses, and looks after the runs before and afterwards. */
    void pause(Duration longest) {
        Duration limit = tendRuns();
        if (!limit.isZero()) {
            supervisor.pause(min(longest, limit));
            tendRuns();
        }
    }

    private Duration tendRuns() {
        Duration limit = runs.map(TermRuns::tend).or(supervisor::idleTime).orElse(REST_INTERVAL);
        updateFiles();
        return limit;
    }

    /** Waits until the runs have ended. Call it when they must stop. */
    void awaitEndOfRuns() {
        while (runs.flatMap(TermRuns::runningJob).isPresent()) {
            pause(REST_INTERVAL);
        }
    }

    /** Call it when the term has ended, also by an internal error. */
    void close() {
        runs.ifPresent(TermRuns::close);
        runs = Optional.empty();
        updateFiles();
    }

    /** Kills the process and waits for its end, whatever the state of clock and lease. */
    void kill(GuardedProcess process) {
        process.kill();
        while (process.hasLiveProcess()) {
            supervisor.pause(POLL_INTERVAL);
            process.enforceStop();
        }
    }

    /** Records the processes for the next incarnation, and removes the program's files when no process needs them. */
    private void updateFiles() {
        records.update();
        if (foreground.isEmpty() && runs.filter(TermRuns::hasProcesses).isEmpty()) {
            providedFiles.ifPresent(Registration::close);
            providedFiles = Optional.empty();
        }
    }
}
