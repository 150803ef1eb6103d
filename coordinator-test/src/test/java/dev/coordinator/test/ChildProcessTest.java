package dev.coordinator.test;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The lease is held until the processes that a task or a job has started have ended. */
@EnabledOnOs(OS.LINUX)
@FullTier("starts programs")
final class ChildProcessTest {

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final Membership a = cluster.client("a").join(Member.of("billing", "a"));
    private final Membership b = cluster.client("b").join(Member.of("billing", "b"));
    private final List<ProcessHandle> processes = new CopyOnWriteArrayList<>();

    @AfterEach
    void endProcesses() {
        processes.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void theChildOfAJobHoldsTheLease() {
        a.schedule("export", ofHours(1), () -> start("sleep", "600"));
        cluster.advance(ofSeconds(1));

        assertLeaseIsHeldUntilTheProcessesEnd();
    }

    @Test
    void theOrphanOfAScriptThatATaskHasEndedHoldsTheLease() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        a.whilePrimary(_ -> {
            Process script = start("sh", "-c", "sleep 600 & echo; wait");
            assertThat(script.getInputStream().read()).isEqualTo('\n');
            script.descendants().forEach(processes::add);
            started.complete(null);
            try {
                script.waitFor();
            } finally {
                script.destroyForcibly().onExit().join();
            }
        });
        cluster.advanceUntil(started::isDone);

        assertLeaseIsHeldUntilTheProcessesEnd();
    }

    @Test
    void aProcessOfOtherCodeHoldsNothing() throws IOException {
        start("sleep", "600");
        a.whilePrimary(_ -> cluster.sleep(ofHours(1)));
        cluster.advance(ofSeconds(1));
        start("sleep", "600");

        a.release();
        cluster.advance(ofSeconds(1));

        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void aProcessThatIsLeftOverDelaysAShutdownOnlyForTheCloseTimeout() {
        a.schedule("export", ofHours(1), () -> start("sleep", "600"));
        cluster.advance(ofSeconds(1));
        Instant begin = cluster.now();

        a.close();

        assertThat(cluster.now()).isBetween(begin.plusSeconds(10), begin.plusSeconds(12));
        cluster.advance(ofSeconds(1));
        assertThat(b.isPrimary()).as("the lease isn't released").isFalse();
    }

    private void assertLeaseIsHeldUntilTheProcessesEnd() {
        a.release();
        cluster.advance(ofSeconds(1));
        assertThat(b.isPrimary()).isFalse();

        endProcesses();
        cluster.advanceUntil(b::isPrimary);
    }

    private Process start(String... command) throws IOException {
        Process process = new ProcessBuilder(command).start();
        processes.add(process.toHandle());
        return process;
    }
}
