package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.FullTier;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.logging.LogManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An orderly end of the process closes the client, and keeps its status. */
@FullTier("starts a JVM")
final class ProcessExitTest {

    @ParameterizedTest
    @CsvSource({"RETURNS, 0", "THROWS, 1", "HAS_OWN_HOOK, 0", "JOB_EXITS, 3", "LISTENER_EXITS, 4", "JOB_MEETS_TERM, 143"
    })
    void theShutdownIsLoggedAndTheStatusStays(Application application, int status, @TempDir Path folder)
            throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName(),
                        application.name())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.onExit()).succeedsWithin(PATIENCE);
        } finally {
            process.destroyForcibly();
        }

        assertThat(process.exitValue()).isEqualTo(status);
        String log = Files.readString(output);
        assertThat(log)
                .contains(DefaultMembership.class.getName(), "no longer primary: CLOSED")
                .doesNotContain("BackgroundLog", "did not leave in time");
        assertThat(log.contains("doesn't release its lease")).isEqualTo(application == Application.LISTENER_EXITS);
        assertThat(log.contains("job finished")).isEqualTo(application == Application.JOB_MEETS_TERM);
    }

    @Test
    void theHookDoesNotKeepAClosedClient() {
        WeakReference<Coordinator> closed = closedClient();
        await().until(() -> {
            System.gc();
            return closed.refersTo(null);
        });
    }

    private static WeakReference<Coordinator> closedClient() {
        try (Coordinator coordinator = Coordinator.standalone()) {
            coordinator.join(Member.of("billing")).schedule("bill", "@hourly", () -> {});
            return new WeakReference<>(coordinator);
        }
    }

    enum Application {
        RETURNS,
        THROWS,
        HAS_OWN_HOOK,
        JOB_EXITS,
        LISTENER_EXITS,
        JOB_MEETS_TERM;

        public static void main(String[] arguments) throws InterruptedException {
            valueOf(arguments[0]).run(Coordinator.standalone());
        }

        private void run(Coordinator coordinator) throws InterruptedException {
            Membership billing = coordinator.join(Member.of("billing"));
            billing.waitForRole();
            BackgroundLog.flush().join();
            switch (this) {
                case RETURNS -> {}
                case THROWS -> throw new IllegalStateException("broken");
                case HAS_OWN_HOOK ->
                    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                        LogManager.getLogManager().reset(); // Java's own hook does this, usually first.
                        coordinator.close();
                    }));
                case JOB_EXITS -> billing.schedule("bill", Duration.ofHours(1), () -> System.exit(3));
                case LISTENER_EXITS -> exitInListener(coordinator);
                case JOB_MEETS_TERM -> billing.schedule("bill", "* * * * * *", () -> outlastTerm(billing));
            }
        }

        private static void exitInListener(Coordinator coordinator) throws InterruptedException {
            coordinator.join(Member.of("other"), new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {
                    System.exit(4);
                }

                @Override
                public void onStandby(StandbyReason reason) {}
            });
            new CountDownLatch(1).await();
        }

        private static void outlastTerm(Membership billing) throws InterruptedException {
            CountDownLatch stopped = new CountDownLatch(1);
            billing.whilePrimary(_ -> {
                try {
                    ProcessHandle self = ProcessHandle.current();
                    new ProcessBuilder("sh", "-c", "kill -TERM " + self.pid()).start();
                    new CountDownLatch(1).await();
                } finally {
                    stopped.countDown();
                }
            });
            stopped.await();
            System.out.println("job finished");
        }
    }
}
