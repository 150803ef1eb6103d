package dev.coordinator.host.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records by which coordctl finds the programs of an earlier process, whatever happened to their open files. Real processes. */
@Timeout(180)
@FullTier("starts processes")
class ProcessGroupRecordTest {

    @TempDir
    private Path directory;

    private final List<Long> started = new ArrayList<>();

    @AfterEach
    void killRemainingProcesses() {
        started.forEach(process -> ProcessHandle.of(process).ifPresent(ProcessHandle::destroyForcibly));
    }

    @Test
    void aProcessOfTheGroupIsFoundAfterItsLeaderEnded() throws Exception {
        ProcessGroupRecord record = ProcessGroupRecord.of(start("sleep 600 & echo $! >\"$0\"; read line"));
        long child = child();
        assertThat(record.liveProcesses()).contains(record.group(), child);

        kill(record.group());
        await().until(() -> record.liveProcesses().equals(List.of(child)));

        kill(child);
        await().until(() -> record.liveProcesses().isEmpty());
    }

    @Test
    void onlyAMarkThatItsGuardHasLeftCausesDoubt() throws Exception {
        ProcessGroupRecord record = ProcessGroupRecord.of(start("setsid sleep 600 & echo $! >\"$0\"; read line"));
        long child = child();
        await().until(() -> !record.liveProcesses().contains(child));
        kill(record.group());
        await().until(() -> record.liveProcesses().isEmpty());
        assertThat(record.possibleSurvivor(fileWith(record, false))).isEmpty();

        assertThat(record.possibleSurvivor(fileWith(record, true))).isPresent();
    }

    /** As after systemd has killed all processes of a unit. */
    @Test
    void aKilledGuardCausesNoDoubtIfItsControlGroupHasNoOtherProcess() throws Exception {
        ProcessGroupRecord own = ProcessGroupRecord.of(start("read line"));
        ProcessGroupRecord record = new ProcessGroupRecord(
                1, 1, own.bootId(), own.namespace(), false, Optional.of(new ProcessGroupRecord.Writer(0, "0badcafe")));

        assertThat(record.possibleSurvivor(fileWith(record, true))).isEmpty();
    }

    @Test
    void aRecordThatAnEarlierReleaseHasLeftAlwaysCausesDoubt() throws Exception {
        Path file = Files.writeString(
                directory.resolve("lock"), "1 1 " + ProcessGroupRecord.currentPlace() + " false 0b1c-token\n");

        assertThat(ProcessGroupRecord.read(file).orElseThrow().possibleSurvivor(file))
                .isPresent();
    }

    @Test
    void anotherProcessWithTheSamePidIsNotTheProgram() throws Exception {
        ProcessGroupRecord now = ProcessGroupRecord.of(start("read line"));

        ProcessGroupRecord earlier = new ProcessGroupRecord(
                now.group(), now.started() - 1, now.bootId(), now.namespace(), false, now.writer());

        assertThat(now.liveProcesses()).containsExactly(now.group());
        assertThat(earlier.liveProcesses()).isEmpty();
    }

    @Test
    void noProcessSurvivesARebootButOneMayRunInAnotherContainer() throws Exception {
        ProcessGroupRecord here = ProcessGroupRecord.of(start("read line"));
        ProcessGroupRecord before = new ProcessGroupRecord(
                here.group(), here.started(), "another boot", here.namespace(), false, here.writer());
        ProcessGroupRecord elsewhere =
                new ProcessGroupRecord(here.group(), here.started(), here.bootId(), "pid:[1]", false, here.writer());
        ProcessGroupRecord ended =
                new ProcessGroupRecord(here.group(), here.started(), here.bootId(), "pid:[1]", true, here.writer());

        assertThat(List.of(before, elsewhere, ended))
                .allMatch(record -> record.liveProcesses().isEmpty());
        assertThat(before.possibleSurvivor(fileWith(here, true))).isEmpty();
        assertThat(elsewhere.possibleSurvivor(fileWith(here, true))).isPresent();
        assertThat(ended.possibleSurvivor(fileWith(here, true))).isEmpty();
    }

    @Test
    void aRecordIsReadAsWrittenUntilItIsCleared() throws Exception {
        ProcessGroupRecord record = ProcessGroupRecord.of(start("read line"));
        Path file = fileWith(record, true);
        assertThat(ProcessGroupRecord.read(file)).hasValue(record);

        ProcessGroupRecord.clear(file);

        assertThat(ProcessGroupRecord.read(file)).isEmpty();
    }

    private Path fileWith(ProcessGroupRecord record, boolean hasMark) throws IOException {
        Path file = directory.resolve("lock");
        ProcessGroupRecord.erase(file);
        record.write(file);
        ProcessGroupRecord.setMark(file, ProcessGroupRecord.markOffsets().max().orElseThrow(), hasMark);
        return file;
    }

    /** A script in a session of its own, which finds the name of a file in $0. */
    private long start(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "setsid", "bash", "-c", script, directory.resolve("child").toString());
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
