package dev.coordinator.spring;

import java.time.Duration;
import org.springframework.boot.SpringApplication;

/** Progress of the application's start. Thread-safe. */
final class ApplicationStart {

    /** For each step. A listener may never return, or wait until this instance works as the primary. */
    static final Duration STEP_LIMIT = Duration.ofSeconds(10);

    enum StartStep {
        BEGUN,
        /** The application has joined its pools, and has waited for its roles. */
        JOINED,
        /** The listeners of the refresh have returned. Some components are ready only then. */
        REFRESHED,
        /** The primary of the application's own pool has started its beans. */
        BEANS_STARTED
    }

    private final Waits waits;
    private volatile Thread thread;
    private volatile StartStep step = StartStep.BEGUN;

    /** @param thread starts the context, and calls the listeners of its refresh */
    ApplicationStart(Thread thread, Waits waits) {
        this.thread = thread;
        this.waits = waits;
    }

    void beginAgain() {
        thread = Thread.currentThread();
        reach(StartStep.BEGUN);
    }

    void reach(StartStep next) {
        step = next;
        waits.signal();
    }

    /** Returns whether the step was reached within the limit. */
    boolean await(StartStep wanted, Duration limit) {
        return waits.awaitWhile(limit, () -> step.compareTo(wanted) < 0);
    }

    /** Whether the start must continue on this thread to reach the step, so that the caller can't wait for it. */
    boolean isCallerBefore(StartStep wanted) {
        return step.compareTo(wanted) < 0 && thread.equals(Thread.currentThread());
    }

    /** Whether the caller is a runner, or a listener of the start. Each instance makes such a call. */
    boolean isCaller() {
        return isCallerBefore(StartStep.REFRESHED)
                || StackWalker.getInstance().walk(frames -> frames.anyMatch(ApplicationStart::isStartOfSpringBoot));
    }

    /** No event can show this, because the application's listeners of that event may precede or follow ours. */
    private static boolean isStartOfSpringBoot(StackWalker.StackFrame frame) {
        return frame.getClassName().equals(SpringApplication.class.getName())
                && frame.getMethodName().equals("run");
    }
}
