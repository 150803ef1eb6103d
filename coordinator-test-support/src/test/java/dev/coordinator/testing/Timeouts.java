package dev.coordinator.testing;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Extension for all tests: sets how long a test waits for another thread, and prints all threads if it waits in vain,
 * also those of the nodes and commands that it has started. JUnit finds it by its service file.
 */
public final class Timeouts implements InvocationInterceptor {

    /** Longest wait for something that must happen. Only a failing test waits this long, so it can be generous. */
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final int MAX_CAUSES = 20;
    private static final int MAX_CHILDREN = 8;

    /** A process that the test has suspended never responds. */
    private static final int DUMP_SECONDS = 5;

    public Timeouts() {
        Awaitility.setDefaultTimeout(PATIENCE);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval((count, previous) -> Duration.ofMillis(Math.min(100, 2L * count)));
    }

    @Override
    public void interceptBeforeAllMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        explainTimeout(invocation, context);
    }

    @Override
    public void interceptBeforeEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        explainTimeout(invocation, context);
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        explainTimeout(invocation, context);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        explainTimeout(invocation, context);
    }

    /** Returns the stacks of all threads of this process, in full. */
    public static String threadDump() {
        StringBuilder dump = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
            dump.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
            if (thread.getLockOwnerName() != null) {
                dump.append(", waits for a lock of \"")
                        .append(thread.getLockOwnerName())
                        .append('"');
            }
            dump.append('\n');
            for (StackTraceElement frame : thread.getStackTrace()) {
                dump.append("    at ").append(frame).append('\n');
            }
        }
        return dump.toString();
    }

    private static String threadsOfChildren() throws IOException, InterruptedException {
        List<ProcessHandle> jvms = ProcessHandle.current()
                .descendants()
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .limit(MAX_CHILDREN)
                .toList();
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        StringBuilder dumps = new StringBuilder();
        for (ProcessHandle jvm : jvms) {
            Path output = Files.createTempFile("threads", ".txt");
            try {
                Process dump = new ProcessBuilder(jcmd, Long.toString(jvm.pid()), "Thread.print")
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
                if (!dump.waitFor(DUMP_SECONDS, TimeUnit.SECONDS)) {
                    dump.destroyForcibly().waitFor();
                }
                dumps.append("\nThreads of process ").append(Files.readString(output, StandardCharsets.ISO_8859_1));
            } finally {
                Files.delete(output);
            }
        }
        return dumps.toString();
    }

    private static void explainTimeout(Invocation<@Nullable Void> invocation, ExtensionContext context)
            throws Throwable {
        try {
            invocation.proceed();
        } catch (Throwable failure) {
            if (isTimeout(failure)) {
                System.err.println(context.getRequiredTestClass().getSimpleName() + " " + context.getDisplayName()
                        + " timed out: " + failure.getMessage() + "\nThreads:\n" + threadDump() + threadsOfChildren());
            }
            throw failure;
        }
    }

    private static boolean isTimeout(@Nullable Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof ConditionTimeoutException || cause instanceof TimeoutException);
    }
}
