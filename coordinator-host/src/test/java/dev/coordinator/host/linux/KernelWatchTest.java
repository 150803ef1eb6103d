package dev.coordinator.host.linux;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KernelWatchTest {

    @TempDir
    private Path folder;

    private final Semaphore changes = new Semaphore(0);

    @AutoClose
    private KernelWatch watch;

    @BeforeEach
    void open() throws IOException {
        watch = KernelWatch.open(NativeLibc.load(), changes::release);
    }

    @Test
    void eachArmingReportsTheNextChangeOfAPath() throws Exception {
        Path file = folder.resolve("gate/lease");

        expectReport(List.of(file), () -> Files.createDirectory(folder.resolve("gate")));
        expectReport(List.of(file), () -> Files.createFile(file));
        expectReport(List.of(file), () -> Files.writeString(file, "epoch"));
        expectReport(List.of(file), () -> Files.delete(file));
    }

    @Test
    @FullTier("starts a process")
    void theEndOfAProcessIsReported() throws Exception {
        Process process = new ProcessBuilder("sleep", "600").start();
        try {
            assertThat(watch.arm(List.of(), List.of(process.pid()))).isTrue();
        } finally {
            process.destroy();
        }
        awaitReport();

        process.waitFor();
        assertThat(watch.arm(List.of(), List.of(process.pid())))
                .as("an end before the watch")
                .isFalse();
    }

    @Test
    void tooManyProcessesAreNotWatched() {
        long own = ProcessHandle.current().pid();

        assertThat(watch.arm(List.of(), Collections.nCopies(KernelWatch.MAX_PROCESSES, own)))
                .isTrue();
        assertThat(watch.arm(List.of(), Collections.nCopies(KernelWatch.MAX_PROCESSES + 1, own)))
                .isFalse();
    }

    private void expectReport(List<Path> paths, FileChange change) throws Exception {
        changes.drainPermits();
        assertThat(watch.arm(paths, List.of())).isTrue();
        change.make();
        awaitReport();
    }

    private void awaitReport() throws InterruptedException {
        assertThat(changes.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private interface FileChange {
        void make() throws IOException;
    }
}
