package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.coordinator.client.internal.StateProof;
import dev.coordinator.client.internal.StateStore;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run supersedes earlier ones only if the state directory proves that they are dead. */
final class StateFilesTest {

    private static final String RECORD = "billing.d/a@java.state";

    @TempDir
    Path root;

    private final ManualTime time = new ManualTime();
    private final List<String> warnings = new ArrayList<>();

    @Test
    void runSupersedesTheRunsSinceTheLastRegisteredOne() throws IOException {
        Incarnation first = endedRun(store("boot"), root);
        RecordedRun second = begin(store("boot"), root);
        second.registered();
        second.end().join();

        assertThat(second.incarnation().supersedes()).containsExactly(first.number());
        assertThat(endedRun(store("boot"), root).supersedes())
                .containsExactly(second.incarnation().number());
        assertThat(warnings).isEmpty();
    }

    @Test
    void liveRunIsNeverSuperseded() throws IOException {
        StateStore store = store("boot");
        RecordedRun live = begin(store, root);
        assertThatIllegalStateException().isThrownBy(() -> begin(store, root)).withMessageContaining("another run");

        Path copy = root.resolve("copy");
        Files.createDirectories(copy.resolve("billing.d"));
        for (String file : List.of(RECORD, "billing.d/a@java.lock")) {
            Files.copy(root.resolve(file), copy.resolve(file));
        }
        assertThat(endedRun(store, copy).supersedes()).isEmpty();

        Files.delete(root.resolve("billing.d/a@java.guard"));
        assertThatIllegalStateException().isThrownBy(() -> begin(store, root));
        Files.delete(root.resolve("billing.d/a@java.lock"));
        assertThat(endedRun(store, root).supersedes()).isEmpty();
        assertThat(warnings).hasSize(2);
        live.end().join();
    }

    @Test
    void runWaitsForAProcessThatIsStillExiting() throws Exception {
        StateStore store = store("boot");
        Incarnation killed = endedRun(store, root);
        Path lock = root.resolve("billing.d/a@java.lock");
        HolderSocket exiting = HolderSocket.tryListen(
                        lock.resolveSibling("@java-" + Files.getAttribute(lock, "unix:ino") + ".sock"))
                .orElseThrow();

        CompletableFuture<Incarnation> next =
                CompletableFuture.supplyAsync(() -> endedRun(store, root), task -> new Thread(task).start());
        time.awaitTimer(Duration.ofMillis(50));
        exiting.close();
        time.advance(Duration.ofMillis(50));

        assertThat(next.get().supersedes()).containsExactly(killed.number());
    }

    @Test
    void recordWithoutProofIsIgnoredWithAWarning() throws IOException {
        endedRun(store("boot"), root);
        assertThat(endedRun(store("next-boot"), root).supersedes()).isEmpty();
        Files.writeString(root.resolve(RECORD), "torn");
        assertThat(endedRun(store("next-boot"), root).supersedes()).isEmpty();
        StateStore networked = StateFiles.store(Set.of(), StateProof.bootId(), warnings::add, time);
        assertThat(endedRun(networked, root).supersedes()).isEmpty();
        assertThat(warnings).hasSize(3);
    }

    private StateStore store(String bootId) throws IOException {
        return StateFiles.store(Set.of(Files.getFileStore(root).type()), Optional.of(bootId), warnings::add, time);
    }

    private static RecordedRun begin(StateStore store, Path directory) {
        Member member = Member.of("billing", "a").stateDirectory(directory);
        return RecordedRun.begin(member, Incarnation.random(), store, Runnable::run);
    }

    private static Incarnation endedRun(StateStore store, Path directory) {
        RecordedRun run = begin(store, directory);
        run.end().join();
        return run.incarnation();
    }
}
