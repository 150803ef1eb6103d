package dev.coordinator.client.internal;

import java.util.stream.Stream;

/** Call of {@link System#exit}. It never returns, and waits for the shutdown hooks, so no hook may wait for its thread. */
public final class ProcessExit {

    private ProcessExit() {}

    public static boolean isExiting(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }
}
