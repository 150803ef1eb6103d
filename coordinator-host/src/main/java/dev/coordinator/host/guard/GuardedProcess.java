package dev.coordinator.host.guard;

import com.google.common.base.Splitter;
import dev.coordinator.host.guard.DaemonReport.LeftDaemon;
import dev.coordinator.host.guard.GuardedState.ProgramPhase;
import dev.coordinator.host.guard.GuardedState.StoppedPart;
import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import dev.coordinator.host.linux.InheritedProcessState;
import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import dev.coordinator.host.linux.ProgramSessions;
import dev.coordinator.host.linux.ProgramSessions.ProcessSession;
import dev.coordinator.host.linux.Signals;
import dev.coordinator.time.Time;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Program under a {@link ProgramGuard}, which is its parent, owns its deadlines, and alone sends it signals. This is coordctl's side
 * of the protocol in {@code src/main/c/README.md}. A thread of its own reads the reports; any thread may call the methods.
 */
public final class GuardedProcess {

    /** A smaller extension of the deadlines, in hundredths of a second, is rounding of the clock. */
    private static final int MIN_EXTENSION = 10;

    /** How many commands in a row may find the guard stopped (SIGSTOP) before it is killed. Its pipe would fill up. */
    private static final int MAX_STOPPED_IN_A_ROW = 3;

    private static final Duration KILL_INTERVAL = Duration.ofMillis(100);
    private static final Duration LAST_OUTPUT_TIMEOUT = Duration.ofMillis(200);

    /**
     * Receivers of events. They run on the thread that reads the reports.
     *
     * @param onChange runs when the program has started, exited or ended, or has other sessions
     * @param onDetachedWork receives each detached process that is stopped, with the reason
     */
    public record Listeners(Runnable onChange, Consumer<LeftDaemon> onDaemon, Consumer<String> onDetachedWork) {}

    private final Process guard;
    private final ProcessSpec spec;
    private final Listeners listeners;
    private final UptimeClock uptimeClock;
    private final Time time;
    private final long lastStartAt;
    private final CountDownLatch end = new CountDownLatch(1);
    private final GuardedState state;

    private StopDeadlines deadlines;
    private boolean wasAskedToStop;

    /** The earliest time to kill that a request to stop has named. */
    private long wantedKill = Long.MAX_VALUE;

    /** How long the latest lease lets floating addresses live. */
    private long addressEnd;

    /** Until then, the stop of a service may wait for its first command. */
    private long firstCommandEnd;

    private long stopBegan;

    /** Empty until the request is sent. */
    private Optional<GuardPipes> pipes = Optional.empty();

    private int timesFoundStopped;
    private Optional<String> guardFailure = Optional.empty();
    private volatile List<OutputPipe> output = List.of();

    /**
     * Starts a guard, which waits for {@link #begin}.
     *
     * @throws IOException if this host can't start a process now
     */
    public GuardedProcess(
            ProgramGuard guard,
            ProcessSpec spec,
            StopDeadlines deadlines,
            Listeners listeners,
            UptimeClock clock,
            Time time)
            throws IOException {
        this.spec = spec;
        this.deadlines = deadlines;
        this.lastStartAt = deadlines.stopAt();
        this.addressEnd = deadlines.addressEnd();
        this.listeners = listeners;
        this.uptimeClock = clock;
        this.time = time;
        this.guard = guard.start(streamsAndEnvironment(spec));
        this.state = new GuardedState(this.guard.pid());
    }

    /**
     * Starts a health command or a hook that may outlive the lease. What it leaves behind stays. If coordctl dies, it
     * continues until its time limit.
     */
    public static GuardedProcess startOutsideLease(
            ProgramGuard guard, ProcessSpec command, Duration limit, Runnable onChange, Time time) throws IOException {
        UptimeClock clock = new UptimeClock(time);
        long end = clock.hundredths() + StopTimeBudget.hundredths(limit.plusMinutes(1));
        ProcessSpec spec = command.withDaemons(Daemons.KEEP).withStopSignal("CONT");
        GuardRequest request = new GuardRequest(spec, limit);
        GuardedProcess process = new GuardedProcess(
                guard, spec, new StopDeadlines(end, end), new Listeners(onChange, _ -> {}, _ -> {}), clock, time);
        process.begin(request);
        return process;
    }

    private static ProcessBuilder streamsAndEnvironment(ProcessSpec spec) {
        ProcessBuilder builder = new ProcessBuilder().inheritIO();
        if (!spec.input()) {
            builder.redirectInput(new File("/dev/null"));
        }
        InheritedProcessState.restoreEnvironment(builder.environment());
        spec.detachment().ifPresent(detachment -> detachment.prepare(builder));
        builder.environment().putAll(spec.environment());
        return builder;
    }

    /** Lets the guard start the program, as soon as it is ready. */
    public void begin(GuardRequest request) {
        Thread.ofPlatform().daemon().name(ProgramGuard.NAME).start(() -> follow(request));
    }

    /** Ends a guard for which {@link #begin} won't be called. */
    public void abandon() {
        guard.destroyForcibly();
    }

    long guardId() {
        return guard.pid();
    }

    private void follow(GuardRequest request) {
        boolean hasSeenEnd = false;
        try (GuardPipes opened = GuardPipes.open(guard, time)) {
            output = spec.detachment()
                    .map(detachment -> detachment.connect(guard))
                    .orElse(List.of());
            opened.send(request.complete());
            sendStart(opened);
            hasSeenEnd = readReports(opened);
        } catch (IOException e) {
            noteGuardFailure(String.valueOf(e.getMessage()));
        } finally {
            if (!hasSeenEnd) {
                spec.service().ifPresentOrElse(this::stopWithoutGuard, this::killWithoutGuard);
            }
            guard.destroyForcibly(); // If it was stopped, it would keep its lock.
            markEnded();
            listeners.onChange().run();
        }
    }

    private synchronized void sendStart(GuardPipes opened) {
        pipes = Optional.of(opened);
        publishAddressEnd();
        opened.send("start " + (wasAskedToStop ? "0 0" : deadlinesForGuard()));
    }

    /** Returns whether the guard has reported the end of all work. */
    private boolean readReports(GuardPipes opened) throws IOException {
        for (Optional<String> line = opened.nextReport(); line.isPresent(); line = opened.nextReport()) {
            List<String> words = Splitter.on(' ').limit(2).splitToList(line.get());
            String value = words.size() > 1 ? words.get(1) : "";
            if (words.get(0).equals("daemon")) {
                output.forEach(OutputPipe::keepReadable);
                listeners.onDaemon().accept(LeftDaemon.parse(value));
                continue;
            }
            if (words.get(0).equals("detached")) {
                listeners.onDetachedWork().accept(value);
                continue;
            }
            note(words.get(0), value);
            if (words.get(0).equals("ended")) {
                return true;
            }
            listeners.onChange().run();
        }
        throw new IOException("the guard has ended without a report");
    }

    private synchronized void note(String word, String value) {
        state.note(word, value);
    }

    private synchronized void noteGuardFailure(String reason) {
        guardFailure = wasAskedToStop ? Optional.empty() : Optional.of(reason);
    }

    private synchronized void markEnded() {
        pipes = Optional.empty();
        state.noteEnd();
        end.countDown();
    }

    /** For a program whose guard has died altogether. Only its known sessions and their descendants can be found. */
    private void killWithoutGuard() {
        ProgramSessions known;
        synchronized (this) {
            if (state.firstSession().isEmpty()) {
                return;
            }
            state.noteDeadGuard();
            known = new ProgramSessions(sessions());
        }
        for (List<ProcessStat> live = known.find(); !live.isEmpty(); live = known.find()) {
            live.forEach(GuardedProcess::destroy);
            time.awaitUninterruptibly(KILL_INTERVAL, end::await);
        }
    }

    /** For a service whose guard has died. That may have opened the gate without a report. */
    private void stopWithoutGuard(GuardedService service) {
        guard.destroyForcibly().onExit().join();
        synchronized (this) {
            pipes = Optional.empty();
            state.noteDeadGuard();
        }
        listeners.onChange().run();
        var _ = service.stopWithoutGuard(delay -> time.awaitUninterruptibly(delay, end::await));
    }

    /** The service that it stands for. */
    Optional<GuardedService> service() {
        return spec.service();
    }

    /** Passes later deadlines to the guard. To be called periodically until {@link #stop}. */
    public synchronized void extendDeadlines(StopDeadlines later) {
        noteLease(later);
        // After the pool has got a shorter lease, only the time to stop moves.
        if (isLater(later.killAt(), deadlines.killAt()) || isLater(later.stopAt(), deadlines.stopAt())) {
            deadlines = later;
            send("until " + deadlinesForGuard());
        }
    }

    private static boolean isLater(long time, long known) {
        return time >= known + MIN_EXTENSION;
    }

    private void noteLease(StopDeadlines lease) {
        if (isLater(lease.addressEnd(), addressEnd)) {
            addressEnd = lease.addressEnd();
            publishAddressEnd();
        }
    }

    private void publishAddressEnd() {
        spec.service().ifPresent(service -> service.noteAddressEnd(asUptime(addressEnd)));
    }

    private String deadlinesForGuard() {
        return asUptime(deadlines.stopAt()) + " " + asUptime(deadlines.killAt());
    }

    private long asUptime(long hundredths) {
        return hundredths == 0 ? 0 : Math.max(0, hundredths - uptimeClock.offset());
    }

    /** Passes a signal on to a program that has started. */
    public synchronized void signal(String name, SignalScope scope) {
        int number = Signals.number(name);
        state.firstSession()
                .flatMap(first -> scope.receivers(first.id(), number))
                .ifPresentOrElse(
                        receivers -> receivers.forEach(id -> send("signal " + number + " " + id)),
                        () -> send("signal " + number));
    }

    /**
     * Begins or continues a stop. Call it periodically, because the guard never learns a time to kill beyond the current lease.
     *
     * @param wanted when to kill if the lease lasts that long. The earliest of all calls counts
     * @return the time to kill, as it stands now
     */
    public synchronized long stop(Optional<String> preferredSignal, long now, long wanted, StopDeadlines lease) {
        if (!wasAskedToStop) {
            stopBegan = now;
        }
        wantedKill = Math.min(wantedKill, wanted);
        long kill = Math.min(wantedKill, lease.killAt());
        boolean isPutOff = now < deadlines.killAt() && isLater(kill, deadlines.killAt());
        if (!wasAskedToStop || kill < deadlines.killAt() || isPutOff) {
            stop(preferredSignal, kill);
        }
        noteLease(lease);
        long halfTime = Math.min(stopBegan + (wantedKill - stopBegan) / 2, lease.stopAt());
        if (spec.service().isPresent() && isLater(halfTime, firstCommandEnd)) {
            firstCommandEnd = halfTime;
            send("first-stop-until " + asUptime(halfTime));
        }
        return deadlines.killAt();
    }

    /**
     * Asks the program to stop, once. It is killed at {@code kill}, unless a later call names another time. The processes that
     * the first one has left behind may not know its stop signal, so they get TERM.
     *
     * @param preferredSignal signal to use if the user has configured none; empty: TERM
     */
    synchronized void stop(Optional<String> preferredSignal, long kill) {
        Optional<String> signal = spec.stopSignal().or(() -> preferredSignal);
        stopWith(isAlive() ? signal.orElse("TERM") : "TERM", kill);
    }

    /** Kills all work now. It reads no clock. */
    public synchronized void kill() {
        stopWith("KILL", 0);
    }

    /** Kills a command outside the lease that has exceeded its time limit, with the orphans in its session. */
    public void killWithOrphans() {
        List<ProcessStat> members = survivors();
        kill();
        members.forEach(GuardedProcess::destroy);
    }

    private static void destroy(ProcessStat process) {
        ProcessHandle.of(process.id()).ifPresent(ProcessHandle::destroyForcibly);
    }

    private void stopWith(String signal, long kill) {
        if (wasAskedToStop && kill == deadlines.killAt()) {
            return;
        }
        wasAskedToStop = true;
        deadlines = new StopDeadlines(Math.min(deadlines.stopAt(), kill), kill);
        if (pipes.isEmpty()) {
            guard.destroyForcibly(); // It has not been told to start.
        }
        send("stop " + Signals.number(signal) + " " + asUptime(kill));
    }

    private void send(String command) {
        pipes.ifPresent(open -> {
            killGuardIfItStaysStopped();
            open.send(command);
        });
    }

    /** To be called periodically when the program should be dead by now. A guard that can't act is killed, and so is its program. */
    public synchronized void enforceStop() {
        if (state.phase() == ProgramPhase.STARTING && state.supervisingProcess() == guard.pid()) {
            guard.destroyForcibly();
        }
        if (state.phase() != ProgramPhase.ENDED) {
            killGuardIfItStaysStopped();
        }
    }

    private void killGuardIfItStaysStopped() {
        timesFoundStopped = isStopped(state.supervisingProcess()) ? timesFoundStopped + 1 : 0;
        if (timesFoundStopped >= MAX_STOPPED_IN_A_ROW) {
            LongStream.of(state.supervisingProcess(), guard.pid())
                    .filter(GuardedProcess::isStopped)
                    .forEach(id -> ProcessHandle.of(id).ifPresent(ProcessHandle::destroyForcibly));
        }
    }

    private static boolean isStopped(long process) {
        return ProcessStat.of(process).filter(stat -> stat.state() == 'T').isPresent();
    }

    /** Whether the first process lives, or is yet to start. */
    public synchronized boolean isAlive() {
        return state.phase() == ProgramPhase.STARTING || state.phase() == ProgramPhase.RUNNING;
    }

    /** Whether any work of the program lives. */
    public synchronized boolean hasLiveProcess() {
        return state.phase() != ProgramPhase.ENDED;
    }

    /** Waits until no work lives. Returns false if the time ends first. */
    public boolean awaitEnd(Duration timeout) throws InterruptedException {
        return time.await(timeout, end::await);
    }

    /** Waits a moment for the last lines of a program that has ended. A daemon may keep the pipe open. */
    public void awaitLastOutput() {
        for (OutputPipe pipe : output) {
            if (!time.awaitUninterruptibly(LAST_OUTPUT_TIMEOUT, pipe::awaitEnd)) {
                pipe.keepReadable();
            }
        }
    }

    public synchronized boolean hasStarted() {
        return state.firstSession().isPresent();
    }

    /** The session of the first process, once that has started. */
    synchronized Optional<ProcessSession> firstSession() {
        return state.firstSession();
    }

    /** The sessions that are known to have work. */
    synchronized List<ProcessSession> sessions() {
        return state.sessions();
    }

    /** Its live processes, as far as coordctl can see them. */
    List<ProcessStat> survivors() {
        return hasLiveProcess() ? new ProgramSessions(sessions()).find() : List.of();
    }

    /** Time until the guard stops the program; zero unless that runs. */
    public synchronized Duration guardedTime() {
        return hasStarted()
                ? Duration.ofMillis(10 * Math.max(0, deadlines.stopAt() - uptimeClock.hundredths()))
                : Duration.ZERO;
    }

    /** Whether the guard was killed, or has not started the program within the lease that it was given. */
    public synchronized boolean isUnguarded() {
        return state.hasLostGuard()
                || (state.phase() == ProgramPhase.STARTING && uptimeClock.hundredths() >= lastStartAt);
    }

    /** Whether the guard may have begun to stop it. */
    public synchronized boolean isPastDeadline() {
        return deadlines.isTimeToStop(uptimeClock.hundredths());
    }

    /** When it is killed; empty until it was asked to stop. */
    public synchronized OptionalLong killDeadline() {
        return wasAskedToStop ? OptionalLong.of(deadlines.killAt()) : OptionalLong.empty();
    }

    /** Whether the first process still ran when the stop began. */
    public synchronized boolean wasCutOff() {
        return state.stopped() == StoppedPart.PROGRAM;
    }

    /** Whether any of its processes still ran when the stop began. */
    public synchronized boolean wasBackgroundCutOff() {
        return state.stopped() != StoppedPart.NOTHING;
    }

    /** Says what the stop has had to kill, for people. Call it when no work lives. For a service, it may ask systemd. */
    public Optional<String> describeKill() {
        GuardKills kills;
        Duration stopTime;
        synchronized (this) {
            kills = state.kills();
            stopTime = Duration.ofMillis(wasAskedToStop ? 10 * (uptimeClock.hundredths() - stopBegan) : 0);
        }
        return spec.service().isPresent() ? spec.service().get().describeKills(kills, stopTime) : kills.ofProgram();
    }

    /** Call it when the first process has exited. */
    public synchronized int exitStatus() {
        return state.status();
    }

    /** Why the first process could not become the program, such as a missing file. */
    public synchronized Optional<String> startFailure() {
        return state.startFailure();
    }

    /**
     * Checks that the guard itself has worked.
     *
     * @throws IOException if the guard has ended before the program could start, and was not asked to
     */
    public synchronized void requireWorkingGuard() throws IOException {
        if (guardFailure.isPresent() && !hasStarted()) {
            throw new IOException(guardFailure.get());
        }
    }
}
