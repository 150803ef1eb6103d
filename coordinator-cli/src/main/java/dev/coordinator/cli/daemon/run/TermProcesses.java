package dev.coordinator.cli.daemon.run;

import static com.google.common.collect.Comparators.max;
import static com.google.common.collect.Comparators.min;

import dev.coordinator.cli.daemon.run.ProgramSessions.ProcessSession;
import dev.coordinator.cli.daemon.run.StopTimeBudget.StopDeadlines;
import dev.coordinator.client.Registration;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The processes of one epoch as primary: the program or hook in the foreground, and earlier runs of a job that still work in
 * the background. Each has its own watchdog. All methods run on the thread of the {@link Supervisor}.
 *
 * <p>No method returns a process as ended while one of its sessions lives, however long that takes. So the lease is
 * never released before the work has ended.
 */
final class TermProcesses {

    /** Pause while something is about to happen: a start, a stop or a deadline. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Longest pause at other times. Whatever needs a quick reaction wakes the supervisor. */
    static final Duration REST_INTERVAL = Duration.ofSeconds(1);

    /** How late the watchdog may kill a program before the supervisor does, in hundredths of a second. */
    private static final int WATCHDOG_GRACE = 10;

    /** How long after KILL a process counts as one that can't be stopped, in hundredths of a second. */
    private static final int SURVIVOR_DELAY = 200;

    /** How long a run is watched closely after its command has ended: the last process of a pipe usually follows at once. */
    private static final int LEFTOVER_DELAY = 30;

    /** The lease, as the processes see it. */
    interface LeaseTerm {

        /** Deadlines by the current lease; without a lease, now. */
        StopDeadlines currentDeadlines();

        /** Whether all processes must stop. It stays true. */
        boolean mustStop(StopDeadlines deadlines);

        /** Lets all processes stop, for this reason unless there is one already. */
        void stopFor(String reason);

        /** Time from TERM to KILL for a stop that begins now. */
        Duration stopTime();

        /** Whether a second signal has asked to kill the processes at once. */
        boolean killsNow();

        /** The signal that is ending coordctl, if it is one that programs know. */
        Optional<String> endingSignal();

        /** Takes the next signal to pass on to the program. */
        Optional<String> nextSignal();

        /** Waits, or less if there is an event. */
        void pause(Duration longest);

        /** Ends the current pause. Any thread may call it. */
        void wake();
    }

    /** @param onEnd receives whether the work was cut off */
    private record BackgroundRun(
            WatchedProcess process, BooleanSupplier mustStop, Consumer<Boolean> onEnd, long since) {}

    private final LeaseTerm term;
    private final Path lock;
    private final ProgramFiles files;
    private final SurvivorReport survivors;
    private final UptimeClock uptimeClock;
    private final Time time;
    private final List<BackgroundRun> background = new ArrayList<>();

    private Optional<WatchedProcess> foreground = Optional.empty();
    private Optional<Registration> providedFiles = Optional.empty();
    private List<ProcessSession> recordedSessions = List.of();

    TermProcesses(
            LeaseTerm term,
            Path lock,
            ProgramFiles files,
            SurvivorReport survivors,
            UptimeClock uptimeClock,
            Time time) {
        this.term = term;
        this.lock = lock;
        this.files = files;
        this.survivors = survivors;
        this.uptimeClock = uptimeClock;
        this.time = time;
    }

    /**
     * Runs a program or a hook until all its processes have ended. What it leaves behind is stopped.
     *
     * @throws IOException if this host can't start it now
     */
    WatchedProcess runToEnd(ProcessSpec spec, boolean disguisesWork, Duration longest) throws IOException {
        long[] end = {time.nanoTime() + longest.toNanos()};
        return run(spec, disguisesWork, process -> {
            follow(process, () -> {
                if (!process.hasStarted()) {
                    end[0] = time.nanoTime() + longest.toNanos();
                }
                return Duration.ofNanos(end[0] - time.nanoTime());
            });
            finish(process);
        });
    }

    /**
     * Runs the command of a job until it exits. What it leaves behind continues in the background, unless the command
     * was cut off.
     *
     * @param onBackgroundEnd called later, if the process {@linkplain #isInBackground is in the background}
     * @throws IOException if this host can't start it now
     */
    WatchedProcess runCommand(ProcessSpec spec, boolean disguisesWork, ActiveRun run, Consumer<Boolean> onBackgroundEnd)
            throws IOException {
        return run(spec, disguisesWork, process -> {
            follow(
                    process,
                    () -> run.mustStop()
                            ? Duration.ZERO
                            : max(POLL_INTERVAL, run.remainingTime().orElse(Duration.ofDays(1))));
            if (process.killDeadline().isEmpty() && !process.isPastDeadline() && process.hasLiveProcess()) {
                background.add(new BackgroundRun(process, run::mustStop, onBackgroundEnd, uptimeClock.hundredths()));
            } else {
                finish(process);
            }
        });
    }

    boolean isInBackground(WatchedProcess process) {
        return background.stream().anyMatch(run -> run.process().equals(process));
    }

    private WatchedProcess run(ProcessSpec spec, boolean disguisesWork, Consumer<WatchedProcess> supervision)
            throws IOException {
        try {
            if (providedFiles.isEmpty()) {
                providedFiles = Optional.of(files.provide());
            }
            WatchedProcess process = WatchedProcess.start(
                    spec, disguisesWork, lock, term.stopTime(), term.currentDeadlines(), uptimeClock, time);
            foreground = Optional.of(process);
            try {
                supervision.accept(process);
            } catch (RuntimeException | Error unexpected) {
                kill(process);
                throw unexpected;
            }
            return process;
        } finally {
            foreground = Optional.empty();
            updateFiles();
        }
    }

    /** @param remaining returns the time until the process must stop, apart from the lease */
    private void follow(WatchedProcess process, Supplier<Duration> remaining) {
        CompletableFuture<Void> unused = process.process().onExit().thenRun(term::wake);
        process.onEndOfWatchdog(term::wake);
        try (WallClockAlarm alarm = new WallClockAlarm(term::wake, time)) {
            while (process.isAlive()) {
                Duration left = remaining.get();
                if (mayContinue(process, left.isZero() || left.isNegative())) {
                    forwardSignals(process);
                    Duration untilStop = process.guardedTime();
                    alarm.ringIn(untilStop);
                    // Until the program has started, it is the watchdog that acts.
                    pause(process.hasStarted() ? pauseBefore(min(untilStop, left)) : POLL_INTERVAL.multipliedBy(4));
                } else {
                    continueStop(process);
                    pauseWhileStopping();
                }
            }
        }
    }

    /** Passes the current deadlines to the watchdog, and returns true, unless the process must stop. */
    private boolean mayContinue(WatchedProcess process, boolean hasOwnReason) {
        StopDeadlines deadlines = term.currentDeadlines();
        if (process.killDeadline().isEmpty() && process.isUnwatched() && !term.mustStop(deadlines)) {
            term.stopFor(Supervisor.UNGUARDED);
        }
        if (term.mustStop(deadlines) || hasOwnReason || process.killDeadline().isPresent()) {
            return false;
        }
        process.extendDeadlines(deadlines);
        return true;
    }

    private void forwardSignals(WatchedProcess process) {
        if (process.hasStarted()) {
            for (Optional<String> signal = term.nextSignal(); signal.isPresent(); signal = term.nextSignal()) {
                process.signal(signal.get());
            }
        }
    }

    /** Pauses get shorter as a deadline comes closer, so that a late renewal still reaches the watchdog in time. */
    private static Duration pauseBefore(Duration untilDeadline) {
        return max(POLL_INTERVAL, min(REST_INTERVAL, untilDeadline.dividedBy(20)));
    }

    /** Begins to stop a process, or takes the next step. */
    private void continueStop(WatchedProcess process) {
        long now = uptimeClock.hundredths();
        long planned = process.killDeadline().orElse(now + StopTimeBudget.hundredths(term.stopTime()));
        long kill = Math.min(
                planned,
                term.killsNow() ? now : Math.max(now, term.currentDeadlines().killAt()));
        process.stop(term.endingSignal(), kill);
        if (now > kill + WATCHDOG_GRACE) {
            process.killWithoutWatchdog();
        }
        if (now > kill + SURVIVOR_DELAY) {
            survivors.add(process);
        }
    }

    private void pauseWhileStopping() {
        pause(survivors.isEmpty() ? POLL_INTERVAL : REST_INTERVAL);
    }

    /** Stops what the first process has left behind, and waits until nothing of it lives. */
    private void finish(WatchedProcess process) {
        boolean wasAskedToStop = process.killDeadline().isPresent();
        process.stopLeftovers();
        while (process.hasLiveProcess()) {
            continueStop(process);
            pauseWhileStopping();
        }
        if (process.finish() && !wasAskedToStop) {
            term.stopFor("LEASE_ENDING");
        }
        while (!process.survivors().isEmpty()) { // Only the watchdog had found them.
            continueStop(process);
            pauseWhileStopping();
        }
        survivors.remove(process);
    }

    /** Pauses, and looks after the runs in the background before and afterwards. */
    void pause(Duration longest) {
        int runs = background.size();
        Duration limit = tendBackground();
        if (background.size() == runs) {
            term.pause(min(longest, limit));
            tendBackground();
        }
    }

    /** Returns how long the runs can do without the next call. */
    private Duration tendBackground() {
        Duration limit = REST_INTERVAL;
        for (BackgroundRun run : List.copyOf(background)) {
            WatchedProcess process = run.process();
            if (!process.hasLiveProcess() && hasEndedForGood(process)) {
                background.remove(run);
                survivors.remove(process);
                run.onEnd().accept(process.wasBackgroundCutOff());
            } else if (mayContinue(process, run.mustStop().getAsBoolean())) {
                boolean isNew = uptimeClock.hundredths() < run.since() + LEFTOVER_DELAY;
                limit = min(limit, isNew ? POLL_INTERVAL : pauseBefore(process.guardedTime()));
            } else {
                continueStop(process);
                limit = min(limit, survivors.isEmpty() ? POLL_INTERVAL : REST_INTERVAL);
            }
        }
        updateFiles();
        return limit;
    }

    /** The watchdog may have found a session that this process has missed. */
    private static boolean hasEndedForGood(WatchedProcess process) {
        process.finish();
        return process.survivors().isEmpty();
    }

    /** Waits until the runs in the background have ended. Call it when they must stop. */
    void awaitEndOfBackground() {
        while (!background.isEmpty()) {
            pause(REST_INTERVAL);
        }
    }

    /**
     * Kills the runs in the background after an internal error, which releases the lease. No process may be alive then.
     */
    void killBackground() {
        while (!background.isEmpty()) {
            kill(background.remove(0).process());
        }
        updateFiles();
    }

    /** Kills the process and waits for its end, whatever the state of clock and lease. */
    private void kill(WatchedProcess process) {
        try {
            process.kill();
        } catch (RuntimeException noClock) {
            process.killWithoutWatchdog(); // A command to the watchdog needs a reading of the clock.
        }
        term.pause(POLL_INTERVAL);
        while (process.hasLiveProcess()) {
            process.killWithoutWatchdog();
            term.pause(POLL_INTERVAL);
        }
        process.finish();
    }

    /** Records the sessions for the next incarnation, and removes the program's files when no process needs them. */
    private void updateFiles() {
        List<ProcessSession> sessions = Stream.concat(
                        foreground.stream()
                                .flatMap(process -> process.sessions().stream()
                                        .filter(session -> session.id()
                                                != process.process().pid())),
                        background.stream().flatMap(run -> run.process().sessions().stream()))
                .toList();
        if (!sessions.equals(recordedSessions) && SessionRecord.tryWrite(lock, sessions)) {
            recordedSessions = sessions;
        }
        if (foreground.isEmpty() && background.isEmpty()) {
            providedFiles.ifPresent(Registration::close);
            providedFiles = Optional.empty();
        }
    }
}
