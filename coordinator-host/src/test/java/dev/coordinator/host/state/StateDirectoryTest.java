package dev.coordinator.host.state;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.internal.KernelFiles;
import dev.coordinator.client.internal.StateProof;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.StateDirectoryCases;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateDirectoryTest {

    @TempDir
    private Path root;

    private final ManualTime time = new ManualTime();
    private final List<String> messages = new ArrayList<>();
    private final List<Process> started = new ArrayList<>();
    private KernelFiles kernel;

    @AfterEach
    void endProcesses() {
        started.forEach(Process::destroyForcibly);
    }

    @BeforeEach
    void showALocalDisk(@TempDir Path folder) throws IOException {
        StateDirectoryCases.writeKernelFiles(folder.resolve("boot"), folder.resolve("mounts"));
        kernel = new KernelFiles(folder.resolve("boot"), folder.resolve("mounts"));
    }

    @Test
    void aUserWithoutAHomeGetsARootThatNoOtherCanWrite() throws Exception {
        StateRoots roots = new StateRoots(List.of(root.resolve("missing"), root));
        Path made = roots.withoutHome();

        assertThat(made.getFileName().toString()).matches("coordctl-\\d+");
        assertThat(roots.withoutHome()).isEqualTo(made);
        Files.setPosixFilePermissions(made, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThatThrownBy(roots::withoutHome)
                .hasMessageContaining("is not private")
                .hasMessageEndingWith("Set --state-dir or HOME.");
    }

    @Test
    void eachUnusableRootKeepsASubstituteOfItsOwn() throws Exception {
        StateRoots roots = new StateRoots(List.of(root.resolve("missing"), root));
        Path file = Files.createFile(root.resolve("file"));

        Path substitute = roots.usable(file, "p", "i", messages::add);

        assertThat(substitute).isDirectory().hasParentRaw(root);
        assertThat(roots.usable(file, "p", "i", messages::add)).isEqualTo(substitute);
        assertThat(roots.usable(file.resolve("other"), "p", "i", messages::add)).isNotEqualTo(substitute);
    }

    @Test
    void aSubstituteIsOnANoexecFileSystemOnlyIfThereIsNoOther() throws Exception {
        Path noexec = Files.createDirectory(root.resolve("noexec"));
        Path file = Files.createFile(root.resolve("file"));

        assertThat(new StateRoots(List.of(noexec, root), root::equals).usable(file, "p", "i", messages::add))
                .hasParentRaw(root);
        assertThat(new StateRoots(List.of(noexec), root::equals).usable(file, "p", "i", messages::add))
                .hasParentRaw(noexec);
    }

    /** A cleaner of /tmp removes files one by one, and directories once they are empty. */
    @ParameterizedTest
    @ValueSource(strings = {"", "p.d", "p.d/i.program", "p.d/i.lock"})
    void whatACleanerHasRemovedIsCreatedAgain(String removed) throws Exception {
        Path cleaned = root.resolve("cleaned");
        Incarnation first;
        try (StateDirectory directory = StateDirectory.open(cleaned, "p", "i", kernel, messages::add)) {
            first = directory.recordNewIncarnation();
            MoreFiles.deleteRecursively(cleaned.resolve(removed), RecursiveDeleteOption.ALLOW_INSECURE);

            directory.restoreFiles();

            assertThat(directory.programLock()).isNotEmptyFile();
            assertThatThrownBy(() -> StateDirectory.open(cleaned, "p", "i", kernel, messages::add))
                    .hasMessageContaining("is running on this host");
        }
        try (StateDirectory next = StateDirectory.open(cleaned, "p", "i", kernel, messages::add)) {
            assertThat(next.recordNewIncarnation().supersedes()).containsExactly(first.number());
        }
    }

    @Test
    void atMostTheFirstAndTheLatestIncarnationsAreSuperseded() {
        Incarnation answered = recordRegisteredIncarnation();
        List<Long> unanswered = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            unanswered.add(recordUnregisteredIncarnation().number());
        }

        List<Long> named = recordUnregisteredIncarnation().supersedes();

        assertThat(named).hasSize(Incarnation.MAX_SUPERSEDED).startsWith(answered.number());
        assertThat(named.subList(1, 16)).isEqualTo(unanswered.subList(5, 20));
    }

    @Test
    void everyInstanceOfEveryPoolHasItsOwnDirectory() throws IOException {
        String longest = "..".repeat(126) + ".";
        try (StateDirectory one = open("a/b", "c");
                StateDirectory other = open("a", "b/c");
                StateDirectory dots = open(longest, ".".repeat(128))) {
            assertThat(Stream.of(one, other, dots)
                            .map(each -> each.recordNewIncarnation().supersedes()))
                    .containsOnly(List.of());
        }
        try (Stream<Path> folders = Files.list(root)) {
            assertThat(folders.map(directory -> directory.getFileName().toString()))
                    .containsExactlyInAnyOrder("a+b.d", "a.d", longest + ".d");
        }
    }

    /**
     * Releases up to 1.1.0 read lines by position, and compare the checksum of everything before the last. They ignore a
     * record unless its host is their {@code NAME/ID}.
     */
    @Test
    void afterARollbackTheRecordIsReadableAndIgnored() throws IOException {
        String incarnation = Long.toUnsignedString(recordRegisteredIncarnation().number());

        String text = Files.readString(state());

        String body = text.substring(0, text.lastIndexOf("sum "));
        assertThat(body)
                .matches("(?s)coordctl run, state 1\npool orders\ninstance app-1\nhost [^/\n]+\nruns " + incarnation
                        + "\nlock .*");
        assertThat(text).isEqualTo(withChecksum(body));
    }

    @Test
    void aRecordOfAReleaseCountsOnlyIfItNamesThisBootAndLock() throws IOException {
        recordRegisteredIncarnation();
        String file = StateProof.fileId(root.resolve("orders.d/app-1.lock"));
        String boot = kernel.bootId().orElseThrow();

        assertThat(supersededByRecordWith("lock " + boot + " " + file + "\n")).containsExactly(7L);
        assertThat(supersededByRecordWith("lock earlier-boot " + file + "\n")).isEmpty();
        assertThat(supersededByRecordWith("lock " + boot + " 1:2\n")).isEmpty();
        assertThat(supersededByRecordWith("")).isEmpty();
    }

    private List<Long> supersededByRecordWith(String lock) throws IOException {
        Files.writeString(
                state(),
                withChecksum("coordctl run, state 1\npool orders\ninstance app-1\nhost db/4f1d\nruns 6 7\n" + lock));
        return recordUnregisteredIncarnation().supersedes();
    }

    /** The program may outlive coordctl, and only that file would show it. */
    @ParameterizedTest
    @ValueSource(strings = {"removed", "copied", "", "torn", "x y z a b"})
    void nothingIsSupersededIfTheLockOfTheProgramWasChanged(String change) throws IOException {
        recordRegisteredIncarnation();
        Path program = root.resolve("orders.d/app-1.program");
        switch (change) {
            case "removed" -> Files.delete(program);
            case "copied" -> Files.move(Files.copy(program, root.resolve("copy")), program, REPLACE_EXISTING);
            default -> Files.writeString(program, change);
        }

        open("orders", "app-1").close(); // It has repaired the file, but was killed before it joined.
        Incarnation second = recordUnregisteredIncarnation();

        assertThat(second.supersedes()).isEmpty();
        assertThat(recordUnregisteredIncarnation().supersedes()).containsExactly(second.number());
        assertThat(messages).singleElement().asString().startsWith(program.toString());
    }

    private static String withChecksum(String body) {
        CRC32 sum = new CRC32();
        sum.update(body.getBytes(StandardCharsets.UTF_8));
        return body + "sum " + Long.toHexString(sum.getValue()) + "\n";
    }

    @Test
    void aTruncatedStateFileIsIgnored() throws IOException {
        recordRegisteredIncarnation();
        String whole = Files.readString(state());

        for (int length = 0; length < whole.length(); length++) {
            messages.clear();
            Files.writeString(state(), whole.substring(0, length));
            try (StateDirectory directory = open("orders", "app-1")) {
                assertThat(directory.recordNewIncarnation().supersedes())
                        .as("%d of %s", length, whole)
                        .isEmpty();
            }
            assertThat(messages).singleElement().asString().startsWith(state().toString());
        }
    }

    @Test
    void aChangedDigitIsDetected() throws IOException {
        Incarnation incarnation = recordRegisteredIncarnation();
        String number = Long.toUnsignedString(incarnation.number());
        String changed = number.substring(1) + number.charAt(0) + "1";
        Files.writeString(state(), Files.readString(state()).replace(number, changed));

        assertThat(recordUnregisteredIncarnation().supersedes()).isEmpty();
        assertThat(messages).hasSize(1);
    }

    @Test
    void foreignFilesAreMovedAsideAndSupersedeNothing() throws IOException {
        recordRegisteredIncarnation();
        String own = Files.readString(state());
        String another = withChecksum(own.substring(0, own.lastIndexOf("sum ")).replace("pool orders", "pool others"));
        List<String> foreign = List.of("precious\n", "coordctl run, state 2\n", another);
        for (String text : foreign) {
            Files.writeString(state(), text);

            assertThat(recordUnregisteredIncarnation().supersedes()).isEmpty();
        }
        List<String> kept = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve("orders.d"), "*.ignored-*")) {
            for (Path file : files) {
                kept.add(Files.readString(file));
            }
        }
        assertThat(kept).containsExactlyInAnyOrderElementsOf(foreign);
    }

    @Test
    void aDirectoryThatCannotBeCreatedIsReported() throws IOException {
        Path file = Files.createFile(root.resolve("file"));

        assertThatThrownBy(() -> StateDirectory.open(file, "orders", "app-1", kernel, messages::add))
                .isInstanceOf(RunRejectedException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    @FullTier("starts flock")
    void aDaemonThatInheritedTheLockDelaysOneStartAndIsNotDeclaredDead() throws Exception {
        recordRegisteredIncarnation();
        try (StateDirectory directory = open("orders", "app-1")) {
            Process program = lockAsAGuard(directory);
            try {
                assertThat(program.getInputStream().read()).isEqualTo('\n');

                assertThat(directory.awaitEndOfEarlierPrograms(Duration.ofMinutes(1), timeout -> true, time))
                        .isFalse();
                assertThat(directory.awaitEndOfEarlierPrograms(Duration.ZERO, timeout -> false, time))
                        .isTrue();
                Incarnation besideDaemon = directory.recordNewIncarnation();
                assertThat(besideDaemon.supersedes()).isEmpty();

                assertThat(directory.awaitEndOfEarlierPrograms(Duration.ofMinutes(1), timeout -> true, time))
                        .isTrue();
                assertThat(directory.recordNewIncarnation().supersedes()).containsExactly(besideDaemon.number());
            } finally {
                program.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    @FullTier("starts flock")
    void theLockIsOnlyCheckedOnceTheInstanceMayHaveHadAProgram() throws Exception {
        try (StateDirectory directory = open("orders", "app-1")) {
            Process program = lockAsAGuard(directory);
            started.add(program);
            assertThat(program.getInputStream().read()).isEqualTo('\n');
            assertThat(mayBeginAtOnce(directory)).isTrue();

            var _ = directory.recordNewIncarnation();
            assertThat(mayBeginAtOnce(directory)).isFalse();
        }
        Files.delete(state());
        try (StateDirectory directory = open("orders", "app-1")) {
            assertThat(mayBeginAtOnce(directory)).isFalse();
        }
    }

    private boolean mayBeginAtOnce(StateDirectory directory) {
        return directory.awaitEndOfEarlierPrograms(Duration.ofMinutes(1), timeout -> true, time);
    }

    /** The process prints an empty line when it has the lock. */
    private static Process lockAsAGuard(StateDirectory directory) throws IOException {
        return new ProcessBuilder(
                        "sh",
                        "-c",
                        "exec 9<\"$0\"; flock -s 9; echo; exec sleep 600",
                        directory.programLock().toString())
                .start();
    }

    /** sudo, daemons and the child processes of many languages close inherited files. */
    @Test
    @FullTier("starts flock")
    void aProgramThatClosedItsLockStillPreventsTheNextIncarnation() throws Exception {
        recordRegisteredIncarnation();
        try (StateDirectory directory = open("orders", "app-1")) {
            Process program = new ProcessBuilder("setsid", "sleep", "600").start();
            try {
                ProcessGroupRecord record = ProcessGroupRecord.of(program.pid());
                record.write(directory.programLock());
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
            assertThat(directory.recordNewIncarnation().supersedes()).hasSize(1);
        }
    }

    @Test
    @FullTier("starts flock")
    void anIncarnationWhoseProgramMayStillLiveIsNotSuperseded() throws Exception {
        recordRegisteredIncarnation();
        try (StateDirectory directory = open("orders", "app-1")) {
            ProcessGroupRecord own =
                    ProcessGroupRecord.of(ProcessHandle.current().pid());
            new ProcessGroupRecord(1, 1, own.bootId(), "pid:[1]", false, Optional.empty())
                    .write(directory.programLock());

            assertThat(directory.awaitEndOfEarlierPrograms(Duration.ZERO, timeout -> false, time))
                    .isTrue();
            assertThat(directory.recordNewIncarnation().supersedes()).isEmpty();
        }
        assertThat(messages).hasSize(1);
    }

    private Path state() {
        return root.resolve("orders.d/app-1.state");
    }

    private Incarnation recordUnregisteredIncarnation() {
        try (StateDirectory directory = open("orders", "app-1")) {
            return directory.recordNewIncarnation();
        }
    }

    private Incarnation recordRegisteredIncarnation() {
        try (StateDirectory directory = open("orders", "app-1")) {
            Incarnation incarnation = directory.recordNewIncarnation();
            directory.recordRegistration(incarnation);
            return incarnation;
        }
    }

    private StateDirectory open(String pool, String instance) {
        return StateDirectory.open(root, pool, instance, kernel, messages::add);
    }
}
