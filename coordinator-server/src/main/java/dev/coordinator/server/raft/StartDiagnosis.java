package dev.coordinator.server.raft;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import dev.coordinator.server.raft.RaftNode.RaftStartException;
import dev.coordinator.server.replication.FailStop;
import dev.coordinator.server.replication.codec.DecodingException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.LoggerFactory;

/**
 * Diagnosis of a failed start: is the data damaged, or could the machine not read or write it?
 *
 * <p>Only damage requires a new data directory. A full disk, missing permissions or a transient I/O error do not, and
 * the disks of all nodes fill up at about the same time: an operator who emptied two directories of three would lose
 * the quorum.
 *
 * <p>Until the node has started, a fatal error is collected here and fails the start; afterwards it stops the process.
 */
final class StartDiagnosis implements FailStop, AutoCloseable {

    private static final String LIBRARY = "com.alipay.sofa.jraft";

    private final FailStop runningFailStop;
    private final List<Throwable> causes = new ArrayList<>();
    private final LibraryErrorAppender errors =
            new LibraryErrorAppender(Thread.currentThread().getName());
    private boolean isFaulty;
    private boolean hasStarted;

    /** @param running receives fatal errors once the node has started */
    StartDiagnosis(FailStop running) {
        this.runningFailStop = running;
        if (LoggerFactory.getLogger(LIBRARY) instanceof Logger library) {
            errors.start();
            library.addAppender(errors);
        }
    }

    @Override
    public void stop(String why, Throwable cause) {
        synchronized (this) {
            if (!hasStarted) {
                causes.add(new IllegalStateException(why, cause));
                isFaulty = true;
                return;
            }
        }
        runningFailStop.stop(why, cause);
    }

    /**
     * Marks the node as started: from now on fatal errors stop the process.
     *
     * @throws RaftStartException if there was one already
     */
    synchronized void markStarted(String log) throws RaftStartException {
        if (isFaulty) {
            throw failure(log);
        }
        hasStarted = true;
    }

    /** The exception for the operator, if JRaft did not open the log. */
    synchronized RaftStartException failure(String log) {
        List<Throwable> chain = causes.stream().flatMap(StartDiagnosis::chain).toList();
        Optional<Throwable> damage =
                chain.stream().filter(StartDiagnosis::isDamage).findFirst();
        Optional<Throwable> failure =
                chain.stream().filter(StartDiagnosis::isEnvironmentProblem).findFirst();
        if (damage.isEmpty() && failure.isPresent()) {
            return RaftStartException.ofMachine("the data in " + log + " can't be read or written: "
                    + message(failure.get())
                    + ". No damage to it is known: correct the cause (free space, permissions, the mount, the disk),"
                    + " start the node again, and keep the directory");
        }
        if (chain.isEmpty()) {
            return RaftStartException.ofMachine(
                    "the log in " + log + " or its snapshot can't be opened, for the reason logged above."
                            + " Start the node again, and keep the directory. Only if it fails here again, and"
                            + " the disk is healthy, the data is damaged: " + DataDirectory.replacementAdvice());
        }
        Throwable reason = damage.orElse(chain.getLast());
        return RaftStartException.ofDamage("the log in " + log + " or its snapshot " + damage(chain) + ": "
                + message(reason) + "; " + DataDirectory.replacementAdvice());
    }

    /** The exception for the operator, if opening the log threw {@code thrown}. */
    synchronized RaftStartException failure(String log, RuntimeException thrown) {
        causes.add(thrown);
        boolean isMachine = chain(thrown).anyMatch(StartDiagnosis::isEnvironmentProblem)
                && chain(thrown).noneMatch(StartDiagnosis::isDamage);
        return isMachine
                ? failure(log)
                : RaftStartException.ofDamage("the log can't be opened: " + thrown.getMessage());
    }

    /**
     * The exception to throw instead of {@code failed}: if the machine could not read or write, it states that no
     * damage is known.
     */
    synchronized IOException explain(IOException failed, String log) {
        if (isEnvironmentProblem(failed)) {
            causes.add(failed);
            return failure(log);
        }
        return failed;
    }

    /** A downgrade also fails here, and needs no new directory. */
    private static String damage(List<Throwable> causes) {
        return causes.stream().anyMatch(DecodingException.class::isInstance)
                ? "can't be read by this release. If a later release has run here, run that one again; otherwise the"
                        + " data is damaged"
                : "is damaged";
    }

    private static String message(Throwable cause) {
        return switch (cause) {
            case RaftException library -> String.valueOf(library.getStatus().getErrorMsg());
            case IOException _ -> cause.toString();
            default -> String.valueOf(cause.getMessage());
        };
    }

    private static Stream<Throwable> chain(Throwable outer) {
        return Stream.iterate(outer, each -> each != null, Throwable::getCause).limit(20);
    }

    private static boolean isDamage(Throwable cause) {
        return cause instanceof RocksDbFileVerifier.DamagedFileException
                || (cause instanceof RocksDBException database && !isEnvironmentProblem(database));
    }

    /**
     * Whether the JDK threw it for another reason than a file's content, or RocksDB for an error of the operating
     * system.
     */
    private static boolean isEnvironmentProblem(Throwable cause) {
        if (cause instanceof RaftException library) {
            // JRaft uses the same code for corrupted entries.
            return library.getStatus().getCode() == RaftError.EIO.getNumber()
                    && !String.valueOf(library.getStatus().getErrorMsg()).contains("orrupted");
        }
        if (cause instanceof RocksDBException database) {
            Status status = database.getStatus();
            return status != null
                    && status.getCode() == Status.Code.IOError
                    && !String.valueOf(database.getMessage()).contains("No such file");
        }
        boolean isAboutContent = cause instanceof NoSuchFileException
                || cause instanceof EOFException
                || cause instanceof CharacterCodingException;
        StackTraceElement[] trace = cause.getStackTrace();
        return cause instanceof IOException
                && !isAboutContent
                && trace.length > 0
                && trace[0].getClassName().matches("(java|sun)\\..*");
    }

    @Override
    public void close() {
        if (LoggerFactory.getLogger(LIBRARY) instanceof Logger library) {
            library.detachAppender(errors);
        }
    }

    /** Collects the errors that JRaft logs, because it returns no reason when it can't open a log. */
    private final class LibraryErrorAppender extends AppenderBase<ILoggingEvent> {

        private final String thread;

        LibraryErrorAppender(String thread) {
            this.thread = thread;
        }

        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.ERROR)
                    && event.getThreadName().equals(thread)
                    && event.getThrowableProxy() instanceof ThrowableProxy proxy) {
                synchronized (StartDiagnosis.this) {
                    if (!hasStarted) {
                        causes.add(proxy.getThrowable());
                    }
                }
            }
        }
    }
}
