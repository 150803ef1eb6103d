package dev.coordinator.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.hash.Hashing;
import dev.coordinator.client.internal.KernelFiles;
import dev.coordinator.client.internal.StateProof;
import dev.coordinator.client.internal.StateStore;
import dev.coordinator.time.Time;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Files of one instance in a state directory: an {@link InstanceLock}, and the record of its incarnations.
 *
 * <p>The record names the lock under which it was written, and counts only for the holder of that same lock; see {@link
 * StateProof}. The names of the files contain {@code @java}, because clients in other languages use a kind of lock that
 * doesn't exclude Java's.
 *
 * <p>The only error is a lock that a living process holds. If anything else goes wrong, there is a warning.
 */
final class StateFiles implements StateStore.LockedIncarnations {

    private static final Pattern RECORD =
            Pattern.compile("(?<body>(?<heading>(?:.*\n){4})runs(?<runs>(?: [0-9]{1,20}){0,17})\n)sum (?<sum>.*)\n");
    private static final int MAX_RECORD_BYTES = 4096;
    private static final int LOCK_RETRIES = 40;
    private static final Duration LOCK_RETRY_DELAY = Duration.ofMillis(50);
    private static final String WAITS = "after a crash, the next process has to wait for the old lease";

    private final InstanceLock lock;
    private final Path recordFile;
    /** The lines of the record that must match: format, pool, instance and lock. */
    private final String heading;

    private final Consumer<String> warnings;
    private final List<Long> deadIncarnations;
    private boolean isLocked = true;

    private StateFiles(InstanceLock lock, Path recordFile, String heading, Consumer<String> warnings) {
        this.lock = lock;
        this.recordFile = recordFile;
        this.heading = heading;
        this.warnings = warnings;
        this.deadIncarnations = read();
    }

    /** Returns the store of real directories. */
    static StateStore store(Consumer<String> warnings, Time time) {
        return store(KernelFiles.SYSTEM, warnings, time);
    }

    static StateStore store(KernelFiles kernel, Consumer<String> warnings, Time time) {
        return (root, pool, instanceId) -> {
            Consumer<String> named = warning -> warnings.accept(pool + "/" + instanceId + " " + warning);
            String why;
            try {
                Path directory = Files.createDirectories(
                        root.toAbsolutePath().resolve(fileName(pool) + ".d"),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                Optional<String> noProof = kernel.whyNoProofIn(directory);
                if (noProof.isEmpty()) {
                    return lock(directory, pool, instanceId, kernel.bootId().orElseThrow(), named, time);
                }
                why = noProof.get();
            } catch (SocketException e) {
                why = "this process can't use a socket there (" + e.getMessage() + ")";
            } catch (IOException | UnsupportedOperationException e) {
                why = "of " + e;
            }
            named.accept("the state directory " + root + " is not used, because " + why + ": " + WAITS);
            return NONE;
        };
    }

    private static StateFiles lock(
            Path directory, String pool, String instanceId, String bootId, Consumer<String> warnings, Time time)
            throws IOException {
        String name = fileName(instanceId) + "@java";
        Path lockFile = directory.resolve(name + ".lock");
        InstanceLock lock = awaitLock(directory.resolve(name + ".guard"), lockFile, time)
                .orElseThrow(() -> new IllegalStateException("another process of " + instanceId + " of " + pool
                        + " is alive on this host: it has locked " + lockFile
                        + ". Stop it first, or give each process its own instance id"));
        String heading = "coordinator java client, state 1\npool " + pool + "\ninstance " + instanceId + "\nlock "
                + bootId + " " + lock.fileId() + "\n";
        return new StateFiles(lock, directory.resolve(name + ".state"), heading, warnings);
    }

    /** Waits a little for another process, because a killed one keeps its lock until its memory is freed. */
    private static Optional<InstanceLock> awaitLock(Path guard, Path lockFile, Time time) throws IOException {
        try {
            Optional<InstanceLock> lock = InstanceLock.tryLock(guard, lockFile);
            for (int retry = 0; lock.isEmpty() && retry < LOCK_RETRIES; retry++) {
                time.sleep(LOCK_RETRY_DELAY);
                lock = InstanceLock.tryLock(guard, lockFile);
            }
            return lock;
        } catch (OverlappingFileLockException heldInThisJvm) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** File names can't contain a slash, and the names of pools and instances no plus. */
    private static String fileName(String name) {
        return name.replace('/', '+');
    }

    @Override
    public List<Long> deadIncarnations() {
        return deadIncarnations;
    }

    private List<Long> read() {
        if (Files.notExists(recordFile)) {
            return List.of();
        }
        if (!Files.isRegularFile(recordFile)) {
            return ignore("is not a file");
        }
        try (InputStream content = new FileInputStream(recordFile.toFile())) {
            Matcher record = RECORD.matcher(new String(content.readNBytes(MAX_RECORD_BYTES), ISO_8859_1));
            if (!record.matches() || !record.group("sum").equals(checksum(record.group("body")))) {
                return ignore("is damaged");
            }
            if (!record.group("heading").equals(heading)) {
                return ignore("was written before the last boot, on another host, or in another directory");
            }
            return Stream.of(record.group("runs").split(" ", -1))
                    .skip(1)
                    .map(Long::parseUnsignedLong)
                    .toList();
        } catch (IOException | NumberFormatException e) {
            return ignore("can't be read (" + e + ")");
        }
    }

    private List<Long> ignore(String why) {
        warnings.accept(recordFile + " " + why
                + ", so it is ignored: if an earlier process has a lease, that has to expire first");
        return List.of();
    }

    @Override
    public synchronized void record(List<Long> incarnations) {
        if (!isLocked) {
            return;
        }
        String body = heading + "runs"
                + incarnations.stream()
                        .map(incarnation -> " " + Long.toUnsignedString(incarnation))
                        .collect(Collectors.joining())
                + "\n";
        Path next = recordFile.resolveSibling(recordFile.getFileName() + ".new");
        try {
            try (FileOutputStream content = new FileOutputStream(next.toFile())) {
                content.write((body + "sum " + checksum(body) + "\n").getBytes(ISO_8859_1));
                content.getFD().sync();
            }
            Files.move(next, recordFile, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) { // What the old record says is still true.
            warnings.accept("can't write " + recordFile + " (" + e
                    + "): after a crash, the next process may have to wait for the old lease");
        }
    }

    private static String checksum(String body) {
        return Long.toHexString(Hashing.crc32().hashString(body, ISO_8859_1).padToLong());
    }

    @Override
    public synchronized void unlock() {
        if (isLocked) {
            isLocked = false;
            try {
                lock.unlock();
            } catch (IOException e) {
                warnings.accept("can't unlock " + recordFile.getParent() + " until this process ends: " + e);
            }
        }
    }
}
