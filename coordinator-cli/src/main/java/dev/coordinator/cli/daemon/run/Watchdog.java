package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.daemon.run.ProcessTable.ProcessStat;
import dev.coordinator.cli.daemon.run.ProgramSessions.ProcessSession;
import dev.coordinator.cli.daemon.run.StopTimeBudget.StopDeadlines;
import dev.coordinator.time.Time;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watchdog process: ends the sessions of one program at its deadlines, and when coordctl dies.
 *
 * <p>It is a shell script ({@code watchdog.sh}) that receives itself and then its commands on standard input. The end
 * of the input means that coordctl has died. While it lives, only the watchdog sends signals to the sessions, so that no
 * program is asked to stop twice. Commands sent before the script has started wait in the pipe: on a busy host that may
 * take seconds.
 */
final class Watchdog {

    /**
     * Name of the process. Its command line does not contain "coordctl": if {@code pkill -f coordctl} kills coordctl,
     * the watchdog survives and ends the program.
     */
    private static final String NAME = "primary-guard";

    private static final String LOCK = "PRIMARY_GUARD_LOCK";
    private static final String CLOCK_OFFSET = "PRIMARY_GUARD_AHEAD";
    private static final String WORK = "PRIMARY_GUARD_WORK";
    private static final String WATCHING = "watching";
    private static final String SESSION = "session ";

    /**
     * How many commands in a row may find the watchdog stopped (SIGSTOP) before it is replaced; the first ones wait in
     * its pipe.
     */
    private static final int MAX_STOPPED_IN_A_ROW = 3;

    private static final Map<String, String> SCRIPTS = new ConcurrentHashMap<>();

    private final Process process;
    private final UptimeClock uptimeClock;
    private final OutputStream in;
    private final BlockingQueue<String> reports = new LinkedBlockingQueue<>();
    private volatile boolean watching;
    private int timesStopped;

    /** What a deadline has ended before coordctl asked for a stop. */
    enum EndedAtDeadline {
        NOTHING,
        /** Other processes, after the first one had exited. */
        BACKGROUND,
        FIRST_PROCESS
    }

    private Watchdog(Process process, UptimeClock uptimeClock) {
        this.uptimeClock = uptimeClock;
        this.process = process;
        this.in = process.getOutputStream();
    }

    /**
     * Starts a watchdog for the session whose first process group this is.
     *
     * @param hasStarted whether the program has started already, so that its first group may have ended
     * @param variablesOfWork a process with all of these belongs to the program even if it looks like a daemon; may be empty
     * @param sessions receives those that the watchdog finds
     * @param stopSignal sent when the time is over, or when coordctl has died
     * @param onWatching runs on another thread once the watchdog watches the group
     */
    static Watchdog start(
            long group,
            boolean hasStarted,
            boolean runsAsOwnUser,
            List<String> variablesOfWork,
            ProgramSessions sessions,
            Path lock,
            String stopSignal,
            Duration toStop,
            StopDeadlines deadlines,
            Runnable onWatching,
            UptimeClock uptimeClock)
            throws IOException {
        ProcessBuilder builder = SystemTool.SETSID
                .isolated(SystemTool.BASH.path(), "-s", "--", NAME)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put(LOCK, lock.toString());
        builder.environment().put(WORK, String.join(" ", variablesOfWork));
        builder.environment().put(CLOCK_OFFSET, Long.toString(uptimeClock.offset()));
        Watchdog watchdog = new Watchdog(builder.start(), uptimeClock);
        Thread reader = new Thread(() -> watchdog.read(onWatching, sessions), NAME);
        reader.setDaemon(true);
        reader.start();
        if (!watchdog.write(script())
                || !watchdog.setSessions(sessions.kept())
                || !watchdog.send("watch " + group + " " + stopSignal + " " + StopTimeBudget.hundredths(toStop) + " "
                        + deadlines.stopAt() + " " + deadlines.killAt() + (hasStarted ? " 1" : " 0")
                        + (runsAsOwnUser ? " 1 " : " 0 ") + sessions.first().started())) {
            watchdog.process.destroyForcibly();
            throw new IOException("the watchdog exited immediately after its start");
        }
        return watchdog;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    void onExit(Runnable action) {
        CompletableFuture<Void> unused = process.onExit().thenRunAsync(action);
    }

    boolean isWatching() {
        return watching && process.isAlive();
    }

    /** Sends new deadlines. Returns false if the watchdog has died, as the methods below do. */
    boolean extendDeadlines(StopDeadlines deadlines) {
        return send(clockCorrection() + "until " + deadlines.stopAt() + " " + deadlines.killAt());
    }

    boolean setSessions(List<ProcessSession> sessions) {
        return send(sessions.stream().map(ProcessSession::text).collect(Collectors.joining(" ", "sessions ", "")));
    }

    boolean signal(String name) {
        return send("signal " + name);
    }

    boolean stop(String signal, long kill) {
        return send(clockCorrection() + "stop " + signal + " " + kill);
    }

    /** Clock correction, sent before each deadline: deadlines are in the time of this process's clock. */
    private String clockCorrection() {
        return "ahead " + uptimeClock.offset() + "\n";
    }

    /**
     * Lets the watchdog end what the program has left behind, and then itself.
     *
     * @param isEmpty whether the caller has just found that no process remains, which saves the watchdog its search
     */
    boolean stopLeftovers(boolean isEmpty) {
        return send(isEmpty ? "empty" : "done");
    }

    /** Waits for the report that follows {@link #stopLeftovers}. Returns empty if the watchdog has died without one. */
    Optional<EndedAtDeadline> awaitEnd(Duration timeout, Time time) {
        Optional<String> gone = awaitReport(timeout, time);
        process.destroyForcibly();
        return gone.map(report -> switch (report) {
            case "gone guard" -> EndedAtDeadline.FIRST_PROCESS;
            case "gone background" -> EndedAtDeadline.BACKGROUND;
            default -> EndedAtDeadline.NOTHING;
        });
    }

    void kill() {
        process.destroyForcibly();
    }

    /**
     * Whether the watchdog is stopped (SIGSTOP). It can't act then, and its pipe would fill up and block this process.
     */
    private boolean isStopped() {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1)
                    .contains(") T ");
        } catch (IOException ended) {
            return false;
        }
    }

    private boolean send(String line) {
        timesStopped = isStopped() ? timesStopped + 1 : 0;
        if (timesStopped >= MAX_STOPPED_IN_A_ROW) {
            process.destroyForcibly(); // The caller replaces it, like one that has died.
            return false;
        }
        return write((line + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Writes in one piece, which a pipe accepts as a whole. */
    private boolean write(byte[] bytes) {
        try {
            in.write(bytes);
            in.flush();
            return process.isAlive();
        } catch (IOException e) {
            return false;
        }
    }

    private Optional<String> awaitReport(Duration timeout, Time time) {
        try {
            return time.poll(reports, timeout).filter(report -> !report.isEmpty());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private void read(Runnable onWatching, ProgramSessions sessions) {
        try (BufferedReader lines = process.inputReader(StandardCharsets.US_ASCII)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals(WATCHING)) {
                    watching = true;
                    onWatching.run();
                } else if (line.startsWith(SESSION)) {
                    sessions.keep(ProcessSession.parse(line.substring(SESSION.length())));
                } else {
                    reports.add(line);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            process.destroyForcibly();
        } finally {
            reports.add(""); // End of the reports.
        }
    }

    private static byte[] script() {
        return resource("watchdog.sh").getBytes(StandardCharsets.UTF_8);
    }

    /** Reads a script of {@code coordctl run} from the resources. */
    static String resource(String name) {
        return SCRIPTS.computeIfAbsent(name, Watchdog::readResource);
    }

    /** Reads the scripts now: a package upgrade may replace the jar while this process waits as a standby. */
    static void loadScripts() {
        List.of("watchdog.sh", "program.sh", "environment.sh", "checkpoint.sh").forEach(Watchdog::resource);
    }

    private static String readResource(String name) {
        try (InputStream script = Watchdog.class.getResourceAsStream("/dev/coordinator/cli/run/" + name)) {
            if (script == null) {
                throw new IllegalStateException(name + " is missing");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a signal to all process groups of a program, without a watchdog. */
    static void signalAll(ProgramSessions sessions, String name) {
        List<ProcessStat> processes = sessions.findToStop();
        Stream.concat(
                        sessions.kept().stream().map(ProcessSession::id),
                        processes.stream().map(ProcessStat::group))
                .distinct()
                .forEach(group -> signalGroup(group, name));
    }

    /** Kills a process that has no watchdog, and all others of its sessions. */
    static void killAll(Process first) {
        long started = ProcessStat.of(first.pid()).map(ProcessStat::started).orElse(0L);
        signalAll(new ProgramSessions(new ProcessSession(first.pid(), started)), "KILL");
    }

    /** Sends a signal to one process group, without a watchdog. */
    static void signalGroup(long group, String name) {
        try {
            Process kill = SystemTool.BASH
                    .isolated("-c", "kill -s \"$1\" -- \"-$2\"", "bash", name, Long.toString(group))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            kill.getOutputStream().close();
        } catch (IOException e) {
            // No process can be started. Java can only send TERM and KILL, and only to the first process of the group.
            ProcessHandle.of(group)
                    .ifPresent(name.equals("KILL") ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
        }
    }
}
