package dev.coordinator.cli.daemon.run;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.cli.daemon.run.ProcessTable.ProcessStat;
import dev.coordinator.cli.daemon.run.StopTimeBudget.StopDeadlines;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Watchdogs and their programs, as real processes. */
@Timeout(180)
@FullTier("starts processes, whose deadlines follow the machine's uptime")
class WatchdogTest {

    private static final Duration TO_STOP = Duration.ofMillis(300);
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
    private static final long LONG = 6_000;

    /** The program is stopped after half of it, which is enough to begin on a busy host. */
    private static final long SOON = 1_600;

    @TempDir
    private Path directory;

    private Path lock = Path.of("");
    private final UptimeClock uptimeClock = new UptimeClock(Time.system());
    private final List<WatchedProcess> started = new ArrayList<>();

    @BeforeEach
    void makeLock() throws Exception {
        lock = Files.createFile(directory.resolve("lock"));
    }

    @AfterEach
    void killRemainingProcesses() {
        started.forEach(WatchedProcess::killWithoutWatchdog);
    }

    @Test
    void aProgramReceivesItsEnvironmentAndItsStatusIsReported() throws Exception {
        Path file = directory.resolve("told");
        WatchedProcess process =
                start("echo \"$COORDINATOR_EPOCH $1\" >'" + file + "'; cat >>'" + file + "'; exit 7", LONG);

        awaitEnd(process);
        assertThat(process.exitStatus()).isEqualTo(7);
        assertThat(process.finish()).isFalse();
        assertThat(file).hasContent("17 argument");
    }

    @Test
    void aProgramThatIgnoresTermIsKilledInTime() throws Exception {
        WatchedProcess process = start(stubborn(), LONG);

        await().until(() -> Files.exists(ready()));
        process.stop(Optional.empty(), uptimeClock.hundredths() + 20);

        awaitEnd(process);
        assertThat(process.exitStatus()).isEqualTo(137);
        assertThat(process.finish()).isFalse();
        assertThat(process.wasCutOff()).isTrue();
    }

    @Test
    void withoutNewDeadlinesTheWatchdogKeepsTheLastOnes() throws Exception {
        WatchedProcess process = start(stubborn(), SOON);

        awaitEnd(process);
        assertThat(ready()).exists();
        assertThat(process.exitStatus()).isEqualTo(137);
        assertThat(process.finish()).isTrue();
        assertThat(process.wasCutOff()).isTrue();
    }

    /** Requested by the watchdog at the deadline, or by coordctl. */
    @Test
    void aProgramIsStoppedWithItsStopSignal() throws Exception {
        String script = "trap '' TERM INT; trap 'exit 9' QUIT; echo >'" + ready() + "'; while :; do sleep 0.01; done";
        ProcessSpec processSpec = new ProcessSpec(List.of("bash", "-c", script), Map.of(), Optional.of("QUIT"), false);

        WatchedProcess forgotten = start(processSpec.forLease("17", "GRANTED"), SOON);
        awaitEnd(forgotten);
        assertThat(forgotten.exitStatus()).isEqualTo(9);
        assertThat(forgotten.finish()).isTrue();

        Files.delete(ready());
        WatchedProcess asked = start(processSpec, LONG);
        await().until(() -> Files.exists(ready()));
        asked.stop(Optional.of("INT"), uptimeClock.hundredths() + LONG);
        awaitEnd(asked);
        assertThat(asked.exitStatus()).isEqualTo(9);
    }

    /** Even with the start token in the lock file: it was written just before, or by a later process. */
    @Test
    void aProgramNeverStartsAfterItsCoordctlDied() throws Exception {
        String start = "setsid bash -p -c \"$0\" coordctl-run \"$1\" word $$ '' 0 touch \"$2\" & echo $!; read line";
        Process coordctl = new ProcessBuilder(
                        "bash",
                        "-c",
                        start,
                        Watchdog.resource("environment.sh") + Watchdog.resource("program.sh"),
                        lock.toString(),
                        ready().toString())
                .start();
        long shell = Long.parseLong(coordctl.inputReader().lines().findFirst().orElseThrow());

        coordctl.destroyForcibly().waitFor();
        Files.writeString(lock, "1 1 boot namespace false word\n");

        await().until(() -> ProcessHandle.of(shell).isEmpty());
        assertThat(ready()).doesNotExist();
        assertThat(isLocked()).isFalse();
    }

    @Test
    void childProcessesOfAProgramAreKilled() throws Exception {
        Path child = directory.resolve("child");
        WatchedProcess process =
                start("(trap '' TERM; while :; do sleep 0.01; done) & echo $! >'" + child + "'; exit 0", LONG);
        awaitEnd(process);

        process.finish();

        long left = Long.parseLong(Files.readString(child).strip());
        assertThat(isAlive(left)).isFalse();
    }

    @Test
    void theStopSignalReachesEachProcessGroupOfTheSession() throws Exception {
        WatchedProcess process = start(inOwnGroup("exec sleep 600") + "wait", LONG);
        long child = awaitChild();

        process.stop(Optional.empty(), uptimeClock.hundredths() + 100 * LONG);

        await("the end of the other group").until(() -> !isAlive(child));
        awaitEnd(process);
        process.finish();
    }

    @Test
    void withoutAWatchdogEachProcessGroupOfTheSessionIsKilled() throws Exception {
        WatchedProcess process = start(inOwnGroup(stubborn()) + "wait", 100 * LONG);
        long child = awaitChild();

        process.killWithoutWatchdog();

        await("the end of the other group").until(() -> !isAlive(child));
        process.finish();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionThatAProcessWaitsForEndsWithTheProgram(boolean killsAtOnce) throws Exception {
        Path work = Files.writeString(
                directory.resolve("work"), "echo $$ >'" + directory.resolve("child") + "'; " + stubborn());
        WatchedProcess process = start("setsid -w setsid -w sh '" + work + "'; exit", LONG);
        long child = awaitChild();

        if (killsAtOnce) {
            process.kill();
        } else {
            process.stop(Optional.empty(), uptimeClock.hundredths() + 20);
        }

        await("the end of the other session").until(() -> !isAlive(child));
        awaitEnd(process);
        process.finish();
        assertThat(process.survivors()).isEmpty();
    }

    @Test
    void workInTheBackgroundBelongsToTheProgramAndADaemonDoesNot() throws Exception {
        Path go = directory.resolve("go");
        WatchedProcess process = start(
                "setsid -f sh -c 'echo $$ >\"$0\"; exec sleep 600' '" + directory.resolve("child") + "'; "
                        + "until [ -e '" + go + "' ]; do sleep 0.01; done & exit",
                LONG);
        long daemon = awaitChild();
        try {
            awaitEnd(process);
            assertThat(process.hasLiveProcess()).isTrue();

            Files.createFile(go);
            await("the end of the work").until(() -> !process.hasLiveProcess());
            process.finish();

            assertThat(process.wasBackgroundCutOff()).isFalse();
            assertThat(isAlive(daemon)).isTrue();
        } finally {
            ProcessHandle.of(daemon).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    /** {@code timeout} resets the signals that {@code &} lets it ignore. The second su starts after the first search. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "cd /; su -s /bin/sh nobody -c 'timeout 600 sleep 600 & echo $!' >child",
                "(until [ -e go ]; do sleep 0.01; done; env -i su -s /bin/sh nobody -c 'sleep 600 & echo $!' >child) &"
            })
    void whatSuLeavesBehindBelongsToTheProgram(String script) throws Exception {
        assumeTrue(IS_ROOT, "only root can use su without a password");
        WatchedProcess process = start(
                "cd '" + directory + "'; " + script.replace(">child", ">'" + directory.resolve("child") + "'"), LONG);
        awaitEnd(process);
        if (script.endsWith("&")) {
            assertThat(process.hasLiveProcess()).isTrue();
            Files.createFile(directory.resolve("go"));
        }
        long child = awaitChild();
        try {
            await("the end of su").until(() -> hasNoSessionLeader(child));
            assertThat(process.hasLiveProcess()).isTrue();

            process.finish();

            assertThat(isAlive(child)).isFalse();
        } finally {
            ProcessHandle.of(child).ifPresent(ProcessHandle::destroy);
        }
    }

    /** As under {@code sudo su -}, the work has neither the variables nor the open files of its run. */
    @Test
    void workOfAnotherUserBelongsOnlyToTheRunThatHasStartedIt() throws Exception {
        assumeTrue(IS_ROOT, "only root can use su without a password");
        assumeTrue(ProcessStat.of(ProcessHandle.current().pid()).orElseThrow().timerSlack() > 0, "no CAP_SYS_NICE");
        WatchedProcess earlier = start("sleep 600 &", LONG);
        awaitEnd(earlier);
        WatchedProcess later = start(
                "env -i su -s /bin/sh nobody -c 'sleep 600 & echo $!' 9<&- >'" + directory.resolve("child") + "'",
                LONG);
        long child = awaitChild();
        try {
            awaitEnd(later);

            earlier.finish();
            assertThat(isAlive(child)).isTrue();

            later.finish();
            assertThat(isAlive(child)).isFalse();
        } finally {
            ProcessHandle.of(child).ifPresent(ProcessHandle::destroy);
        }
    }

    /** The watchdog decides alone, as if coordctl were frozen. */
    @Test
    void atTheDeadlineWorkOfAnotherUserEndsAndADaemonThatForksTwiceStays() throws Exception {
        assumeTrue(IS_ROOT, "only root can change the user");
        Path daemonFile = directory.resolve("daemon");
        String asNobody = "setpriv --reuid=65534 env --default-signal";
        WatchedProcess process = start(
                "cd /; LOGNAME=root setsid sh -c '" + asNobody + " sleep 600 & echo $!' >'" + daemonFile + "'; "
                        + "su -s /bin/sh nobody -c 'timeout 600 sleep 600 & echo $!' >'" + directory.resolve("child")
                        + "'",
                LONG);
        long child = awaitChild();
        long daemon = Long.parseLong(Files.readString(daemonFile).strip());
        try {
            awaitEnd(process);
            await("the daemon").until(() -> nameOf(daemon).equals("sleep"));
            await("the work").until(() -> nameOf(child).equals("timeout"));
            Watchdog watchdog = startOverdueWatchdog(process, List.of());

            await("the end of the work").until(() -> !isAlive(child));
            watchdog.kill();
            process.finish();

            assertThat(isAlive(daemon)).isTrue();
        } finally {
            Stream.of(child, daemon).forEach(id -> ProcessHandle.of(id).ifPresent(ProcessHandle::destroy));
        }
    }

    static Stream<String> disguisedWork() {
        String work = "sh -c 'echo $$; exec sleep 600'";
        return Stream.concat(
                Stream.of(
                        "setsid -w " + work + " &",
                        "setsid -w sh -c 'timeout 600 sleep 600 & echo $!'",
                        "exec 9>/dev/null; setsid -f --wait " + work + " &"),
                Stream.of("cd /; su -p -s /bin/sh nobody -c 'timeout 600 sleep 600 & echo $!'")
                        .filter(script -> IS_ROOT));
    }

    @ParameterizedTest
    @MethodSource("disguisedWork")
    void workThatLooksLikeADaemonBelongsToTheProgram(String script) throws Exception {
        WatchedProcess process = startFromFile(script);
        long child = awaitChild();
        try {
            awaitEnd(process);
            assertThat(process.hasLiveProcess()).isTrue();

            process.finish();

            assertThat(isAlive(child)).isFalse();
            assertThat(process.wasBackgroundCutOff()).isTrue();
        } finally {
            ProcessHandle.of(child).ifPresent(ProcessHandle::destroy);
        }
    }

    /** As if coordctl were frozen or killed before it has seen that work. */
    @ParameterizedTest
    @MethodSource("disguisedWork")
    void theWatchdogAloneStopsWorkThatLooksLikeADaemon(String script) throws Exception {
        WatchedProcess process = startFromFile(script);
        long child = awaitChild();
        try {
            awaitEnd(process);

            Watchdog watchdog =
                    startOverdueWatchdog(process, List.of("COORDINATOR_POOL=" + pool(), "COORDINATOR_EPOCH=17"));

            await("the end of the work").until(() -> !isAlive(child));
            watchdog.kill();
            process.finish();
        } finally {
            ProcessHandle.of(child).ifPresent(ProcessHandle::destroy);
        }
    }

    /** The script prints the id of its work. */
    private WatchedProcess startFromFile(String script) throws Exception {
        Path file = Files.writeString(
                directory.resolve("job.sh"), "exec >'" + directory.resolve("child") + "'\n" + script + "\n");
        Map<String, String> variables = Map.of("COORDINATOR_POOL", pool(), "HOME", directory.toString());
        return start(
                new ProcessSpec(List.of("sh", "-c", "sh ~/" + file.getFileName()), variables).forLease("17", "GRANTED"),
                100 * LONG);
    }

    private String pool() {
        return directory.getFileName().toString();
    }

    @Test
    void aSessionThatTheShellWaitsForBelongsToTheProgramUntilItIsEmpty() throws Exception {
        WatchedProcess process = start(
                "cd '" + directory + "'; "
                        + "setsid sh -c 'sleep 600 & echo $! >child; until [ -e go ]; do sleep 0.01; done'; true",
                LONG);
        long child = awaitChild();
        try {
            await("a search").until(() -> {
                process.extendDeadlines(limits(LONG));
                return process.sessions().size() == 2;
            });
            Files.createFile(directory.resolve("go"));
            awaitEnd(process);

            process.finish();

            assertThat(isAlive(child)).isFalse();
        } finally {
            ProcessHandle.of(child).ifPresent(ProcessHandle::destroy);
        }
    }

    /** Starts a further watchdog, whose deadlines have passed and which knows only the first session. */
    private Watchdog startOverdueWatchdog(WatchedProcess process, List<String> variablesOfWork) throws IOException {
        return Watchdog.start(
                process.process().pid(),
                true,
                true,
                variablesOfWork,
                new ProgramSessions(process.sessions().get(0)),
                lock,
                "TERM",
                TO_STOP,
                limits(0),
                () -> {},
                uptimeClock);
    }

    private static String nameOf(long process) {
        return ProcessStat.of(process).orElseThrow().name();
    }

    private static boolean hasNoSessionLeader(long process) {
        return !isAlive(ProcessStat.of(process).orElseThrow().session());
    }

    /** As if coordctl were frozen from before the exit until after the deadlines. */
    @Test
    void aProgramThatHasExitedIsNotCutOffButItsOtherGroupsEndAtTheDeadline() throws Exception {
        WatchedProcess process = start(inOwnGroup(stubborn()) + "exit 3", SOON);
        long child = awaitChild();

        await("the end of the other group").until(() -> !isAlive(child));
        process.stop(Optional.empty(), uptimeClock.hundredths());

        assertThat(process.finish()).isFalse();
        assertThat(process.wasCutOff()).isFalse();
        assertThat(process.wasBackgroundCutOff()).isTrue();
        assertThat(process.exitStatus()).isEqualTo(3);
    }

    @Test
    void aProcessWhoseMainThreadHasExitedIsKilled() throws Exception {
        InstalledTools.require("python3");
        Path worker = Files.writeString(directory.resolve("worker.py"), """
                import ctypes, signal, threading, time
                signal.signal(signal.SIGTERM, signal.SIG_IGN)
                threading.Thread(target=time.sleep, args=(600,)).start()
                ctypes.CDLL(None).pthread_exit(None)
                """);
        String untilZombie = "until grep -q ') Z ' /proc/$!/stat; do sleep 0.01; done";
        WatchedProcess process = start(inOwnGroup("exec python3 '" + worker + "'") + untilZombie, LONG);
        long child = awaitChild();
        awaitEnd(process);
        assertThat(threadsOf(child)).isEqualTo(2);
        assertThat(ProcessGroupRecord.read(lock).orElseThrow().liveProcesses()).containsExactly(child);

        process.finish();

        assertThat(threadsOf(child)).isLessThan(2);
    }

    private static int threadsOf(long process) {
        String[] threads = Path.of("/proc/" + process + "/task").toFile().list();
        return threads == null ? 0 : threads.length;
    }

    /** Starts a script in a process group of its own, as {@code timeout} does. */
    private String inOwnGroup(String script) {
        return "set -m; (" + script + ") & echo $! >'" + directory.resolve("child") + "'; set +m; ";
    }

    private long awaitChild() throws IOException {
        Path child = directory.resolve("child");
        await("the child").until(() -> child.toFile().length() > 0);
        return Long.parseLong(Files.readString(child).strip());
    }

    /** Reads only once, because a zombie may be reaped at any moment. */
    private static boolean isAlive(long process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process + "/stat"));
            return !stat.contains(") Z ") && !stat.contains(") X ");
        } catch (IOException reaped) {
            return false;
        }
    }

    @Test
    void theProgramHoldsTheLockWhileItRuns() throws Exception {
        WatchedProcess process = start("sleep 600", LONG);
        await().until(this::isLocked);

        process.stop(Optional.empty(), uptimeClock.hundredths() + LONG);
        awaitEnd(process);
        process.finish();

        await().until(() -> !isLocked());
    }

    @Test
    void aProgramThatCannotStartHasTheExitStatusOfShells() throws Exception {
        WatchedProcess process =
                start(new ProcessSpec(List.of(directory.resolve("none").toString()), Map.of()), LONG);

        awaitEnd(process);
        assertThat(process.exitStatus()).isEqualTo(127);
        process.finish();
    }

    @Test
    void aProgramMayHaveAnEqualsSignInItsPath() throws Exception {
        Path program = Files.createSymbolicLink(directory.resolve("a=b"), Path.of("/bin/sh"));
        WatchedProcess process = start(new ProcessSpec(List.of(program.toString(), "-c", "exit 7"), Map.of()), LONG);

        awaitEnd(process);
        assertThat(process.exitStatus()).isEqualTo(7);
        process.finish();
    }

    private WatchedProcess start(String script, long within) throws Exception {
        return start(
                new ProcessSpec(List.of("bash", "-c", script, "bash", "argument"), Map.of()).forLease("17", "GRANTED"),
                within);
    }

    private WatchedProcess start(ProcessSpec processSpec, long within) throws Exception {
        boolean disguisesWork =
                CommandInspection.disguisesWork(processSpec.commandText(), processSpec.variableValues());
        WatchedProcess process = WatchedProcess.start(
                processSpec, disguisesWork, lock, TO_STOP, limits(within), uptimeClock, Time.system());
        started.add(process);
        return process;
    }

    private Path ready() {
        return directory.resolve("ready");
    }

    private String stubborn() {
        return "trap '' TERM; echo >'" + ready() + "'; while :; do sleep 0.01; done";
    }

    private StopDeadlines limits(long within) {
        long now = uptimeClock.hundredths();
        return new StopDeadlines(now + within / 2, now + within);
    }

    private static void awaitEnd(WatchedProcess process) throws InterruptedException {
        assertThat(process.process().waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    private boolean isLocked() throws Exception {
        return new ProcessBuilder("flock", "-n", "-x", lock.toString(), "true")
                        .start()
                        .waitFor()
                != 0;
    }
}
