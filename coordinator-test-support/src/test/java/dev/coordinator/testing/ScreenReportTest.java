package dev.coordinator.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** What the screen shows of the nested test classes, which Maven itself doesn't run. */
final class ScreenReportTest {

    private static final RecentOutput OUTPUT = new RecentOutput();
    private static final PrintStream LOG =
            OUTPUT.copying(new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));

    @Test
    void onlyTheOutputOfAFailedTestIsShown() {
        assertThat(screenOf(Logging.class)).isEqualTo("Output of the failed test Logging.second():\nthe cause\n");
    }

    @Test
    void aClassThatSkipsAllItsTestsIsShown() {
        assertThat(screenOf(Skipping.class)).isEqualTo("Skipped ScreenReportTest$Skipping: needs root\n");
    }

    @Test
    void onlyTheEndOfALongOutputIsKept() {
        RecentOutput output = new RecentOutput();
        ByteArrayOutputStream report = new ByteArrayOutputStream();
        String text = "x".repeat(3 * RecentOutput.KEPT_BYTES) + "end";

        output.copying(new PrintStream(report, true, UTF_8)).print(text);

        assertThat(report.size()).isEqualTo(text.length());
        assertThat(output.text())
                .hasSizeLessThanOrEqualTo(2 * RecentOutput.KEPT_BYTES)
                .startsWith("(The beginning")
                .endsWith("xend");
    }

    private static String screenOf(Class<?> tests) {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(tests))
                                .build(),
                        new ScreenReport(new PrintStream(screen, true, UTF_8), OUTPUT));
        return screen.toString(UTF_8);
    }

    @TestMethodOrder(MethodOrderer.MethodName.class)
    static final class Logging {

        @Test
        void first() {
            LOG.println("noise");
        }

        @Test
        void second() {
            LOG.println("the cause");
            Assertions.fail();
        }
    }

    static final class Skipping {

        @BeforeAll
        static void requireRoot() {
            Assumptions.abort("needs root");
        }

        @Test
        void neverRuns() {
            Assertions.fail();
        }
    }
}
