package dev.coordinator.host.guard;

import static dev.coordinator.host.guard.TestGuards.awaitStatus;
import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.host.guard.DaemonReport.LeftDaemon;
import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import dev.coordinator.host.state.ProcessGroupRecord;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Guards and their programs, as real processes. {@code LeftoversIT} has the table of commands that leave processes behind. */
@Timeout(180)
@FullTier("starts processes, whose deadlines follow the machine's uptime")
final class GuardTest {

    private static final long LONG = 60_000;

    /** Starts a process in a session of its own, whose parent exits on purpose. */
    private static final String DETACH =
            "setsid -f sh -c 'echo $$ >daemon; exec sleep 600'; " + "until [ -s daemon ]; do sleep 0.01; done; ";

    private static final String WORKER = "sh -c 'echo $$ >child; exec sleep 600'";

    /** As a program that is no shell starts a worker: in a session of its own, and without ignoring any signal. */
    private static final String WITH_WORKER = "(trap - INT QUIT; exec setsid " + WORKER + ") & ";

    private static final String STUBBORN = "trap '' TERM; echo $$ >ready; while :; do sleep 0.01; done";

    @Nested
    final class NativeGuardTest extends NativeContract {

        @Override
        ProgramGuard guard() {
            return TestGuards.nativeIn(directory);
        }
    }

    /**
     * The same source with all warnings as errors, and with the sanitizers for addresses and undefined behaviour. The search
     * for leaks is off: it stops the process through ptrace, and hangs if the guard's alarm sends SIGCONT meanwhile.
     */
    @Nested
    final class SanitizedGuardTest extends NativeContract {

        @TempDir
        private static Path build;

        @BeforeAll
        static void compile() throws Exception {
            InstalledTools.require("cc");
            Files.writeString(build.resolve("options.c"), """
                    const char *__asan_default_options(void) { return "detect_leaks=0:log_path='%1$s/finding'"; }
                    const char *__ubsan_default_options(void) { return "log_path='%1$s/finding'"; }
                    """.formatted(build));
            String command = "cc -std=c11 -D_GNU_SOURCE -O1 -g -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Werror"
                    + " -fsanitize=address,undefined -fno-sanitize-recover=all -static-libasan -static-libubsan"
                    + " src/main/c/*.c \"$0/options.c\" -o \"$0/primary-guard\"";
            Process compiler = new ProcessBuilder("sh", "-c", command, build.toString())
                    .redirectErrorStream(true)
                    .start();
            assertThat(compiler.inputReader().lines()).isEmpty();
            assertThat(compiler.waitFor()).isZero();
        }

        @AfterAll
        static void requireNoFinding() throws IOException {
            try (DirectoryStream<Path> findings = Files.newDirectoryStream(build, "finding*")) {
                for (Path finding : findings) {
                    assertThat(finding).content().isEmpty();
                }
            }
        }

        @Override
        ProgramGuard guard() {
            return ProgramGuard.of(() -> build.resolve("primary-guard"));
        }
    }

    /** What needs the adoption of orphans, or two processes. */
    abstract static class NativeContract extends Contract {

        /** Only root could give the guard a negative score, so it has a positive one. */
        @ParameterizedTest
        @CsvSource({"oom-score 0, 0", "stop-time 1, 900"})
        void aProgramInheritsTheOomScoreUnlessItIsReset(String command, String expected) throws Exception {
            Process guard = guard().start(new ProcessBuilder());
            try (GuardPipes pipes = GuardPipes.open(guard, Time.system())) {
                pipes.send(command);
                Files.writeString(Path.of("/proc/" + guard.pid() + "/oom_score_adj"), "900");
                long deadline = clock.hundredths() + LONG;

                pipes.send("argument cat\0argument /proc/self/oom_score_adj\0start " + deadline + " " + deadline);

                assertThat(guard.inputReader().readLine()).isEqualTo(expected);
                guard.waitFor();
            }
        }

        @Test
        void aDaemonStaysAndIsNamedWhileOtherLeftoversAreWork() throws Exception {
            GuardedProcess process = start(DETACH + "until [ -e go ]; do sleep 0.01; done & exit");
            long daemon = awaitId("daemon");
            awaitExit(process);
            assertThat(process.hasLiveProcess()).isTrue();

            Files.createFile(directory.resolve("go"));

            assertThat(awaitStatus(process)).isZero();
            assertThat(process.wasBackgroundCutOff()).isFalse();
            assertThat(isAlive(daemon)).isTrue();
            assertThat(daemons).extracting(LeftDaemon::id).containsExactly(daemon);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void aDaemonSurvivesTheStopOfItsProgramUnlessStopIsDeclared(boolean declaresStop) throws Exception {
            GuardedProcess process =
                    start(script(DETACH + STUBBORN).withDaemons(declaresStop ? Daemons.STOP : Daemons.UNDECLARED));
            long daemon = awaitId("daemon");
            awaitId("ready");

            process.stop(Optional.empty(), clock.hundredths() + 20);

            assertThat(awaitStatus(process)).isEqualTo(137);
            assertThat(isAlive(daemon)).isEqualTo(!declaresStop);
        }

        /** As when the renewal of a certificate is interrupted, and starts the web server again. */
        @Test
        void aDaemonThatTheProgramStartsWhileItStopsStays() throws Exception {
            GuardedProcess process = start("restart() { sleep 0.5; " + DETACH + "exit 143; }; trap restart TERM; "
                    + "echo $$ >ready; sleep 600 & wait");
            awaitId("ready");

            process.stop(Optional.empty(), clock.hundredths() + LONG);

            assertThat(awaitStatus(process)).isEqualTo(143);
            assertThat(isAlive(awaitId("daemon"))).isTrue();
            assertThat(process.describeKill()).isEmpty();
        }

        @Test
        void aWorkerWhoseParentIsKilledIsNoDaemon() throws Exception {
            GuardedProcess process = start("setsid " + WORKER + " & wait");
            long worker = awaitId("child");

            kill(process.firstSession().orElseThrow().id());

            assertLeftoverIsWork(process, worker);
        }

        @Test
        void aWorkerWhoseParentFailsIsNoDaemon() throws Exception {
            GuardedProcess process = start(WITH_WORKER + "until [ -e go ]; do sleep 0.01; done; exit 1");
            long worker = awaitId("child");
            await("a look").until(() -> process.sessions().size() == 2);

            Files.createFile(directory.resolve("go"));

            assertLeftoverIsWork(process, worker);
        }

        @Test
        void aWorkerThatTheProgramStartsWhileItStopsIsNoDaemon() throws Exception {
            GuardedProcess process = start(
                    "last() { sleep 0.5; " + WITH_WORKER
                            + "until [ -e go ]; do sleep 0.01; done; exit 0; }; trap last TERM; echo $$ >ready; sleep 600 & wait");
            awaitId("ready");
            process.stop(Optional.empty(), clock.hundredths() + LONG);
            long worker = awaitId("child");
            await("a look").until(() -> process.sessions().size() == 2);

            Files.createFile(directory.resolve("go"));
            awaitExit(process);
            process.kill();

            awaitStatus(process);
            assertThat(isAlive(worker)).isFalse();
        }

        @ParameterizedTest
        @ValueSource(ints = {1, 141})
        void aDaemonThatAShellHasStartedStaysIfTheShellFails(int status) throws Exception {
            GuardedProcess process =
                    start("setsid " + WORKER + " & until [ -e go ]; do sleep 0.01; done; exit " + status);
            long daemon = awaitId("child");
            await("a look").until(() -> process.sessions().size() == 2);

            Files.createFile(directory.resolve("go"));

            assertThat(awaitStatus(process)).isEqualTo(status);
            assertThat(isAlive(daemon)).isTrue();
        }

        @Test
        void anOuterProcessThatHasReceivedStopStillTakesOver() throws Exception {
            GuardedProcess process = start(STUBBORN);
            long program = awaitId("ready");
            signal("STOP", process.guardId());

            kill(ProcessStat.of(program).orElseThrow().parent());

            awaitStatus(process);
            assertThat(isAlive(program)).isFalse();
        }

        @Test
        void aCommandOutsideTheLeaseLeavesNoOrphanAtItsTimeLimit() throws Exception {
            ProcessSpec check = script("x=$(" + WORKER + " &)").detachedBy(Detachment.silent());
            GuardedProcess process =
                    GuardedProcess.startOutsideLease(guard(), check, Duration.ofMinutes(5), () -> {}, Time.system());
            long orphan = awaitId("child");
            await("the start").until(process::hasStarted);

            process.killWithOrphans();

            await("the end of the orphan").until(() -> !isAlive(orphan));
        }

        @Test
        void aSessionThatTheShellWaitsForIsWorkUntilItIsEmpty() throws Exception {
            GuardedProcess process =
                    start("setsid sh -c 'sleep 600 & echo $! >child; until [ -e go ]; do sleep 0.01; done'; true");
            long worker = awaitId("child");
            await("a look").until(() -> process.sessions().size() == 2);

            Files.createFile(directory.resolve("go"));

            assertLeftoverIsWork(process, worker);
        }

        @Test
        void declaredDaemonsStayButWorkThatHasItsParentIsStopped() throws Exception {
            GuardedProcess process = start(script("(sleep 600 & echo $! >daemon); " + WORKER + "; true")
                    .withDaemons(Daemons.KEEP));
            long worker = awaitId("child");

            process.stop(Optional.empty(), clock.hundredths() + LONG);

            assertThat(awaitStatus(process)).isEqualTo(143);
            assertThat(isAlive(worker)).isFalse();
            assertThat(isAlive(awaitId("daemon"))).isTrue();
        }

        /** Each generation lives only for a moment, so a reading of /proc often shows none. */
        @Test
        void workThatForksAndExitsAllTheTimeIsNotTakenForEnded() throws Exception {
            GuardedProcess process = start(
                    DETACH
                            + "hop() { [ $1 = 300 ] && { echo $BASHPID >child; exec sleep 600; }; hop $(($1 + 1)) & exit; }; hop 0");
            awaitId("daemon");

            assertLeftoverIsWork(process, awaitId("child"));
        }

        @Test
        void ifTheInnerProcessIsKilledTheOuterOneKillsEverything() throws Exception {
            GuardedProcess process = start(script(DETACH + STUBBORN).withDaemons(Daemons.STOP));
            long program = awaitId("ready");

            kill(ProcessStat.of(program).orElseThrow().parent());

            assertThat(awaitStatus(process)).isEqualTo(137);
            assertThat(process.isUnguarded()).isTrue();
            assertThat(List.of(program, awaitId("daemon"))).noneMatch(GuardTest::isAlive);
        }

        @Test
        void ifTheOuterProcessIsKilledTheInnerOneContinues() throws Exception {
            GuardedProcess process = start("trap 'exit 5' TERM; echo $$ >ready; sleep 600 & wait");
            awaitId("ready");

            kill(process.guardId());
            process.stop(Optional.empty(), clock.hundredths() + LONG);

            assertThat(awaitStatus(process)).isEqualTo(5);
            assertThat(process.isUnguarded()).isFalse();
        }

        @Test
        void aGuardThatHasReceivedStopWakesItselfUp() throws Exception {
            GuardedProcess process = start(STUBBORN);
            long program = awaitId("ready");
            signal(
                    "STOP",
                    process.guardId(),
                    ProcessStat.of(program).orElseThrow().parent());

            process.stop(Optional.empty(), clock.hundredths() + 20);

            assertThat(awaitStatus(process)).isEqualTo(137);
            assertThat(process.isUnguarded()).isFalse();
        }

        @Test
        void aMissingInterpreterIsNamedAsTheReason() throws Exception {
            Path script = Files.writeString(directory.resolve("script"), "#!/no/such/interpreter\n");
            assertThat(script.toFile().setExecutable(true)).isTrue();

            GuardedProcess process =
                    start(new ProcessSpec(List.of(script.toString()), Map.of(), Optional.empty(), false));

            assertThat(awaitStatus(process)).isEqualTo(127);
            assertThat(process.startFailure()).hasValue("can't run " + script + ": its interpreter is missing");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "start 9 9",
                    "argument true\0unknown 1",
                    "argument true\0start 2 1",
                    "argument true\0start 99999999999999999999 99999999999999999999",
                    "user 0",
                    "user 0 4294967295",
                    "variable NAME",
                    "ignore 65",
                    "stop-signal -9",
                    "mark 4096",
                    "daemons some",
                    "oom-score 1",
                    "lock a\0lock b"
                })
        void anInvalidRequestStartsNothing(String request) throws Exception {
            assertIsRejected(request);
        }

        @Test
        void anOversizedRequestStartsNothing() throws Exception {
            assertIsRejected("argument " + "x".repeat(200_000));
            assertIsRejected(("argument " + "x".repeat(100_000) + "\0").repeat(90));
        }

        @Test
        void aDetachedProcessThatIsStoppedIsNamedWithTheReason() throws Exception {
            GuardedProcess process = start(WITH_WORKER + "until [ -e end ]; do sleep 0.01; done; kill -s KILL $$");
            long worker = awaitId("child");
            Files.createFile(directory.resolve("end"));

            assertLeftoverIsWork(process, worker);

            assertThat(detachedWork)
                    .singleElement()
                    .asString()
                    .startsWith(worker + " (")
                    .endsWith("a signal may have killed its parent");
        }

        private void assertIsRejected(String request) throws Exception {
            Process guard = guard().start(new ProcessBuilder());
            try (GuardPipes pipes = GuardPipes.open(guard, Time.system())) {
                pipes.send(request);

                assertThat(pipes.nextReport()).isEmpty();
                assertThat(guard.waitFor()).isEqualTo(2);
            }
        }

        private void assertLeftoverIsWork(GuardedProcess process, long worker) throws Exception {
            awaitExit(process);
            assertThat(process.hasLiveProcess()).isTrue();

            process.stop(Optional.empty(), clock.hundredths() + LONG);

            awaitStatus(process);
            assertThat(isAlive(worker)).isFalse();
            assertThat(process.wasCutOff()).isFalse();
            assertThat(process.wasBackgroundCutOff()).isTrue();
        }
    }

    @Nested
    final class StandInTest extends Contract {

        @Override
        ProgramGuard guard() {
            return TestGuards.standIn();
        }

        @Test
        void aStandInThatStaysStoppedIsKilledWithItsProgram() throws Exception {
            GuardedProcess process = start(STUBBORN);
            long program = awaitId("ready");
            signal("STOP", process.guardId());

            process.kill();
            await("the end").until(() -> {
                process.enforceStop();
                return !process.hasLiveProcess();
            });

            assertThat(isAlive(program)).isFalse();
        }
    }

    /** What both kinds of guard do. */
    abstract static class Contract {

        @TempDir
        Path directory;

        final UptimeClock clock = new UptimeClock(Time.system());
        final List<LeftDaemon> daemons = new CopyOnWriteArrayList<>();
        final List<String> detachedWork = new CopyOnWriteArrayList<>();
        private final List<GuardedProcess> started = new ArrayList<>();
        private final List<ProcessHandle> seen = new ArrayList<>();
        private ProgramRecords records;

        abstract ProgramGuard guard();

        @BeforeEach
        void makeLock() throws IOException {
            ProcessGroupRecord.erase(lock());
            records = new ProgramRecords(lock());
        }

        @AfterEach
        void killRemainingProcesses() {
            started.forEach(GuardedProcess::kill);
            seen.forEach(ProcessHandle::destroyForcibly);
        }

        @Test
        void aProgramReceivesItsEnvironmentAndItsStatusIsReported() throws Exception {
            GuardedProcess process =
                    start("echo \"$COORDINATOR_EPOCH $1\" >told; cat >>told; ls /proc/$$/fd >files; exit 7");

            assertThat(awaitStatus(process)).isEqualTo(7);
            assertThat(process.wasBackgroundCutOff()).isFalse();
            assertThat(process.startFailure()).isEmpty();
            assertThat(directory.resolve("told")).hasContent("17 two\nlines");
            assertThat(Files.readAllLines(directory.resolve("files"))).doesNotContain("3", "9", "20", "21", "22");
        }

        @Test
        void theCommandLineOfTheGuardHasNeitherTheProgramNorCoordctl() throws Exception {
            GuardedProcess process = start(STUBBORN);
            awaitId("ready");

            assertThat(Path.of("/proc/" + process.guardId() + "/cmdline"))
                    .content()
                    .contains("primary-guard")
                    .doesNotContain("trap", "coordctl", directory.toString());
        }

        @Test
        void aProgramThatIgnoresTermIsKilledInTime() throws Exception {
            GuardedProcess process = start(STUBBORN);
            awaitId("ready");

            process.stop(Optional.empty(), clock.hundredths() + 20);

            assertThat(awaitStatus(process)).isEqualTo(137);
            assertThat(process.wasCutOff()).isTrue();
        }

        /** As if coordctl were frozen. */
        @Test
        void withoutNewDeadlinesTheGuardKeepsTheLastOnes() throws Exception {
            try (GuardPipes pipes = startByHand("trap 'echo $$ >asked' TERM; " + STUBBORN.substring(14))) {
                awaitId("ready");
                long now = clock.hundredths();

                pipes.send("until " + (now + 10) + " " + (now + LONG));
                awaitId("asked");
                pipes.send("stop 15 " + (now + 50));

                assertThat(lastReport(pipes)).isEqualTo("ended 137 program");
                assertThat(clock.hundredths()).isGreaterThanOrEqualTo(now + 49);
            }
        }

        @Test
        void aProgramThatHasExitedIsNotCutOffButItsOtherGroupsEndAtTheDeadline() throws Exception {
            try (GuardPipes pipes = startByHand("set -m; (" + STUBBORN.replace("$$", "$BASHPID") + ") & exit 3")) {
                long child = awaitId("ready");
                await("the exit").until(() -> pipes.nextReport().orElseThrow().equals("exited 3 nothing"));
                long now = clock.hundredths();

                pipes.send("until " + (now + 10) + " " + (now + 20));

                assertThat(lastReport(pipes)).isEqualTo("ended 3 leftovers");
                assertThat(isAlive(child)).isFalse();
            }
        }

        @Test
        void theDeathOfCoordctlStopsTheProgramAndTheGuardRemovesItsMark() throws Exception {
            ProcessGroupRecord.setMark(lock(), 200, true);
            GuardPipes pipes = startByHand(STUBBORN);
            long program = awaitId("ready");
            assertThat(isLocked()).isTrue();

            pipes.close();

            await("the end of the guard").until(() -> !isLocked());
            assertThat(isAlive(program)).isFalse();
            assertThat(lock()).content().isBlank();
        }

        @Test
        void aProgramNeverStartsAfterItsDeadline() throws Exception {
            GuardedProcess process = start(script(STUBBORN), new StopDeadlines(1, 1));

            awaitStatus(process);

            assertThat(process.hasStarted()).isFalse();
            assertThat(directory.resolve("ready")).doesNotExist();
        }

        @Test
        void aGuardThatCannotLockItsFileStartsNothing() throws Exception {
            ProcessSpec spec = script(STUBBORN).detachedBy(Detachment.silent());
            GuardRequest request = new GuardRequest(spec, Duration.ZERO);
            request.addLock(directory.resolve("missing"), 200);
            GuardedProcess process = newProcess(spec, distantDeadlines());

            process.begin(request);

            awaitStatus(process);
            assertThatThrownBy(process::requireWorkingGuard).isInstanceOf(IOException.class);
        }

        @Test
        void aProgramGetsItsStopSignalAndItsLeftoversGetTerm() throws Exception {
            GuardedProcess process =
                    start(script("trap 'exit 9' QUIT; " + WORKER + " & wait").withStopSignal("QUIT"));
            long child = awaitId("child");

            process.stop(Optional.of("INT"), clock.hundredths() + LONG);

            assertThat(awaitStatus(process)).isEqualTo(9);
            assertThat(isAlive(child)).isFalse();
        }

        @Test
        void aSignalIsPassedOn() throws Exception {
            GuardedProcess process = start("trap 'exit 4' USR1; echo $$ >ready; sleep 600 & wait");
            awaitId("ready");

            process.signal("USR1", SignalScope.AUTO);

            awaitExit(process);
            assertThat(process.exitStatus()).isEqualTo(4);
        }

        @ParameterizedTest
        @ValueSource(strings = {"set -m; " + WORKER + " & wait", "setsid -w setsid -w " + WORKER + "; exit"})
        void theStopSignalReachesOtherGroupsAndSessions(String script) throws Exception {
            GuardedProcess process = start(script);
            long child = awaitId("child");

            process.stop(Optional.empty(), clock.hundredths() + LONG);

            awaitStatus(process);
            assertThat(isAlive(child)).isFalse();
        }

        @Test
        void ifTheWholeGuardIsKilledCoordctlKillsTheProgram() throws Exception {
            GuardedProcess process = start("setsid -w " + WORKER + "; exit");
            long child = awaitId("child");
            await("the start").until(process::hasStarted);
            long parent = ProcessStat.of(process.firstSession().orElseThrow().id())
                    .orElseThrow()
                    .parent();

            kill(process.guardId());
            kill(parent);

            awaitStatus(process);
            assertThat(isAlive(child)).isFalse();
            assertThat(process.isUnguarded()).isTrue();
        }

        @Test
        void aProcessWhoseMainThreadHasExitedIsKilled() throws Exception {
            InstalledTools.require("python3");
            Files.writeString(directory.resolve("worker.py"), """
                    import ctypes, signal, threading, time
                    signal.signal(signal.SIGTERM, signal.SIG_IGN)
                    threading.Thread(target=time.sleep, args=(600,)).start()
                    ctypes.CDLL(None).pthread_exit(None)
                    """);
            GuardedProcess process = start(
                    "python3 worker.py & echo $! >child; until grep -q ') Z ' /proc/$!/stat; do sleep 0.01; done");
            long child = awaitId("child");
            awaitExit(process);
            assertThat(process.survivors()).extracting(ProcessStat::id).containsExactly(child);

            process.stop(Optional.empty(), clock.hundredths() + 20);

            awaitStatus(process);
            assertThat(isAlive(child)).isFalse();
        }

        @Test
        void aProgramThatCannotStartHasTheExitStatusOfShellsAndAReason() throws Exception {
            Path missing = directory.resolve("none");
            Path data = Files.createFile(directory.resolve("data"));

            GuardedProcess notFound =
                    start(new ProcessSpec(List.of(missing.toString()), Map.of(), Optional.empty(), false));
            GuardedProcess notExecutable =
                    start(new ProcessSpec(List.of(data.toString()), Map.of(), Optional.empty(), false));

            assertThat(awaitStatus(notFound)).isEqualTo(127);
            assertThat(notFound.startFailure()).hasValue("can't run " + missing + ": No such file or directory");
            assertThat(awaitStatus(notExecutable)).isEqualTo(126);
            assertThat(notExecutable.startFailure()).hasValue("can't run " + data + ": Permission denied");
        }

        @Test
        void aProgramMayHaveAnEqualsSignInItsPath() throws Exception {
            Path program = Files.createSymbolicLink(directory.resolve("a=b"), Path.of("/bin/sh"));

            assertThat(awaitStatus(start(new ProcessSpec(
                            List.of(program.toString(), "-c", "exit 7"), Map.of(), Optional.empty(), false))))
                    .isEqualTo(7);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void aScriptWithoutAnInterpreterRunsWithBash(boolean isFoundInThePath) throws Exception {
            Path script =
                    Files.writeString(directory.resolve("sleep"), "[[ $BASH != */sh ]] && echo \"$1\" >\"$0.out\"\n");
            assertThat(script.toFile().setExecutable(true)).isTrue();
            List<String> command = List.of(isFoundInThePath ? "sleep" : script.toString(), "a b");

            awaitStatus(start(new ProcessSpec(
                    command, Map.of("PATH", directory + ":" + System.getenv("PATH")), Optional.empty(), false)));

            assertThat(directory.resolve("sleep.out")).hasContent("a b");
        }

        @Test
        void aJobRunsAsItsUserWithItsGroupsAndFailsWithoutItsDirectory() throws Exception {
            assumeTrue("root".equals(System.getProperty("user.name")), "only root can change the user");
            List<String> lines = new CopyOnWriteArrayList<>();
            Optional<Login.UserIds> user = Optional.of(() -> List.of("65534", "65533", "65533", "4711"));

            assertThat(awaitStatus(start(
                            job("echo $(id -u) $(id -G) $PWD", lines, new Login(user, Map.of(), "/none", false)))))
                    .isZero();
            assertThat(lines).containsExactly("65534 65533 4711 /");

            GuardedProcess homeless = start(job("true", lines, new Login(user, Map.of(), "/none", true)));
            assertThat(awaitStatus(homeless)).isEqualTo(1);
            assertThat(homeless.startFailure().orElseThrow()).startsWith("can't change to the directory /none");
        }

        @Test
        void noLineOfStandardErrorIsLostOrKillsItsJob() throws Exception {
            List<String> errors = new CopyOnWriteArrayList<>();
            ProcessSpec spec = job(
                            "echo warning >&2",
                            new CopyOnWriteArrayList<>(),
                            new Login(Optional.empty(), Map.of(), "/", false))
                    .copyingErrorsTo(errors::add);

            for (int i = 0; i < 20; i++) {
                start(spec);
            }

            for (GuardedProcess run : started) {
                assertThat(awaitStatus(run)).isZero();
            }
            await("all lines").until(() -> errors.size() == 20);
        }

        /** The child ends by the first signal that reaches it. The second one, from the test, has a higher number. */
        @ParameterizedTest
        @CsvSource({"python, AUTO, 15", "python, GROUP, 10", "shell, AUTO, 10", "shell, FIRST, 15"})
        void aReloadSparesTheWorkerOfAServerButReachesTheChildOfAWrapper(String parent, SignalScope scope, int fatal)
                throws Exception {
            InstalledTools.require("python3");
            Files.writeString(directory.resolve("python"), """
    exec python3 -c '
    import signal, subprocess, sys
    signal.signal(signal.SIGUSR1, lambda *_: open("reloaded", "w"))
    sys.exit(128 - subprocess.call(sys.argv[1:]))' "$@"
    """);
            Files.writeString(
                    directory.resolve("shell"),
                    "trap 'touch reloaded' USR1; \"$@\" & until [ -e reloaded ]; do sleep 0.01; done; wait $!");
            GuardedProcess process = start("exec bash ./" + parent + " " + WORKER);
            long child = awaitId("child");
            await("the start").until(process::hasStarted);

            process.signal("USR1", scope);
            await("the reload").until(() -> Files.exists(directory.resolve("reloaded")));
            ProcessHandle.of(child).ifPresent(ProcessHandle::destroy);

            assertThat(awaitStatus(process)).isEqualTo(128 + fatal);
        }

        @Test
        void aRenewalPutsTheKillOffButNeverBeyondTheLeaseAndTheKillIsReported() throws Exception {
            GuardedProcess process = start(STUBBORN);
            awaitId("ready");
            long now = clock.hundredths();
            long wanted = now + LONG;

            assertThat(process.stop(Optional.empty(), now, wanted, new StopDeadlines(now, now + 200)))
                    .isEqualTo(now + 200);
            assertThat(process.stop(Optional.empty(), now, wanted, new StopDeadlines(now, now + 300)))
                    .isEqualTo(now + 300);

            assertThat(awaitStatus(process)).isEqualTo(137);
            assertThat(clock.hundredths()).isGreaterThanOrEqualTo(now + 299);
            assertThat(process.describeKill().orElseThrow()).startsWith("processes that had not stopped within");
            assertThat(process.stop(Optional.empty(), now + 300, wanted, new StopDeadlines(now, wanted)))
                    .as("after a renewal that comes too late")
                    .isEqualTo(now + 300);
        }

        @Test
        void aProgramCanWriteToTheOutputOfItsParent() throws Exception {
            List<String> output = new CopyOnWriteArrayList<>();

            start(script("until [ /proc/$PPID/fd/0 -ef /dev/null ]; do sleep 0.01; done; echo hello >/proc/$PPID/fd/1")
                    .detachedBy(new Detachment("input", output::add, true)));

            await("the output").until(() -> output.contains("hello"));
        }

        private static ProcessSpec job(String line, List<String> output, Login login) {
            Detachment streams =
                    new Detachment("", output::add, login.otherUser().isEmpty());
            return ProcessSpec.job(List.of("/bin/sh", "-c", line), Map.of(), streams, login, Daemons.UNDECLARED);
        }

        ProcessSpec script(String script) {
            return new ProcessSpec(
                            List.of("bash", "-c", "cd \"$0\"; " + script, directory.toString(), "two\nlines"),
                            Map.of(),
                            Optional.empty(),
                            false)
                    .forLease("17", "GRANTED");
        }

        GuardedProcess start(String script) throws IOException {
            return start(script(script));
        }

        GuardedProcess start(ProcessSpec spec) throws IOException {
            return start(spec, distantDeadlines());
        }

        private GuardedProcess start(ProcessSpec spec, StopDeadlines deadlines) throws IOException {
            GuardRequest request = new GuardRequest(spec, TestGuards.STOP_TIME);
            GuardedProcess process = newProcess(spec, deadlines);
            records.add(process, request);
            process.begin(request);
            return process;
        }

        private GuardedProcess newProcess(ProcessSpec spec, StopDeadlines deadlines) throws IOException {
            GuardedProcess process = new GuardedProcess(
                    guard(),
                    // The streams of this process belong to the test runner.
                    spec.detachment().isPresent() ? spec : spec.detachedBy(Detachment.silent()),
                    deadlines,
                    new GuardedProcess.Listeners(() -> {}, daemons::add, detachedWork::add),
                    clock,
                    Time.system());
            started.add(process);
            return process;
        }

        /** Speaks the protocol in place of coordctl, so it can also bring deadlines forward, and die. */
        private GuardPipes startByHand(String script) throws IOException {
            GuardRequest request = new GuardRequest(script(script), TestGuards.STOP_TIME);
            request.addLock(lock(), 200);
            GuardPipes pipes = GuardPipes.open(guard().start(new ProcessBuilder()), Time.system());
            pipes.send(request.complete());
            pipes.send("start " + distantDeadlines().stopAt() + " "
                    + distantDeadlines().killAt());
            return pipes;
        }

        private static String lastReport(GuardPipes pipes) throws IOException {
            String last = "";
            for (Optional<String> line = pipes.nextReport(); line.isPresent(); line = pipes.nextReport()) {
                last = line.get();
            }
            return last;
        }

        private StopDeadlines distantDeadlines() {
            long now = clock.hundredths();
            return new StopDeadlines(now + LONG, now + LONG);
        }

        long awaitId(String name) throws IOException {
            Path file = directory.resolve(name);
            await(name).until(() -> file.toFile().length() > 0);
            long id = Long.parseLong(Files.readString(file).strip());
            ProcessHandle.of(id).ifPresent(seen::add);
            return id;
        }

        private Path lock() {
            return directory.resolve("lock");
        }

        private boolean isLocked() throws Exception {
            return new ProcessBuilder("flock", "-n", "-x", lock().toString(), "true")
                            .start()
                            .waitFor()
                    != 0;
        }
    }

    private static void awaitExit(GuardedProcess process) {
        await("the exit of the first process").until(() -> !process.isAlive());
    }

    private static boolean isAlive(long process) {
        return ProcessStat.of(process).filter(ProcessStat::isAlive).isPresent();
    }

    private static void kill(long process) {
        ProcessHandle.of(process).ifPresent(ProcessHandle::destroyForcibly);
    }

    private static void signal(String name, long... processes) throws Exception {
        for (long process : processes) {
            Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(process)).start();
            assertThat(kill.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
    }
}
