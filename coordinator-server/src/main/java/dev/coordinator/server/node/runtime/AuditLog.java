package dev.coordinator.server.node.runtime;

import ch.qos.logback.core.FileAppender;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ServerExitStatus;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writer of the audit log, one line per entry. Requests don't wait for it: lines that don't fit into the queue are counted. */
final class AuditLog implements Audit {

    private static final Logger LOG = LoggerFactory.getLogger("dev.coordinator.audit");
    private static final String APPENDER = "audit";
    private static final FileAttribute<?> OWNER_AND_GROUP =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----"));
    private static final int MAX_NAME_LENGTH = 200;

    private final Optional<Path> file;
    private final Executor writer;
    private final Runnable lost;

    /** Key of the open file in the file system; used by the writer's thread only. */
    private Optional<Object> opened = Optional.empty();

    private AuditLog(Optional<Path> file, Executor writer, Runnable lost) {
        this.file = file;
        this.writer = writer;
        this.lost = lost;
    }

    /**
     * Checks that the file, if one is configured, can be written.
     *
     * @param writer runs one task after the other; rejects tasks when its queue is full
     * @param lost called for each line that is dropped
     * @throws IOException if it can't be written, with the reason
     */
    static AuditLog open(Optional<Path> file, Executor writer, Runnable lost) throws IOException {
        if (file.isPresent()) {
            try {
                Files.newByteChannel(file.get(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                        .close();
            } catch (AccessDeniedException | NoSuchFileException e) {
                throw unusable(file.get(), ServerExitStatus.USAGE, e.toString());
            } catch (IOException e) {
                throw unusable(file.get(), ServerExitStatus.CANNOT_START, e.toString());
            }
        }
        return new AuditLog(file, writer, lost);
    }

    /** @param status says whether a restart can help, as for a full disk, or the configuration is wrong */
    static IOException unusable(Path file, int status, String why) {
        return new CommandException(status, "log.audit_file: " + file + " can't be written to: " + why);
    }

    @Override
    public void record(AuditEntry entry) {
        try {
            writer.execute(() -> {
                file.ifPresent(this::followRotation);
                write(entry);
            });
        } catch (RejectedExecutionException full) {
            lost.run();
        }
    }

    /** Opens a new file with the configured name after logrotate has renamed the old one. No signal is needed. */
    private void followRotation(Path configured) {
        Optional<Object> present = key(configured);
        if (present.isPresent() && present.equals(opened)) {
            return;
        }
        if (LOG instanceof ch.qos.logback.classic.Logger logger
                && logger.getAppender(APPENDER) instanceof FileAppender<?> appender) {
            try {
                if (present.isEmpty()) {
                    Files.createFile(configured, OWNER_AND_GROUP);
                }
                appender.openFile(configured.toString());
            } catch (IOException refused) {
                lost.run();
            }
        }
        opened = key(configured);
    }

    private static Optional<Object> key(Path file) {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey());
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    private static void write(AuditEntry entry) {
        String line = line(entry);
        switch (entry.kind()) {
            case OPERATION -> LOG.info("event=operation{}", line);
            case DENIED -> LOG.warn("event=denied{}", line);
            case UNAUTHENTICATED -> LOG.warn("event=unauthenticated{}", line);
        }
    }

    /**
     * The line after the event name. Text from callers is quoted and stays on its line: quotes and backslashes are
     * escaped with a backslash, and control characters become {@code ?}.
     */
    static String line(AuditEntry entry) {
        StringBuilder line = new StringBuilder();
        ChangeLogger.appendWord(line, "principal", entry.principal());
        ChangeLogger.appendWord(line, "credential", entry.credential());
        ChangeLogger.append(line, "from", entry.from());
        ChangeLogger.appendWord(line, "edge", entry.protocol());
        ChangeLogger.appendWord(line, "call", entry.call());
        ChangeLogger.appendWord(line, "verb", entry.verb());
        ChangeLogger.append(line, "pool", cut(entry.pool()));
        ChangeLogger.append(line, "instance", cut(entry.instance()));
        ChangeLogger.appendWord(line, "outcome", entry.outcome());
        ChangeLogger.append(line, "why", entry.why());
        ChangeLogger.append(line, "request", entry.request());
        return line.toString();
    }

    private static String cut(String name) {
        return name.length() <= MAX_NAME_LENGTH ? name : name.substring(0, MAX_NAME_LENGTH) + "…";
    }
}
