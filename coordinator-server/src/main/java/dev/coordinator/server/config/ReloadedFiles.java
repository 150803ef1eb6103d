package dev.coordinator.server.config;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.common.io.BoundedTextFile.UnreadableException;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.time.Time;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Value that is made from files, and replaced when they change. Thread-safe; only {@link #tick} may block.
 *
 * <p>A change takes effect once two successive reads have returned the same content, because files that belong together,
 * such as a certificate and its key, are written one after the other. Files that can't be used change nothing: the
 * previous value remains in use, and the status has the reason.
 */
public final class ReloadedFiles<T> {

    private static final int FINGERPRINT_DIGITS = 12;

    private final FileParser<T> parser;
    private final ReplacementCheck<T> replacementCheck;
    private final Time time;
    private Map<Path, FileContent> lastRead;
    private Map<Path, FileContent> loaded;
    private volatile T value;
    private volatile ReloadStatus status;

    /** Makes a value from files. */
    @FunctionalInterface
    public interface FileParser<T> {
        /**
         * Reads the files that it needs.
         *
         * @throws ConfigurationException if they can't be used; says which, and why
         */
        T parse(FileReader files) throws ConfigurationException;
    }

    /** Decides whether a value may replace the one in use. */
    @FunctionalInterface
    public interface ReplacementCheck<T> {
        /**
         * Compares the two.
         *
         * @throws ConfigurationException if the value in use must stay; says why
         */
        void check(T inUse, T next) throws ConfigurationException;
    }

    /** What {@link #tick} has found. */
    public enum ReloadResult {
        /** Nothing new. */
        UNCHANGED,
        /** The value was replaced. */
        RELOADED,
        /** The files have changed and can't be used. Returned once for each reason. */
        REJECTED,
        /** The files match the value again, after they were rejected. */
        RESTORED
    }

    /**
     * Whether the value is up to date.
     *
     * @param loaded when the files in use were read
     * @param failure why the present content of the files is not in use; empty: it is
     */
    public record ReloadStatus(Instant loaded, Optional<Failure> failure) {
        /** What is wrong with the files, and when that was found. */
        public record Failure(Instant at, String why) {}
    }

    /**
     * Reads the files.
     *
     * @throws ConfigurationException if they can't be used; says which, and why
     */
    public ReloadedFiles(FileParser<T> parser, Time time) throws ConfigurationException {
        this(parser, (inUse, next) -> {}, time);
    }

    /**
     * Reads the files. Later ones must also pass the check.
     *
     * @throws ConfigurationException if they can't be used; says which, and why
     */
    public ReloadedFiles(FileParser<T> parser, ReplacementCheck<T> replacementCheck, Time time)
            throws ConfigurationException {
        this.parser = parser;
        this.replacementCheck = replacementCheck;
        this.time = time;
        FileReader files = new FileReader();
        this.value = parser.parse(files);
        this.loaded = files.contents;
        this.lastRead = loaded;
        this.status = new ReloadStatus(time.instant(), Optional.empty());
    }

    /** The files from which the value was made. Only for the thread that calls {@link #tick}. */
    public List<Path> paths() {
        return List.copyOf(loaded.keySet());
    }

    public T value() {
        return value;
    }

    public ReloadStatus status() {
        return status;
    }

    /** The content of the files in use, in the order in which they were first read. */
    public synchronized List<String> texts() {
        return loaded.values().stream().map(FileContent::text).toList();
    }

    /** Returns a short hash of the files in use, by which the nodes of a cluster can be compared. */
    public synchronized String fingerprint() {
        Hasher hasher = Hashing.sha256().newHasher();
        loaded.values().forEach(content -> hasher.putString(content.text(), StandardCharsets.UTF_8));
        return "sha256:" + hasher.hash().toString().substring(0, FINGERPRINT_DIGITS);
    }

    /** Checks the files for changes. Call it about once a second, on a thread that may wait for a disk. */
    public synchronized ReloadResult tick() {
        Map<Path, FileContent> now = readAgain(lastRead);
        boolean settled = now.equals(lastRead);
        lastRead = now;
        if (!settled) {
            return ReloadResult.UNCHANGED;
        }
        if (!now.entrySet().containsAll(loaded.entrySet())) {
            return reload(now);
        }
        if (status.failure().isEmpty()) {
            return ReloadResult.UNCHANGED;
        }
        status = new ReloadStatus(status.loaded(), Optional.empty());
        return ReloadResult.RESTORED;
    }

    private static Map<Path, FileContent> readAgain(Map<Path, FileContent> before) {
        Map<Path, FileContent> now = new LinkedHashMap<>();
        before.keySet().forEach(file -> now.put(file, FileContent.read(file)));
        return now;
    }

    private ReloadResult reload(Map<Path, FileContent> settled) {
        FileReader files = new FileReader();
        files.settled = settled;
        try {
            T next = parser.parse(files);
            replacementCheck.check(value, next);
            lastRead = files.contents;
            if (!settled.keySet().containsAll(lastRead.keySet())
                    && !readAgain(lastRead).equals(lastRead)) {
                return ReloadResult.UNCHANGED; // A file that was not named before is being written.
            }
            value = next;
            loaded = lastRead;
            status = new ReloadStatus(time.instant(), Optional.empty());
            return ReloadResult.RELOADED;
        } catch (ConfigurationException unusable) {
            return reject(files, String.valueOf(unusable.getMessage()));
        } catch (RuntimeException unusable) {
            return reject(files, unusable.toString());
        }
    }

    private ReloadResult reject(FileReader files, String why) {
        lastRead = new LinkedHashMap<>(lastRead);
        lastRead.putAll(files.contents);
        if (status.failure().filter(known -> known.why().equals(why)).isPresent()) {
            return ReloadResult.UNCHANGED;
        }
        status = new ReloadStatus(status.loaded(), Optional.of(new ReloadStatus.Failure(time.instant(), why)));
        return ReloadResult.REJECTED;
    }

    /** Reads files, and remembers which. */
    public static final class FileReader {

        private final Map<Path, FileContent> contents = new LinkedHashMap<>();
        private Map<Path, FileContent> settled = Map.of();

        /** Returns a reader that takes these texts for the content of their files. */
        public static FileReader with(Map<Path, String> texts) {
            FileReader reader = new FileReader();
            reader.settled = new LinkedHashMap<>();
            texts.forEach((file, text) -> reader.settled.put(file, new FileContent(true, text)));
            return reader;
        }

        /** As {@link BoundedTextFile#read}. */
        public String read(Path file) throws UnreadableException {
            FileContent content = Objects.requireNonNullElseGet(settled.get(file), () -> FileContent.read(file));
            contents.put(file, content);
            if (!content.isReadable()) {
                throw new UnreadableException(content.text());
            }
            return content.text();
        }
    }

    /** @param text of the file; if it is not readable, the reason */
    private record FileContent(boolean isReadable, String text) {

        static FileContent read(Path file) {
            try {
                return new FileContent(true, BoundedTextFile.read(file));
            } catch (UnreadableException e) {
                return new FileContent(false, e.why());
            }
        }

        /** Omits the text, which may be secret. */
        @Override
        public String toString() {
            return "Content[" + text.length() + " characters]";
        }
    }
}
