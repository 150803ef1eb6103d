package dev.coordinator.server.config;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import dev.coordinator.server.config.NodeConfiguration.LogFormat;
import dev.coordinator.server.config.NodeConfiguration.LogLevel;
import dev.coordinator.server.config.NodeConfiguration.LogSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Optional;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Configures the logging of the process. */
public final class LoggingSetup {

    private static final String FORMAT = "log.format";
    private static final String LEVEL = "log.level";

    private static final String AUDIT_FILE = "log.audit_file";
    private static final String AUDIT = "log.audit";
    private static final FileAttribute<?> OWNER_AND_GROUP =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----"));

    private LoggingSetup() {}

    /**
     * Applies the settings to all loggers, including existing ones. Called once, before the parts of the node start.
     *
     * <p>Messages that libraries such as gRPC log through {@code java.util.logging} go to the same log.
     */
    public static void apply(LogSettings settings) {
        System.setProperty(FORMAT, settings.format().name().toLowerCase(Locale.ROOT));
        System.setProperty(LEVEL, settings.level().name().toLowerCase(Locale.ROOT));
        System.clearProperty(AUDIT);
        settings.auditFile().ifPresent(file -> {
            restrictPermissions(file);
            System.setProperty(AUDIT_FILE, file.toString());
            System.setProperty(AUDIT, settings.format().name().toLowerCase(Locale.ROOT));
        });
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            reconfigure(context);
        }
        joinJavaLogging();
    }

    /** For commands that print a result: logs only warnings. */
    public static void applyToCommand() {
        apply(new LogSettings(LogFormat.TEXT, LogLevel.WARN, Optional.empty()));
    }

    /**
     * Creates the file with restricted permissions. An existing file keeps its own. If the file cannot be written, the
     * appender that opens it reports the error.
     */
    private static void restrictPermissions(Path file) {
        try {
            Files.createFile(file, OWNER_AND_GROUP);
        } catch (IOException | UnsupportedOperationException _) {
            return;
        }
    }

    private static void reconfigure(LoggerContext context) {
        context.reset();
        try {
            new ContextInitializer(context).autoConfig();
        } catch (JoranException e) {
            throw new IllegalStateException("cannot read the built-in logging configuration", e);
        }
    }

    private static void joinJavaLogging() {
        LogManager.getLogManager().reset();
        java.util.logging.Logger root = java.util.logging.Logger.getLogger("");
        root.setLevel(Level.WARNING);
        root.addHandler(new JavaLoggingHandler());
    }

    /** Forwards log records of {@code java.util.logging} to the node's log. */
    static final class JavaLoggingHandler extends Handler {

        private final Formatter formatter = new SimpleFormatter();

        @Override
        public void publish(@Nullable LogRecord event) {
            if (event == null || !isLoggable(event)) {
                return;
            }
            String name = event.getLoggerName();
            LoggerFactory.getLogger(name == null ? "java.util.logging" : name)
                    .atLevel(level(event.getLevel()))
                    .setCause(event.getThrown())
                    .log(formatter.formatMessage(event));
        }

        /** Nothing is buffered. */
        @Override
        public void flush() {}

        /** There is nothing to close. */
        @Override
        public void close() {}

        private static org.slf4j.event.Level level(Level level) {
            int value = level.intValue();
            if (value >= Level.SEVERE.intValue()) {
                return org.slf4j.event.Level.ERROR;
            }
            if (value >= Level.WARNING.intValue()) {
                return org.slf4j.event.Level.WARN;
            }
            return value >= Level.INFO.intValue() ? org.slf4j.event.Level.INFO : org.slf4j.event.Level.DEBUG;
        }
    }
}
