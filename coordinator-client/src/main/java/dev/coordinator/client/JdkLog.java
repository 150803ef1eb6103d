package dev.coordinator.client;

import java.util.List;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writer to {@code java.util.logging}, Java's default. That would name the writing method as the source of each line. It
 * also removes its handlers when the process begins to exit, which is when most applications release their lease.
 */
final class JdkLog {

    private static final Logger ROOT = Logger.getLogger("");

    private final Logger logger;

    /** Where INFO was shown before the exit. These handlers still work after they were closed. */
    private volatile List<Handler> consoles;

    JdkLog(String name) {
        logger = Logger.getLogger(name);
        consoles = consoles();
    }

    void write(System.Logger.Level level, String format, @Nullable Throwable thrown, Object... parameters) {
        LogRecord line = new LogRecord(Level.parse(Integer.toString(level.getSeverity())), format);
        line.setLoggerName(logger.getName());
        line.setSourceClassName(logger.getName());
        line.setParameters(parameters);
        line.setThrown(thrown);
        if (!isProcessExiting()) {
            consoles = consoles();
        } else if (ROOT.getHandlers().length == 0 && !consoles.isEmpty()) {
            consoles.forEach(console -> console.publish(line));
            return;
        }
        logger.log(line);
    }

    private List<Handler> consoles() {
        boolean reachesRoot = logger.isLoggable(Level.INFO);
        for (Logger each = logger; each.getParent() != null; each = each.getParent()) {
            reachesRoot &= each.getUseParentHandlers();
        }
        return reachesRoot
                ? Stream.of(ROOT.getHandlers())
                        .filter(ConsoleHandler.class::isInstance)
                        .toList()
                : List.of();
    }

    static boolean isProcessExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException exiting) {
            return true;
        }
    }
}
