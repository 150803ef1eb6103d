package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.coordinator.client.internal.KernelFiles;
import dev.coordinator.client.internal.StateStore;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.StateDirectoryCases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks of the state directory, beyond the cases that all clients pass. */
final class StateFilesTest {

    @TempDir
    Path root;

    private final ManualTime time = new ManualTime();
    private final List<String> warnings = new ArrayList<>();

    @Test
    void lockWithoutItsGuardStillKeepsASecondMembershipOut() throws IOException {
        StateStore store = store();
        RecordedIncarnation live = begin(store, root);

        Files.delete(root.resolve("billing.d/a@java.guard"));

        assertThatIllegalStateException().isThrownBy(() -> begin(store, root)).withMessageContaining("another process");
        live.end().join();
    }

    @Test
    void runWaitsForAProcessThatIsStillExiting() throws Exception {
        StateStore store = store();
        Incarnation killed = endedIncarnation(store, root);
        Path lock = root.resolve("billing.d/a@java.lock");
        HolderSocket exiting = HolderSocket.tryListen(
                        lock.resolveSibling("@java-" + Files.getAttribute(lock, "unix:ino") + ".sock"))
                .orElseThrow();

        CompletableFuture<Incarnation> next =
                CompletableFuture.supplyAsync(() -> endedIncarnation(store, root), task -> new Thread(task).start());
        time.awaitTimer(Duration.ofMillis(50));
        exiting.close();
        time.advance(Duration.ofMillis(50));

        assertThat(next.get().supersedes()).containsExactly(killed.number());
        assertThat(warnings).isEmpty();
    }

    private StateStore store() throws IOException {
        KernelFiles kernel = new KernelFiles(root.resolve("boot"), root.resolve("mounts"));
        StateDirectoryCases.writeKernelFiles(kernel.bootIdFile(), kernel.mountTable());
        return StateFiles.store(kernel, warnings::add, time);
    }

    private static RecordedIncarnation begin(StateStore store, Path directory) {
        Member member = Member.of("billing", "a").stateDirectory(directory);
        return RecordedIncarnation.begin(member, Incarnation.random(), store, Runnable::run);
    }

    private static Incarnation endedIncarnation(StateStore store, Path directory) {
        RecordedIncarnation incarnation = begin(store, directory);
        incarnation.end().join();
        return incarnation.incarnation();
    }
}
