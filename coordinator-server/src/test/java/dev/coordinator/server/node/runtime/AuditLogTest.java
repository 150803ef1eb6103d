package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import dev.coordinator.server.api.access.Audit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Format and destination of audit log lines. */
final class AuditLogTest {

    @TempDir
    Path folder;

    @Test
    void linesEqualThoseOfTheDocumentation() throws IOException {
        String documented = Files.readString(Path.of("..", "docs", "reference", "access-details.md"));

        assertThat(documented)
                .contains("event=operation" + AuditLog.line(operation("maintenance of \"db1\"")))
                .contains("event=denied"
                        + AuditLog.line(new Audit.AuditEntry(
                                Audit.AuditKind.DENIED,
                                "orders-1",
                                "jwt",
                                "10.0.0.7",
                                "grpc",
                                "Session",
                                "check_in",
                                "orders",
                                "orders-2",
                                "",
                                "PERMISSION_DENIED",
                                "orders-1 may not check_in as \"orders-2\" in pool \"orders\"")))
                .contains("event=unauthenticated"
                        + AuditLog.line(new Audit.AuditEntry(
                                Audit.AuditKind.UNAUTHENTICATED,
                                "-",
                                "-",
                                "10.0.0.9",
                                "http",
                                "GetPool",
                                "-",
                                "",
                                "",
                                "",
                                "BAD_CREDENTIAL",
                                "the token is unknown or was removed")));
    }

    /** As logrotate does it, with or without a signal. */
    @Test
    void linesGoToTheConfiguredPathAfterTheFileWasRenamed() throws IOException {
        Path file = folder.resolve("audit.log");
        Logger logger = (Logger) LoggerFactory.getLogger("dev.coordinator.audit");
        FileAppender<ILoggingEvent> appender = appender(logger.getLoggerContext(), file);
        Level level = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.detachAppender(appender.getName());
        logger.addAppender(appender);
        try {
            AuditLog log = AuditLog.open(Optional.of(file), Runnable::run, () -> {});
            log.record(operation("first"));
            Files.move(file, folder.resolve("audit.log.1"));
            log.record(operation("second"));
            log.record(operation("third"));
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(level);
            appender.stop();
        }

        assertThat(Files.readString(folder.resolve("audit.log.1")))
                .contains("first")
                .doesNotContain("second");
        assertThat(Files.readString(file)).contains("second", "third").doesNotContain("first");
    }

    private static FileAppender<ILoggingEvent> appender(LoggerContext context, Path file) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%msg%n");
        encoder.start();
        FileAppender<ILoggingEvent> appender = new FileAppender<>();
        appender.setContext(context);
        appender.setName("audit");
        appender.setFile(file.toString());
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    private static Audit.AuditEntry operation(String comment) {
        return new Audit.AuditEntry(
                Audit.AuditKind.OPERATION,
                "ops",
                "token",
                "10.0.0.5",
                "grpc",
                "SwitchOver",
                "operate",
                "orders",
                "",
                "pool: \"orders\" to: \"orders-2\" comment: \"" + comment.replace("\"", "\\\"") + "\"",
                "OK",
                "");
    }

    @Test
    void userTextCannotForgeALineOrAKey() {
        String line = AuditLog.line(operation("x\n event=operation principal=root\u2028 \\"));

        assertThat(line).doesNotContain("\n").doesNotContain("\u2028");
        assertThat(line.indexOf(" request=\"")).isPositive();
        assertThat(line).endsWith("\\\\\\\"\"");
    }

    @Test
    void unwritableFileIsRejectedAtTheStart() {
        Path file = folder.resolve("missing").resolve("audit.log");

        assertThatIOException()
                .isThrownBy(() -> AuditLog.open(Optional.of(file), Runnable::run, () -> {}))
                .withMessageContaining("log.audit_file: ")
                .withMessageContaining("can't be written to");
    }

    @Test
    void lineThatCannotBeWrittenIsCounted() throws IOException {
        List<String> lost = new ArrayList<>();
        AuditLog log = AuditLog.open(
                Optional.empty(),
                task -> {
                    throw new RejectedExecutionException();
                },
                () -> lost.add("one"));

        log.record(operation(""));

        assertThat(lost).containsExactly("one");
    }
}
