package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.daemon.run.ProcessTable.ProcessStat;
import dev.coordinator.cli.daemon.run.ProgramSessions.ProcessSession;
import dev.coordinator.cli.daemon.run.StopTimeBudget.StopDeadlines;
import dev.coordinator.cli.daemon.run.Watchdog.EndedAtDeadline;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Program in its own session and process group, under a watchdog process.
 *
 * <p>It starts as a shell ({@code program.sh}) that waits for a start token in the program's {@link
 * ProcessGroupRecord}, and then becomes the program. The token is written once the watchdog watches; if coordctl dies
 * before, the shell exits. The shell locks the record's file, and the program keeps the lock through the open file. The run
 * of a job only has the file open. {@link ProgramSessions} decides which other processes belong to the program.
 */
final class WatchedProcess {

    /**
     * Minimum extension of the deadlines that is sent to the watchdog, in hundredths of a second; less is rounding of
     * the clock.
     */
    private static final int MIN_EXTENSION = 10;

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Maximum time that a started program may run without a watchdog, in hundredths of a second. If coordctl dies in
     * this time, nothing ends the program.
     */
    private static final int MAX_UNWATCHED = 1_000;

    /** Minimum time between two starts of a watchdog, in case it ends at once. */
    private static final long WATCHDOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Duration KILL_INTERVAL = Duration.ofMillis(100);

    private static final Duration LAST_OUTPUT_TIMEOUT = Duration.ofMillis(200);

    /**
     * Range of the time between two searches for the program's sessions, in hundredths of a second. It grows with the age
     * of the program, which usually starts {@code su} early.
     */
    private static final int MIN_SEARCH_INTERVAL = 50;

    private static final int MAX_SEARCH_INTERVAL = 6_000;

    /** The kernel's default, in nanoseconds. */
    private static final long BASE_TIMER_SLACK = 50_000;

    private final Process process;
    private final ProcessSpec spec;
    private final boolean disguisesWork;
    private final ProgramSessions sessions;
    private final long createdAt;
    private final Path lock;
    private final String startToken;
    private final ProcessGroupRecord record;
    private final Optional<String> stopSignal;
    private final Duration toStop;
    private final UptimeClock uptimeClock;
    private final Time time;
    private final Optional<CountDownLatch> output;
    private Optional<Boolean> finishResult = Optional.empty();
    private Watchdog watchdog;
    private long watchdogStarted;
    private StopDeadlines deadlines;
    private long watchedUntil;
    private Optional<String> sentStopSignal = Optional.empty();
    private boolean started;
    private boolean cutOff;
    private boolean backgroundCutOff;
    private boolean finished;

    private long nextSearchAt;
    private List<ProcessStat> lastFound = List.of();
    private List<ProcessSession> sentSessions = List.of();

    /** Whether the last search began after the exit of the first process. */
    private boolean hasSearchedAfterExit;

    /** Whether such a search has found no process. */
    private volatile boolean wasFoundEmpty;

    private Runnable onEndOfWatchdog = () -> {};

    private WatchedProcess(
            Process process,
            ProcessSpec spec,
            boolean disguisesWork,
            Path lock,
            String startToken,
            Duration toStop,
            StopDeadlines deadlines,
            UptimeClock uptimeClock,
            Time time)
            throws IOException {
        this.process = process;
        this.spec = spec;
        this.disguisesWork = disguisesWork;
        this.lock = lock;
        this.startToken = startToken;
        this.stopSignal = spec.stopSignal();
        this.toStop = toStop;
        this.uptimeClock = uptimeClock;
        this.time = time;
        this.deadlines = deadlines;
        this.watchedUntil = deadlines.stopAt();
        this.record = ProcessGroupRecord.of(process.pid());
        this.sessions = new ProgramSessions(
                new ProcessSession(record.group(), record.started()), this::descendsAsOtherUser, this::isDisguisedWork);
        this.createdAt = uptimeClock.hundredths();
        this.nextSearchAt = createdAt + MIN_SEARCH_INTERVAL;
        record.write(lock, "");
        this.output = spec.detachment().map(detachment -> detachment.connect(process));
        this.watchdog = newWatchdog();
    }

    /**
     * Starts the shell; the program itself starts as soon as a watchdog watches.
     *
     * @param disguisesWork whether even its daemons belong to it: see {@link CommandInspection}
     * @throws IOException when this host can't start it now
     */
    static WatchedProcess start(
            ProcessSpec spec,
            boolean disguisesWork,
            Path lock,
            Duration toStop,
            StopDeadlines deadlines,
            UptimeClock uptimeClock,
            Time time)
            throws IOException {
        String startToken = UUID.randomUUID().toString();
        int lastArguments = InheritedProcessState.rawArgumentCount(spec.command());
        List<String> command = new ArrayList<>(List.of(SystemTool.SETSID.path()));
        command.addAll(SystemTool.startScript(
                (spec.isRunOfJob() ? "coordctl_leaves_unlocked=1\n" : "") + Watchdog.resource("program.sh")));
        command.addAll(List.of(
                "coordctl-run",
                lock.toString(),
                startToken,
                Long.toString(ProcessHandle.current().pid()),
                ignoredSignals(spec),
                Integer.toString(lastArguments)));
        command.addAll(spec.command());
        ProcessBuilder builder = new ProcessBuilder(command)
                .inheritIO()
                .redirectInput(
                        spec.input()
                                ? ProcessBuilder.Redirect.INHERIT
                                : ProcessBuilder.Redirect.from(
                                        Path.of("/dev/null").toFile()));
        InheritedProcessState.restoreEnvironment(builder.environment());
        spec.detachment().ifPresent(detachment -> detachment.prepare(builder));
        builder.environment().putAll(spec.environment());
        Process process = builder.start();
        try {
            return new WatchedProcess(
                    process, spec, disguisesWork, lock, startToken, toStop, deadlines, uptimeClock, time);
        } catch (IOException e) {
            Watchdog.killAll(process); // The watchdog may have started it before it died.
            process.destroyForcibly();
            throw e;
        }
    }

    /**
     * A program ignores what coordctl's caller does. But a job of a crontab never ignores QUIT, as under cron: that is
     * how {@link ProgramSessions} tells a command that was started with {@code &} from a daemon.
     */
    private static String ignoredSignals(ProcessSpec spec) {
        String ignored = InheritedProcessState.ignoredSignals();
        return spec.detachment().isPresent() ? ignored.replaceAll("\\b3\\b", "").strip() : ignored;
    }

    private static String orTerm(Optional<String> stopSignal) {
        return stopSignal.orElse("TERM");
    }

    Process process() {
        return process;
    }

    /** Whether the first process lives. */
    boolean isAlive() {
        return process.isAlive();
    }

    /** Whether any process of the program lives. */
    synchronized boolean hasLiveProcess() {
        if (process.isAlive()) {
            return true;
        }
        if (!started || (hasSearchedAfterExit && sessions.kept().isEmpty())) {
            return false;
        }
        return (hasSearchedAfterExit && lastFound.stream().anyMatch(this::isInKeptSession)) || !search().isEmpty();
    }

    private boolean isInKeptSession(ProcessStat earlier) {
        return ProcessStat.of(earlier.id())
                .filter(now -> now.isAlive() && now.started() == earlier.started())
                .filter(now -> sentSessions.stream().anyMatch(session -> session.id() == now.session()))
                .isPresent();
    }

    /** Finds the live processes, and informs the watchdog of their sessions. */
    private List<ProcessStat> search() {
        boolean hasExited = !process.isAlive();
        lastFound = sessions.find();
        hasSearchedAfterExit = hasExited;
        wasFoundEmpty = hasExited && lastFound.isEmpty();
        List<ProcessSession> kept = sessions.kept();
        if (!kept.equals(sentSessions) && !finished) {
            sentSessions = kept;
            watchdog.setSessions(kept); // A new watchdog receives them at its start.
        }
        return lastFound;
    }

    /** The sessions that are known to belong to the program. */
    List<ProcessSession> sessions() {
        return sessions.kept();
    }

    /** Whether an orphan was started by this program through {@code su}. */
    private boolean descendsAsOtherUser(ProcessStat orphan) {
        try {
            return spec.runsAsOwnUser()
                    && !Files.getOwner(orphan.file("")).equals(Files.getOwner(Path.of("/proc/self")))
                    && descends(orphan);
        } catch (IOException ended) {
            return false;
        }
    }

    /** Watchdogs, hooks and later runs have the lock file too. The leaders of their sessions are children of coordctl. */
    private boolean isDisguisedWork(ProcessStat candidate) {
        return disguisesWork
                && descends(candidate)
                && ProcessStat.of(candidate.session())
                        .filter(leader ->
                                leader.parent() == ProcessHandle.current().pid())
                        .isEmpty();
    }

    /**
     * Whether a process was started by this program. It has the program's variables, or after {@code su -} at least its
     * timer slack (see {@code program.sh}) or its open lock file.
     */
    private boolean descends(ProcessStat candidate) {
        String environment = candidate.environment();
        if (environment.contains("\0COORDINATOR_POOL=")) {
            return spec.isIdentifiedBy(environment);
        }
        try {
            return candidate.timerSlack() == BASE_TIMER_SLACK + record.group() % BASE_TIMER_SLACK + 1
                    || (!wasFoundEmpty
                            && Files.isSameFile(candidate.file("fd/9"), lock)
                            && !mayBeOfLaterRun(candidate));
        } catch (IOException endedOrNotReadable) {
            return false;
        }
    }

    /** All runs of a job have the same lock file. */
    private boolean mayBeOfLaterRun(ProcessStat candidate) throws IOException {
        return ProcessGroupRecord.read(lock)
                .filter(latest -> !latest.equals(record) && latest.started() <= candidate.started())
                .isPresent();
    }

    /** Whether the program itself was started. Before that, only the waiting shell exists. */
    synchronized boolean hasStarted() {
        return started;
    }

    /** Starts the program, unless it runs already or has to stop. */
    private synchronized void startProgram() {
        if (started || sentStopSignal.isPresent() || deadlines.isTimeToStop(uptimeClock.hundredths())) {
            return;
        }
        try {
            record.write(lock, startToken);
            started = true;
        } catch (IOException e) {
            started = false; // Perhaps a full disk. Tried again with the next deadlines.
        }
    }

    /** Extends the deadlines, replaces a dead watchdog, and looks for new sessions. To be called periodically until {@link #stop}. */
    synchronized void extendDeadlines(StopDeadlines newStopDeadlines) {
        boolean later = newStopDeadlines.killAt() >= deadlines.killAt() + MIN_EXTENSION;
        deadlines = later ? newStopDeadlines : deadlines;
        boolean watched = later ? watchdog.extendDeadlines(newStopDeadlines) : watchdog.isAlive();
        if (!watched) {
            replaceWatchdog();
        } else if (watchdog.isWatching()) {
            startProgram();
            watchedUntil = started
                    ? Math.min(deadlines.stopAt(), uptimeClock.hundredths() + MAX_UNWATCHED)
                    : deadlines.stopAt();
        }
        long now = uptimeClock.hundredths();
        if (started && now >= nextSearchAt) {
            nextSearchAt = now + Math.min(MAX_SEARCH_INTERVAL, Math.max(MIN_SEARCH_INTERVAL, (now - createdAt) / 2));
            search();
        }
    }

    /** Runs the action on another thread whenever a watchdog has ended, so that it can be replaced at once. */
    synchronized void onEndOfWatchdog(Runnable action) {
        onEndOfWatchdog = action;
        watchdog.onExit(action);
    }

    /** Time until the watchdog stops the program; zero unless the program runs and a watchdog watches it. */
    synchronized Duration guardedTime() {
        return started && watchdog.isWatching()
                ? Duration.ofMillis(10 * Math.max(0, deadlines.stopAt() - uptimeClock.hundredths()))
                : Duration.ZERO;
    }

    /**
     * Whether the program has been without a watchdog for too long: ten seconds if it was started, otherwise the
     * duration of the lease.
     */
    synchronized boolean isUnwatched() {
        return !watchdog.isWatching() && uptimeClock.hundredths() >= watchedUntil;
    }

    synchronized void signal(String name) {
        if (!watchdog.signal(name)) {
            Watchdog.signalGroup(process.pid(), name);
        }
    }

    /**
     * Asks the program to stop, once. It is killed at {@code kill}, or earlier if a later call says so.
     *
     * @param preferredSignal signal to use if the user has configured none; empty: TERM
     */
    void stop(Optional<String> preferredSignal, long kill) {
        stopWith(orTerm(stopSignal.or(() -> preferredSignal)), kill);
    }

    /** Kills all processes of the program now. */
    void kill() {
        stopWith("KILL", 0);
    }

    private synchronized void stopWith(String signal, long kill) {
        if (sentStopSignal.isPresent() && kill == deadlines.killAt()) {
            return;
        }
        noteCutOff();
        sentStopSignal = Optional.of(signal);
        deadlines = new StopDeadlines(Math.min(deadlines.stopAt(), kill), kill);
        if (!started) {
            process.destroyForcibly();
        } else if (!watchdog.stop(signal, kill) && !replaceWatchdog() && (!finished || signal.equals("KILL"))) {
            Watchdog.signalAll(sessions, signal);
        }
    }

    void killWithoutWatchdog() {
        noteCutOff();
        Watchdog.signalAll(sessions, "KILL");
    }

    /** Whether the watchdog may have begun to stop it. */
    synchronized boolean isPastDeadline() {
        return deadlines.isTimeToStop(uptimeClock.hundredths());
    }

    /** When it is killed; empty until it was asked to stop. */
    synchronized OptionalLong killDeadline() {
        return sentStopSignal.isPresent() ? OptionalLong.of(deadlines.killAt()) : OptionalLong.empty();
    }

    /** Asks the processes to stop that the first one has left behind, once. Call it after that one has ended. */
    synchronized void stopLeftovers() {
        if (finished || !started) {
            return;
        }
        boolean isEmpty = !hasLiveProcess();
        finished = true;

        backgroundCutOff = backgroundCutOff || !isEmpty;
        if (!isEmpty && sentStopSignal.isEmpty()) {
            long kill = Math.min(deadlines.killAt(), uptimeClock.hundredths() + StopTimeBudget.hundredths(toStop));
            sentStopSignal = Optional.of("TERM");
            deadlines = new StopDeadlines(Math.min(deadlines.stopAt(), kill), kill);
        }
        if (!watchdog.stopLeftovers(isEmpty) && !isEmpty) {
            Watchdog.signalAll(sessions, "TERM");
        }
    }

    /**
     * Cleans up after the program has ended: ends the processes that it has left behind, and waits some seconds for that.
     * To wait as long as it takes, first call {@link #stopLeftovers}, and wait until {@link #hasLiveProcess} is false.
     *
     * @return whether the watchdog stopped the program at a deadline, before this process did
     */
    boolean finish() {
        if (finishResult.isEmpty()) {
            finishResult = Optional.of(finishOnce());
        }
        return finishResult.get();
    }

    private boolean finishOnce() {
        if (!hasStarted()) {
            watchdog.kill();
            return false;
        }
        stopLeftovers();
        Optional<EndedAtDeadline> report = watchdog.awaitEnd(toStop.plus(KILL_TIMEOUT), time);
        noteReport(report);
        boolean byClock = report.equals(Optional.of(EndedAtDeadline.FIRST_PROCESS));
        killLeftovers(); // The watchdog may have died, or missed a process that was created during its last look.
        // A process that has left the session may keep the pipe open.
        output.ifPresent(end -> time.awaitUninterruptibly(LAST_OUTPUT_TIMEOUT, end::await));
        try {
            if (ProcessGroupRecord.read(lock).equals(Optional.of(record))) { // Otherwise it is that of a later run.
                ProcessGroupRecord.clear(lock);
            }
        } catch (IOException e) {
            return byClock; // The next incarnation checks the processes, and finds none.
        }
        return byClock;
    }

    /** Its live processes, which should have ended by now. A session that was found to be empty stays empty. */
    List<ProcessStat> survivors() {
        return !hasStarted() || sessions.kept().isEmpty() ? List.of() : sessions.findToStop();
    }

    /** Whether any of its processes still ran when it was told to stop. Call it after {@link #finish}. */
    synchronized boolean wasBackgroundCutOff() {
        return backgroundCutOff;
    }

    /** Whether the program still ran when it was told to stop. Call it after {@link #finish}. */
    synchronized boolean wasCutOff() {
        return cutOff;
    }

    private synchronized void noteCutOff() {
        cutOff = cutOff || record.firstProcessRuns();
        backgroundCutOff = backgroundCutOff || cutOff || hasLiveProcess();
    }

    /** A watchdog that has died without a report may have stopped the program first. */
    private synchronized void noteReport(Optional<EndedAtDeadline> report) {
        EndedAtDeadline ended =
                report.orElseGet(() -> isPastDeadline() ? EndedAtDeadline.FIRST_PROCESS : EndedAtDeadline.NOTHING);
        cutOff = cutOff || ended == EndedAtDeadline.FIRST_PROCESS;
        backgroundCutOff = backgroundCutOff || ended != EndedAtDeadline.NOTHING;
    }

    /**
     * Kills the remaining processes and waits until they are gone: afterwards the lease is released, or the program
     * restarted.
     */
    private void killLeftovers() {
        long end = time.nanoTime() + KILL_TIMEOUT.toNanos();
        while (!survivors().isEmpty() && time.nanoTime() - end < 0) {
            killWithoutWatchdog();
            try {
                time.sleep(KILL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // The processes must end all the same.
            }
        }
    }

    int exitStatus() {
        return process.exitValue();
    }

    private Watchdog newWatchdog() throws IOException {
        watchdogStarted = time.nanoTime();
        sentSessions = sessions.kept();
        return Watchdog.start(
                process.pid(),
                started,
                spec.runsAsOwnUser(),
                disguisesWork ? spec.identifyingVariables() : List.of(),
                sessions,
                lock,
                orTerm(stopSignal),
                toStop,
                deadlines,
                this::startProgram,
                uptimeClock);
    }

    /**
     * Replaces the watchdog at once, but not repeatedly if none can be started. The program continues: see {@link
     * #isUnwatched}.
     */
    private boolean replaceWatchdog() {
        if (finished || time.nanoTime() - watchdogStarted < WATCHDOG_INTERVAL_NANOS || !hasLiveProcess()) {
            return false;
        }
        try {
            watchdog = newWatchdog();
            watchdog.onExit(onEndOfWatchdog);
            sentStopSignal.ifPresent(signal -> watchdog.stop(signal, deadlines.killAt()));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
