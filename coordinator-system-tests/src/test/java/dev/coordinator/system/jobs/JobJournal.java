package dev.coordinator.system.jobs;

import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * File to which the programs of a pool append what they do, so its lines are in their true order. A line has the fields
 * of an {@link Entry}, with spaces between them.
 */
public final class JobJournal {

    /** The entries have their own times, so a reader need not be quick, and must not compete with the programs. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** What a program has done. */
    public enum Step {
        /** Its work has started. */
        WORKING,
        /** A run has started. */
        STARTED,
        /** A run has lasted as long as it should. */
        FINISHED,
        /** A run has ended early, because the client has interrupted it. */
        ABORTED,
        /** Its process has ended by {@code kill -9}. The test adds this line. */
        KILLED
    }

    /**
     * One line.
     *
     * @param job "-" unless the step belongs to a run
     * @param due in seconds since 1970
     */
    public record Entry(Step step, long wallMillis, String instance, long epoch, String job, long due) {

        static Entry parse(String line) {
            List<String> fields = Splitter.on(' ').splitToList(line);
            return new Entry(
                    Step.valueOf(fields.get(0)),
                    Long.parseLong(fields.get(1)),
                    fields.get(2),
                    Long.parseLong(fields.get(3)),
                    fields.get(4),
                    Long.parseLong(fields.get(5)));
        }

        /** The time since the run was due. */
        public Duration lateness() {
            return Duration.ofMillis(wallMillis - due * 1000);
        }
    }

    private final Path file;
    private final List<Entry> entries = new ArrayList<>();
    private long readBytes;

    /** Creates the file. */
    public JobJournal(Path file) throws IOException {
        this.file = Files.createFile(file);
    }

    Path file() {
        return file;
    }

    /** All complete lines so far. */
    public synchronized List<Entry> entries() throws IOException {
        try (RandomAccessFile reader = new RandomAccessFile(file.toFile(), "r")) {
            byte[] added = new byte[Math.toIntExact(reader.length() - readBytes)];
            reader.seek(readBytes);
            reader.readFully(added);
            String text = new String(added, StandardCharsets.US_ASCII);
            String complete = text.substring(0, text.lastIndexOf('\n') + 1);
            complete.lines().map(Entry::parse).forEach(entries::add);
            readBytes += complete.length();
        }
        return List.copyOf(entries);
    }

    /** Waits for an entry with this step that matches, and returns the first one. */
    public Entry awaitEntry(Step step, Predicate<Entry> filter) {
        return await(step + " in " + file)
                .pollInterval(POLL_INTERVAL)
                .until(
                        () -> entries().stream()
                                .filter(entry -> entry.step() == step && filter.test(entry))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    void noteKilled(String instance) throws IOException {
        String line = Step.KILLED + " " + System.currentTimeMillis() + " " + instance + " 0 - 0\n";
        Files.writeString(file, line, StandardOpenOption.APPEND);
    }
}
