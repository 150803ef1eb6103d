package dev.coordinator.cli.daemon.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records by which coordctl finds the programs of an earlier process, whatever happened to their open files. Real processes. */
@Timeout(180)
@FullTier("starts processes")
class ProcessGroupRecordTest {

    /** Programs of other tests on this machine must not match. */
    private static final String POOL = "orders-" + ProcessHandle.current().pid();

    private static final Map<String, String> PROGRAM =
            Map.of("COORDINATOR_POOL", POOL, "COORDINATOR_INSTANCE", "app-1", "COORDINATOR_REASON", "GRANTED");

    @TempDir
    private Path directory;

    private final List<Long> started = new ArrayList<>();

    @AfterEach
    void killRemainingProcesses() {
        started.forEach(process -> ProcessHandle.of(process).ifPresent(ProcessHandle::destroyForcibly));
    }

    @Test
    void aProcessOfTheGroupIsFoundAfterItsLeaderEnded() throws Exception {
        ProcessGroupRecord record = ProcessGroupRecord.of(start(Map.of(), "sleep 600 & echo $! >\"$0\"; read line"));
        long child = child();
        assertThat(record.liveProcesses()).contains(record.group(), child);

        kill(record.group());
        await().until(() -> record.liveProcesses().equals(List.of(child)));

        kill(child);
        await().until(() -> record.liveProcesses().isEmpty());
        assertThat(record.possibleSurvivor(POOL, "app-1")).isEmpty();
    }

    /** Its group is gone and its open files are closed: what is left is the environment. */
    @Test
    void aProcessInItsOwnSessionMayStillRun() throws Exception {
        ProcessGroupRecord record =
                ProcessGroupRecord.of(start(PROGRAM, "setsid sleep 600 & echo $! >\"$0\"; read line"));
        long child = child();
        await().until(() -> !record.liveProcesses().contains(child));
        kill(record.group());
        await().until(() -> record.liveProcesses().isEmpty());

        assertThat(record.possibleSurvivor(POOL, "app-1"))
                .hasValueSatisfying(why -> assertThat(why).contains(Long.toString(child)));
        assertThat(record.possibleSurvivor(POOL, "app-10")).isEmpty();
        assertThat(record.possibleSurvivor(POOL + "2", "app-1")).isEmpty();
    }

    @Test
    void anotherProcessWithTheSamePidIsNotTheProgram() throws Exception {
        ProcessGroupRecord now = ProcessGroupRecord.of(start(Map.of(), "read line"));

        ProcessGroupRecord earlier =
                new ProcessGroupRecord(now.group(), now.started() - 1, now.bootId(), now.namespace(), false);

        assertThat(now.liveProcesses()).containsExactly(now.group());
        assertThat(earlier.liveProcesses()).isEmpty();
    }

    @Test
    void noProcessSurvivesARebootButOneMayRunInAnotherContainer() throws Exception {
        ProcessGroupRecord here = ProcessGroupRecord.of(start(PROGRAM, "read line"));
        ProcessGroupRecord before =
                new ProcessGroupRecord(here.group(), here.started(), "another boot", here.namespace(), false);
        ProcessGroupRecord elsewhere =
                new ProcessGroupRecord(here.group(), here.started(), here.bootId(), "pid:[1]", false);
        ProcessGroupRecord ended = new ProcessGroupRecord(here.group(), here.started(), here.bootId(), "pid:[1]", true);

        assertThat(List.of(before, elsewhere, ended))
                .allMatch(record -> record.liveProcesses().isEmpty());
        assertThat(before.possibleSurvivor(POOL, "app-1")).isEmpty();
        assertThat(elsewhere.possibleSurvivor(POOL, "app-1")).isPresent();
        assertThat(ended.possibleSurvivor(POOL, "app-1")).isEmpty();
    }

    @Test
    void aRecordIsKeptWhileItsProgramRuns() throws Exception {
        Path file = Files.createFile(directory.resolve("lock"));
        assertThat(ProcessGroupRecord.read(file)).isEmpty();
        ProcessGroupRecord record = ProcessGroupRecord.of(start(Map.of(), "read line"));

        record.write(file, "");
        assertThat(ProcessGroupRecord.read(file)).isEqualTo(Optional.of(record));
        record.write(file, "word");
        ProcessGroupRecord.clear(file);
        assertThat(ProcessGroupRecord.read(file)).isEqualTo(Optional.of(record));

        kill(record.group());
        await().until(() -> record.liveProcesses().isEmpty());
        ProcessGroupRecord.clear(file);
        assertThat(ProcessGroupRecord.read(file)).isEmpty();
    }

    /** A script in a session of its own, which finds the name of a file in $0. */
    private long start(Map<String, String> environment, String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "setsid", "bash", "-c", script, directory.resolve("child").toString());
        builder.environment().putAll(environment);
        long process = builder.start().pid();
        started.add(process);
        await().until(() ->
                Files.readString(Path.of("/proc/" + process + "/comm")).strip().equals("bash"));
        return process;
    }

    private long child() {
        Path file = directory.resolve("child");
        await().until(() -> Files.exists(file) && Files.readString(file).endsWith("\n"));
        long child = Long.parseLong(readLine(file));
        started.add(child);
        return child;
    }

    private static String readLine(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void kill(long process) {
        ProcessHandle.of(process).ifPresent(ProcessHandle::destroyForcibly);
    }
}
