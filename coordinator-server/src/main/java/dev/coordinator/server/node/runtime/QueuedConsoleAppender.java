package dev.coordinator.server.node.runtime;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;

/**
 * Appender to standard output through the {@link LogQueue}. Logback's own asynchronous appender doesn't count the lines
 * that it drops. Public, because Logback creates it.
 */
public final class QueuedConsoleAppender extends ConsoleAppender<ILoggingEvent> {

    @Override
    protected void writeOut(ILoggingEvent event) {
        LogQueue.STANDARD_OUTPUT.add(encoder.encode(event));
    }
}
