package dev.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.coordinator.client.Incarnation;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateDirectoryTest {

    @TempDir
    private Path root;

    private final ManualTime time = new ManualTime();
    private final List<String> messages = new ArrayList<>();

    @Test
    void aRunSupersedesAllRunsSinceTheLastConfirmedOne() {
        Incarnation first = recordUnregisteredRun();
        Incarnation second = recordUnregisteredRun();
        Incarnation third = recordRegisteredRun();
        Incarnation fourth = recordUnregisteredRun();

        assertThat(first.supersedes()).isEmpty();
        assertThat(second.supersedes()).containsExactly(first.number());
        assertThat(third.supersedes()).containsExactly(first.number(), second.number());
        assertThat(fourth.supersedes()).containsExactly(third.number());
        assertThat(messages).isEmpty();
    }

    @Test
    void aUserWithoutAHomeGetsARootThatNoOtherCanWrite() throws Exception {
        Path made = StateDirectory.privateRootIn(root);

        assertThat(made.getFileName().toString()).matches("coordctl-\\d+");
        assertThat(StateDirectory.privateRootIn(root)).isEqualTo(made);
        Files.setPosixFilePermissions(made, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThatThrownBy(() -> StateDirectory.privateRootIn(root)).hasMessageContaining("is not private");
        assertThatThrownBy(() -> StateDirectory.privateRootIn(root.resolve("missing")))
                .hasMessageEndingWith("Set --state-dir or HOME.");
    }

    /** A cleaner of /tmp removes files one by one, and directories once they are empty. */
    @ParameterizedTest
    @ValueSource(strings = {"", "p.d", "p.d/i.program", "p.d/i.lock"})
    void whatACleanerHasRemovedIsCreatedAgain(String removed) throws Exception {
        Path cleaned = root.resolve("cleaned");
        Incarnation first;
        try (StateDirectory directory = StateDirectory.open(cleaned, "p", "i", "host", messages::add)) {
            first = directory.recordNewRun();
            MoreFiles.deleteRecursively(cleaned.resolve(removed), RecursiveDeleteOption.ALLOW_INSECURE);

            directory.restoreFiles();

            assertThat(directory.programLock()).isNotEmptyFile();
            assertThatThrownBy(() -> StateDirectory.open(cleaned, "p", "i", "host", messages::add))
                    .hasMessageContaining("is running on this host");
        }
        try (StateDirectory next = StateDirectory.open(cleaned, "p", "i", "host", messages::add)) {
            assertThat(next.recordNewRun().supersedes()).containsExactly(first.number());
        }
    }

    @Test
    void atMostTheFirstAndTheLatestRunsAreSuperseded() {
        Incarnation answered = recordRegisteredRun();
        List<Long> unanswered = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            unanswered.add(recordUnregisteredRun().number());
        }

        List<Long> named = recordUnregisteredRun().supersedes();

        assertThat(named).hasSize(Incarnation.MAX_SUPERSEDED).startsWith(answered.number());
        assertThat(named.subList(1, 16)).isEqualTo(unanswered.subList(5, 20));
    }

    @Test
    void everyInstanceOfEveryPoolHasItsOwnDirectory() throws IOException {
        String longest = "..".repeat(126) + ".";
        try (StateDirectory one = open("a/b", "c", "here");
                StateDirectory other = open("a", "b/c", "here");
                StateDirectory dots = open(longest, ".".repeat(128), "here")) {
            assertThat(Stream.of(one, other, dots)
                            .map(each -> each.recordNewRun().supersedes()))
                    .containsOnly(List.of());
        }
        try (Stream<Path> folders = Files.list(root)) {
            assertThat(folders.map(directory -> directory.getFileName().toString()))
                    .containsExactlyInAnyOrder("a+b.d", "a.d", longest + ".d");
        }
    }

    @Test
    void stateOfAnotherHostIsIgnored() {
        recordRegisteredRun();

        try (StateDirectory elsewhere = open("orders", "app-1", "there")) {
            assertThat(elsewhere.recordNewRun().supersedes()).isEmpty();
        }
        assertThat(messages).singleElement().asString().contains("here");
    }

    @Test
    void aCopyOnTheSameHostDoesNotSupersedeALiveRun() throws IOException {
        try (StateDirectory live = open("orders", "app-1", "here")) {
            live.recordNewRun();
            Path copy = root.resolve("copy");
            Files.copy(
                    state(), Files.createDirectories(copy.resolve("orders.d")).resolve("app-1.state"));

            try (StateDirectory second = StateDirectory.open(copy, "orders", "app-1", "here", messages::add)) {
                assertThat(second.recordNewRun().supersedes()).isEmpty();
            }
        }
        assertThat(messages).singleElement().asString().contains("was copied");
    }

    /** Release 1.0.0 reads the first five lines by position, and compares the checksum of everything before the last. */
    @Test
    void theStateFileStaysReadableAfterARollback() throws IOException {
        String run = Long.toUnsignedString(recordRegisteredRun().number());

        String text = Files.readString(state());

        String body = text.substring(0, text.lastIndexOf("sum "));
        assertThat(body)
                .startsWith("coordctl run, state 1\npool orders\ninstance app-1\nhost here\nruns " + run + "\n");
        assertThat(text).isEqualTo(withChecksum(body));
    }

    @Test
    void aStateFileWithoutALockOrFromAnEarlierBootIsUsed() throws IOException {
        recordRegisteredRun();
        for (String lock : List.of("", "lock earlier-boot 1:2\n")) {
            Files.writeString(
                    state(),
                    withChecksum("coordctl run, state 1\npool orders\ninstance app-1\nhost here\nruns 7\n" + lock));

            assertThat(recordUnregisteredRun().supersedes()).containsExactly(7L);
        }
    }

    private static String withChecksum(String body) {
        CRC32 sum = new CRC32();
        sum.update(body.getBytes(StandardCharsets.UTF_8));
        return body + "sum " + Long.toHexString(sum.getValue()) + "\n";
    }

    @Test
    void aTruncatedStateFileIsIgnored() throws IOException {
        recordRegisteredRun();
        String whole = Files.readString(state());

        for (int length = 0; length < whole.length(); length++) {
            messages.clear();
            Files.writeString(state(), whole.substring(0, length));
            try (StateDirectory directory = open("orders", "app-1", "here")) {
                assertThat(directory.recordNewRun().supersedes())
                        .as("%d of %s", length, whole)
                        .isEmpty();
            }
            assertThat(messages).singleElement().asString().startsWith(state().toString());
        }
    }

    @Test
    void aChangedDigitIsDetected() throws IOException {
        Incarnation run = recordRegisteredRun();
        String number = Long.toUnsignedString(run.number());
        String changed = number.substring(1) + number.charAt(0) + "1";
        Files.writeString(state(), Files.readString(state()).replace(number, changed));

        assertThat(recordUnregisteredRun().supersedes()).isEmpty();
        assertThat(messages).hasSize(1);
    }

    @Test
    void foreignFilesAreNeverChanged() throws IOException {
        recordRegisteredRun();
        String another = Files.readString(state()).replace("pool orders", "pool others");
        for (String foreign : List.of("precious\n", "coordctl run, state 2\n")) {
            Files.writeString(state(), foreign);

            assertThatThrownBy(() -> open("orders", "app-1", "here"))
                    .isInstanceOf(RunRejectedException.class)
                    .hasMessageStartingWith(state().toString())
                    .hasMessageContaining("--state-dir");
            assertThat(state()).hasContent(foreign);
        }
        Files.writeString(state(), another);
        assertThat(recordUnregisteredRun().supersedes()).isEmpty(); // A wrong checksum counts as a torn write.
        Files.move(state(), root.resolve("elsewhere"));
        try (StateDirectory other = open("others", "app-1", "here")) {
            other.recordNewRun();
        }
        Files.copy(root.resolve("others.d/app-1.state"), state());
        assertThatThrownBy(() -> open("orders", "app-1", "here")).hasMessageContainingAll("app-1", "others");
    }

    @Test
    void aDirectoryThatCannotBeCreatedIsReported() throws IOException {
        Path file = Files.createFile(root.resolve("file"));

        assertThatThrownBy(() -> StateDirectory.open(file, "orders", "app-1", "here", messages::add))
                .isInstanceOf(RunRejectedException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    @FullTier("starts flock")
    void waitingForAnEarlierProgramCanBeCancelled() throws Exception {
        try (StateDirectory directory = open("orders", "app-1", "here")) {
            Process program = new ProcessBuilder(
                            "sh",
                            "-c",
                            "exec 9<\"$0\"; flock -s 9; echo; exec sleep 600",
                            directory.programLock().toString())
                    .start();
            try {
                assertThat(program.getInputStream().read()).isEqualTo('\n');

                assertThat(directory.awaitEndOfEarlierPrograms(Duration.ofMinutes(1), timeout -> true, time))
                        .isFalse();
                assertThatThrownBy(() -> directory.awaitEndOfEarlierPrograms(Duration.ZERO, timeout -> false, time))
                        .isInstanceOf(RunRejectedException.class)
                        .hasMessageContainingAll("app-1", "orders");
            } finally {
                program.destroyForcibly().waitFor();
            }
            assertThat(directory.awaitEndOfEarlierPrograms(Duration.ZERO, timeout -> true, time))
                    .isTrue();
        }
    }

    /** sudo, daemons and the child processes of many languages close inherited files. */
    @Test
    @FullTier("starts flock")
    void aProgramThatClosedItsLockStillPreventsTheNextRun() throws Exception {
        recordRegisteredRun();
        try (StateDirectory directory = open("orders", "app-1", "here")) {
            Process program = new ProcessBuilder("setsid", "sleep", "600").start();
            try {
                ProcessGroupRecord record = ProcessGroupRecord.of(program.pid());
                record.write(directory.programLock(), "word");
                // The group exists only when setsid has run.
                await().until(() -> !record.liveProcesses().isEmpty());

                assertThatThrownBy(() -> directory.awaitEndOfEarlierPrograms(Duration.ZERO, timeout -> false, time))
                        .isInstanceOf(RunRejectedException.class)
                        .hasMessageContainingAll("app-1", "orders", Long.toString(program.pid()));

            } finally {
                program.destroyForcibly().waitFor();
            }
            assertThat(directory.awaitEndOfEarlierPrograms(Duration.ZERO, timeout -> false, time))
                    .isTrue();
            assertThat(directory.recordNewRun().supersedes()).hasSize(1);
        }
    }

    @Test
    @FullTier("starts flock")
    void aRunWhoseProgramMayStillLiveIsNotSuperseded() throws Exception {
        recordRegisteredRun();
        try (StateDirectory directory = open("orders", "app-1", "here")) {
            ProcessGroupRecord own =
                    ProcessGroupRecord.of(ProcessHandle.current().pid());
            new ProcessGroupRecord(1, 1, own.bootId(), "pid:[1]", false).write(directory.programLock(), "word");

            assertThat(directory.awaitEndOfEarlierPrograms(Duration.ZERO, timeout -> false, time))
                    .isTrue();
            assertThat(directory.recordNewRun().supersedes()).isEmpty();
        }
        assertThat(messages).hasSize(1);
    }

    private Path state() {
        return root.resolve("orders.d/app-1.state");
    }

    private Incarnation recordUnregisteredRun() {
        try (StateDirectory directory = open("orders", "app-1", "here")) {
            return directory.recordNewRun();
        }
    }

    private Incarnation recordRegisteredRun() {
        try (StateDirectory directory = open("orders", "app-1", "here")) {
            Incarnation run = directory.recordNewRun();
            directory.recordRegistration(run);
            return run;
        }
    }

    private StateDirectory open(String pool, String instance, String host) {
        return StateDirectory.open(root, pool, instance, host, messages::add);
    }
}
