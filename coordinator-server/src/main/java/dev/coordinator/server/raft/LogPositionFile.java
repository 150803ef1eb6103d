package dev.coordinator.server.raft;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.time.Time;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File with the index of a log entry that is committed and on this disk, so that a log that ends before it is known to
 * have lost entries.
 *
 * <p>RocksDB treats a missing or truncated file as one that was never written. A committed entry is only removed from
 * the log when a snapshot covers it.
 */
final class LogPositionFile implements Closeable {

    static final String NAME = "position";

    private static final Logger LOG = LoggerFactory.getLogger(LogPositionFile.class);
    private static final Pattern LINE = Pattern.compile("entry=(\\d{1,18})\n");

    /** A second write for each entry would slow down every command. */
    private static final long PERIOD_MILLIS = 1_000;

    private final ScheduledExecutorService executor;
    private final Path file;
    private final LongSupplier position;
    private long written;
    private boolean isFailing;

    /** @param position index of the last entry that is committed and on the disk */
    LogPositionFile(Path folder, LongSupplier position, Time time) throws IOException {
        this.file = folder.resolve(NAME);
        this.position = position;
        this.executor = time.newScheduler(NonRejectingExecutors.threadFactory("raft-position"));
        this.written = read(folder);
    }

    /**
     * The index stored in {@code folder}; 0 if there is no such file.
     *
     * @throws IOException if the file is damaged or can't be read
     */
    static long read(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        if (!Files.exists(file)) {
            return 0;
        }
        Matcher line = LINE.matcher(DurableFiles.readText(file).orElse(""));
        if (!line.matches()) {
            throw new IOException("the file " + file + ", which records the last position of the log, is damaged");
        }
        return Long.parseLong(line.group(1));
    }

    /**
     * Checks that the log has not lost entries.
     *
     * @param last the last entry of the log, or of a newer snapshot
     * @throws IOException if entries are missing, or the file is damaged
     */
    static void requireNoLostEntries(Path folder, long last) throws IOException {
        long remembered = read(folder);
        if (last < remembered) {
            throw new IOException("the log ends with entry " + last + ", but entry " + remembered
                    + " was stored: a file of the log is missing or cut off");
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Runs until the executor is shut down.
    void start() {
        executor.scheduleWithFixedDelay(this::write, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Lowers the position to {@code last}, because the entries after it are removed from the log. With committed
     * entries this happens only if they contradicted the cluster's and the node was restarted.
     */
    synchronized void lowerTo(long last) {
        if (last < written) {
            write(last);
        }
    }

    private synchronized void write() {
        long reached = position.getAsLong();
        if (reached > written) {
            write(reached);
        }
    }

    private void write(long entry) {
        try {
            DurableFiles.writeText(file, "entry=" + entry + "\n");
            written = entry;
            isFailing = false;
        } catch (IOException refused) {
            if (!isFailing) {
                LOG.warn("event=log-position-not-written file={}", file, refused);
            }
            isFailing = true;
        }
    }

    /** Stores the last position; to be called while the log is still open. */
    @Override
    public void close() {
        executor.shutdown();
        write();
    }
}
