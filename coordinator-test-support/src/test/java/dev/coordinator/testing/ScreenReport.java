package dev.coordinator.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Listener for all tests: shows the output of a test that fails, and the reason why one is skipped. Maven writes all
 * other output only into the report. JUnit finds this by its service file.
 *
 * <p>{@code .ci/run} fails if it sees a line that begins with "Skipped ".
 */
public final class ScreenReport implements TestExecutionListener {

    /** Maven replaces {@code System.err}, but shows what the process itself writes. */
    private static final PrintStream SCREEN =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    /** One for the process, because loggers keep the stream that they have found. */
    private static final RecentOutput OUTPUT = new RecentOutput();

    private final PrintStream screen;
    private final RecentOutput output;
    private final Set<String> shownReasons = ConcurrentHashMap.newKeySet();
    private final Set<TestIdentifier> running = ConcurrentHashMap.newKeySet();

    public ScreenReport() {
        this(SCREEN, OUTPUT);
    }

    ScreenReport(PrintStream screen, RecentOutput output) {
        this.screen = screen;
        this.output = output;
    }

    /** Reports a part that a test leaves out, while the rest of it runs. */
    public static void skipped(String part, String reason) {
        SCREEN.println(skipLine(part, reason));
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (plan.getConfigurationParameters().getBoolean("coordinator.quiet").orElse(false)) {
            System.setOut(output.copying(System.out));
            System.setErr(output.copying(System.err));
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.isTest()) {
            running.add(test);
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        if (shownReasons.add(reason)) {
            screen.println(skipLine(name(test), reason));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        running.remove(test);
        switch (result.getStatus()) {
            case FAILED -> showOutput(test);
            case ABORTED ->
                executionSkipped(
                        test, result.getThrowable().map(Throwable::getMessage).orElse("no reason"));
            case SUCCESSFUL -> {}
        }
        // The output of concurrent tests can't be told apart, because nodes log on their own threads.
        if (running.isEmpty()) {
            output.clear();
        }
    }

    private void showOutput(TestIdentifier test) {
        String text = output.text();
        if (!text.isEmpty()) {
            screen.println("Output of the failed test " + name(test) + ":\n" + text.stripTrailing());
        }
    }

    private static String skipLine(String part, String reason) {
        return "Skipped " + part + ": " + reason;
    }

    private static String name(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof MethodSource method
                ? method.getJavaClass().getSimpleName() + "." + test.getLegacyReportingName()
                : test.getDisplayName();
    }
}
