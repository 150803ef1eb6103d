package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.LogManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of a process that uses Java's default logging. */
@FullTier("starts a JVM")
final class JdkLogTest {

    @Test
    void theLogNamesItsSourceAndShowsTheShutdown(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.onExit()).succeedsWithin(PATIENCE);
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readString(output))
                .contains("job in epoch 1", DefaultMembership.class.getName(), "no longer primary: CLOSED")
                .doesNotContain("BackgroundLog");
    }

    /** Application that runs one job, and closes its client in a shutdown hook. */
    static final class Application {

        private Application() {}

        public static void main(String[] arguments) throws Exception {
            Coordinator coordinator = Coordinator.standalone();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                LogManager.getLogManager().reset(); // Java's own hook does this, usually first.
                coordinator.close();
            }));
            coordinator
                    .join(Member.of("billing", "billing-1"))
                    .runIfPrimary(epoch -> System.out.println("job in epoch " + epoch));
        }
    }
}
