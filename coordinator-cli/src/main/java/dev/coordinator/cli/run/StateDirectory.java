package dev.coordinator.cli.run;

import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.internal.StateProof;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * State directory of one instance on this host: three files named after the instance, in a directory for the pool.
 *
 * <p>{@code .lock} is locked by the one {@code coordctl run} of the instance. {@code .program} is locked, shared, by
 * every watchdog and every program while they live, and contains a {@link ProcessGroupRecord}, because a program may
 * close the file. {@code .state} contains the {@link RunHistory} and is replaced as a whole.
 *
 * <p>An earlier run is reported as dead only by a run that has the first lock, has found the second one free, and finds
 * no process of the recorded program.
 */
final class StateDirectory implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration LOCK_CHECK_TIMEOUT = Duration.ofSeconds(5);

    private final Path state;
    private final Path programLock;
    private final Consumer<String> reporter;

    /** Users to whom the root may belong: its owner at the start, and the user of this process. */
    private final List<Object> trustedOwners;

    private FileChannel lockChannel;
    private RunHistory history;
    private boolean earlierRunsEnded = true;

    private StateDirectory(
            Path state, Path programLock, FileChannel lockChannel, RunHistory history, Consumer<String> reporter)
            throws IOException {
        this.state = state;
        this.programLock = programLock;
        this.lockChannel = lockChannel;
        this.history = history;
        this.reporter = reporter;
        this.trustedOwners = List.of(owner(root()), owner(sibling(".lock")));
    }

    /**
     * Locks and reads the directory, and creates it if necessary.
     *
     * @throws RunRejectedException when another run has locked it, it belongs to something else, or it isn't writable
     */
    static StateDirectory open(Path root, String pool, String instance, String host, Consumer<String> reporter) {
        Path directory = root.resolve(fileName(pool) + ".d");
        Path state = directory.resolve(fileName(instance) + ".state");
        try {
            createPrivately(directory);
            FileChannel channel = lock(directory.resolve(fileName(instance) + ".lock"), pool, instance);
            try {
                Path program = programLock(root, pool, instance);
                createProgramLock(program);
                RunHistory empty = new RunHistory(
                        pool, instance, host, List.of(), lockId(directory.resolve(fileName(instance) + ".lock")));
                RunHistory history = read(state, empty, reporter);
                return new StateDirectory(state, program, channel, history, reporter);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't use the state directory " + directory + ": " + e);
        }
    }

    /**
     * Returns a root for a user without a home directory. No other user may write there: a forged record of earlier
     * runs could end the lease of a program that still works.
     *
     * @throws RunRejectedException when it can't be created, or is not private
     */
    static Path privateRootIn(Path shared) {
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rwx------");
        String remedy = ". Set --state-dir or HOME.";
        try {
            Path probe = Files.createTempFile(shared, "coordctl", null);
            Object user = Files.getAttribute(probe, "unix:uid");
            Files.delete(probe);
            Path root = shared.resolve("coordctl-" + user);
            Files.createDirectories(root, PosixFilePermissions.asFileAttribute(ownerOnly));
            if (!user.equals(Files.getAttribute(root, "unix:uid", LinkOption.NOFOLLOW_LINKS))
                    || !ownerOnly.equals(Files.getPosixFilePermissions(root, LinkOption.NOFOLLOW_LINKS))) {
                throw new RunRejectedException(
                        ExitStatus.FAILED, "The state directory " + root + " is not private to this user" + remedy);
            }
            return root;
        } catch (IOException e) {
            throw new RunRejectedException(
                    ExitStatus.FAILED,
                    "The home directory is unknown, and " + shared + " can't hold the state: " + e + remedy);
        }
    }

    Path programLock() {
        return programLock;
    }

    Path checkpointDirectory() {
        return sibling(".checkpoints");
    }

    /** Whether no earlier run on this host is known. */
    boolean isNew() {
        return history.runs().isEmpty();
    }

    /**
     * Creates the files again that a cleaner of temporary files has removed. Call it only while no process of the program
     * lives: new files would hide that process from the next run.
     */
    void restoreFiles() throws IOException {
        restoreDirectory();
        Path lock = sibling(".lock");
        try {
            if (!Files.exists(lock) || !lockId(lock).equals(history.lock())) {
                FileChannel removed = lockChannel;
                lockChannel = lock(lock, history.pool(), history.instance());
                removed.close();
                history = new RunHistory(
                        history.pool(), history.instance(), history.host(), history.runs(), lockId(lock));
                saveRuns(history.runs());
            }
        } catch (RunRejectedException e) {
            throw new IOException(e.getMessage(), e);
        }
        createProgramLock(programLock);
    }

    /** Creates the directory again if it was removed. In /tmp, another user may have taken its name since. */
    void restoreDirectory() throws IOException {
        createPrivately(root());
        if (!trustedOwners.contains(owner(root()))) {
            throw new IOException(root() + " was replaced by another user");
        }
        createPrivately(directory());
    }

    /** Removes the files of an instance that will not run again. */
    void deleteFiles() throws IOException {
        for (Path file : List.of(state, programLock, sibling(".lock"))) {
            Files.deleteIfExists(file);
        }
        boolean unused = directory().toFile().delete(); // It stays if another instance has files there.
    }

    /** Returns the pools of which this instance has recorded a run below the root. */
    static List<String> poolsOf(Path root, String instance) {
        return Stream.ofNullable(root.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.endsWith(".d"))
                .filter(name -> Files.exists(root.resolve(name).resolve(fileName(instance) + ".state")))
                .map(name -> name.substring(0, name.length() - ".d".length()).replace('+', '/'))
                .toList();
    }

    private Path sibling(String suffix) {
        return state.resolveSibling(fileName(history.instance()) + suffix);
    }

    private Path directory() {
        return Objects.requireNonNull(state.getParent());
    }

    private Path root() {
        return Objects.requireNonNull(directory().toAbsolutePath().getParent());
    }

    private static Object owner(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
    }

    private static String lockId(Path lock) throws IOException {
        return StateProof.bootId().orElse("unknown") + " " + StateProof.fileId(lock);
    }

    private static void createPrivately(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
    }

    private static void createProgramLock(Path file) throws IOException {
        if (!Files.exists(file)) {
            Files.createFile(file);
        }
        ProcessGroupRecord.reserve(file);
    }

    static Path programLock(Path root, String pool, String instance) {
        return root.resolve(fileName(pool) + ".d").resolve(fileName(instance) + ".program");
    }

    /** File of the signed fencing token for the instance's program. */
    static Path tokenFile(Path root, String pool, String instance) {
        return root.resolve(fileName(pool) + ".d").resolve(fileName(instance) + ".token");
    }

    /** Directory of the {@link CheckpointExchange} for the instance's program. */
    static Path checkpointDirectory(Path root, String pool, String instance) {
        return root.resolve(fileName(pool) + ".d").resolve(fileName(instance) + ".checkpoints");
    }

    /**
     * Waits until no program of an earlier run is alive: its watchdog may still be stopping it.
     *
     * @param ends waits this long, and returns true if the run is to end
     * @return false if the run is to end
     * @throws RunRejectedException when a program is still alive after {@code timeout}
     */
    boolean awaitEndOfEarlierPrograms(Duration timeout, Predicate<Duration> ends, Time time) {
        try {
            if (isProgramGone(time)) {
                earlierRunsEnded = haveEarlierRunsEnded();
                return true;
            }
            reporter.accept("The program of an earlier run is still being stopped; waiting for it.");
            long end = time.nanoTime() + timeout.toNanos();
            while (time.nanoTime() - end < 0) {
                if (ends.test(POLL_INTERVAL)) {
                    return false;
                }
                if (isProgramGone(time)) {
                    earlierRunsEnded = haveEarlierRunsEnded();
                    return true;
                }
            }
            List<Long> living = ProcessGroupRecord.read(programLock)
                    .map(ProcessGroupRecord::liveProcesses)
                    .orElse(List.of());
            throw new RunRejectedException(
                    ExitStatus.PRECONDITION,
                    "A program of an earlier run of " + history.instance() + " of " + history.pool()
                            + " is still alive on this host: "
                            + (living.isEmpty()
                                    ? "it has " + programLock + " open ('fuser " + programLock + "' shows the process)"
                                    : "process " + living.get(0))
                            + ". Stop it first: two must not run at once.");
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't lock " + programLock + ": " + e);
        }
    }

    /**
     * Whether all processes of earlier runs have certainly ended. A process that has left the program's group does not
     * prevent this run, but its old lease must expire first.
     */
    private boolean haveEarlierRunsEnded() throws IOException {
        Optional<String> doubt = ProcessGroupRecord.read(programLock)
                .flatMap(record -> record.possibleSurvivor(history.pool(), history.instance()));
        doubt.ifPresent(why -> reporter.accept(why + ". The lease of that run has to expire first."));
        return doubt.isEmpty();
    }

    /**
     * Records a new run on disk, and then returns its incarnation. It supersedes the earlier runs, the first and the
     * latest of them, unless processes of their programs may still live.
     */
    Incarnation recordNewRun() {
        Incarnation run = Incarnation.random();
        List<Long> dead = earlierRunsEnded ? StateProof.toSupersede(history.runs()) : List.of();
        List<Long> all = new ArrayList<>(dead);
        all.add(run.number());
        saveRuns(all);
        return run.superseding(dead);
    }

    /** Records that the cluster has registered this run: earlier runs need not be superseded again. */
    void recordRegistration(Incarnation run) {
        saveRuns(List.of(run.number()));
    }

    private void saveRuns(List<Long> runs) {
        RunHistory next = history.withRuns(runs);
        try {
            DurableFiles.writeAtomically(state, next.text().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't write " + state + ": " + e);
        }
        history = next;
    }

    private boolean isProgramGone(Time time) throws IOException {
        return isUnlocked(time)
                && ProcessGroupRecord.read(programLock)
                        .filter(record -> !record.liveProcesses().isEmpty())
                        .isEmpty();
    }

    /** Whether no program holds the lock. Returns false if the check itself was interrupted, as by Ctrl-C. */
    private boolean isUnlocked(Time time) throws IOException {
        Process flock = new ProcessBuilder("flock", "-x", "-n", programLock.toString(), "true")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            return time.await(LOCK_CHECK_TIMEOUT, flock::waitFor) && flock.exitValue() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            flock.destroyForcibly();
        }
    }

    private static FileChannel lock(Path path, String pool, String instance) throws IOException {
        FileChannel channel =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        Optional<FileLock> lock;
        try {
            lock = Optional.ofNullable(channel.tryLock());
        } catch (OverlappingFileLockException e) {
            lock = Optional.empty();
        }
        if (lock.isEmpty()) {
            String owner = Files.readString(path).strip();
            channel.close();
            throw new RunRejectedException(
                    ExitStatus.PRECONDITION,
                    "Another 'coordctl run' or 'coordctl cron' of " + instance + " of " + pool
                            + " is running on this host" + (owner.isEmpty() ? "" : " (process " + owner + ")")
                            + ": it holds " + path + ".");
        }
        channel.truncate(0);
        channel.write(StandardCharsets.UTF_8.encode(ProcessHandle.current().pid() + "\n"));
        return channel;
    }

    private static RunHistory read(Path state, RunHistory empty, Consumer<String> reporter) throws IOException {
        if (!Files.exists(state)) {
            return empty;
        }
        String text = new String(Files.readAllBytes(state), StandardCharsets.UTF_8);
        RunHistory.ParseResult parseResult = RunHistory.read(text, empty.pool(), empty.instance());
        if (parseResult instanceof RunHistory.ParseResult.Foreign foreign) {
            throw new RunRejectedException(
                    ExitStatus.FAILED,
                    state + " does not belong to this instance: " + foreign.why()
                            + ". It was not changed: move it away, or choose another --state-dir.");
        }
        if (parseResult instanceof RunHistory.ParseResult.Parsed valid) {
            if (valid.history().host().equals(empty.host())) {
                if (valid.history().hasOtherLockInSameBoot(empty)) {
                    reporter.accept(state + " was copied, or its lock file was replaced, so it is ignored. The lease of"
                            + " an earlier run has to expire first.");
                    return empty;
                }
                return empty.withRuns(valid.history().runs());
            }
            reporter.accept(
                    state + " was written on another host (" + valid.history().host()
                            + "), or before the last boot of this one, so it is ignored. The lease of an earlier run"
                            + " has to expire first.");
            return empty;
        }
        if (parseResult instanceof RunHistory.ParseResult.Corrupt) {
            reporter.accept(state
                    + " is damaged, so earlier runs are unknown. The lease of an earlier run has to expire first.");
            return empty;
        }
        throw new IllegalStateException("unknown result " + parseResult);
    }

    /** Maps a name to a file name. File names can't contain a slash, and pool and instance names no plus. */
    private static String fileName(String name) {
        return name.replace('/', '+');
    }

    /** Releases the lock for the next run. */
    @Override
    public void close() {
        try {
            lockChannel.close();
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't close the lock of " + state + ": " + e);
        }
    }

    /**
     * History of an instance's runs: the last one that the cluster has registered, and all later ones.
     *
     * @param host on which this was written; on another host it says nothing
     * @param runs their incarnations
     * @param lock boot id, and device and inode of the lock file under which this was written; empty in files of 1.0.0
     */
    record RunHistory(String pool, String instance, String host, List<Long> runs, String lock) {

        private static final String HEADER = "coordctl run, state 1";

        RunHistory {
            runs = List.copyOf(runs);
        }

        /** Result of parsing a state file. */
        sealed interface ParseResult {

            record Parsed(RunHistory history) implements ParseResult {}

            /** Incomplete or damaged file of coordctl; it says nothing. */
            record Corrupt() implements ParseResult {}

            /** File of another program, another instance, or a later release. */
            record Foreign(String why) implements ParseResult {}
        }

        RunHistory withRuns(List<Long> newRuns) {
            return new RunHistory(pool, instance, host, newRuns, lock);
        }

        /** Whether the writer of this history may still live, although the lock of the current one was free. */
        boolean hasOtherLockInSameBoot(RunHistory current) {
            String boot = current.lock.substring(0, current.lock.indexOf(' ') + 1);
            return lock.startsWith(boot) && !lock.equals(current.lock);
        }

        /** Formats the history with a checksum, by which {@link #read} detects any change. */
        String text() {
            String body = HEADER + "\npool " + pool + "\ninstance " + instance + "\nhost " + host + "\nruns"
                    + runs.stream().map(run -> " " + Long.toUnsignedString(run)).collect(Collectors.joining())
                    + "\nlock " + lock + "\n";
            return body + "sum " + checksum(body) + "\n";
        }

        static ParseResult read(String text, String pool, String instance) {
            if (text.isEmpty() || (text.length() < HEADER.length() && HEADER.startsWith(text))) {
                return new ParseResult.Corrupt();
            }
            if (!text.startsWith(HEADER)) {
                return new ParseResult.Foreign("it is not a state file of this release of 'coordctl run'");
            }
            int sumAt = text.lastIndexOf("sum ");
            if (sumAt < 0 || !text.substring(sumAt).equals("sum " + checksum(text.substring(0, sumAt)) + "\n")) {
                return new ParseResult.Corrupt();
            }
            List<String> lines = text.lines().toList();
            RunHistory history = new RunHistory(
                    after("pool ", lines.get(1)),
                    after("instance ", lines.get(2)),
                    after("host ", lines.get(3)),
                    numbers(after("runs", lines.get(4))),
                    lines.get(5).startsWith("lock ") ? after("lock ", lines.get(5)) : "");
            boolean ours = history.pool.equals(pool) && history.instance.equals(instance);
            return ours
                    ? new ParseResult.Parsed(history)
                    : new ParseResult.Foreign("it belongs to " + history.instance + " of " + history.pool);
        }

        private static String after(String key, String line) {
            return line.substring(key.length());
        }

        private static List<Long> numbers(String text) {
            Stream<String> words = Arrays.stream(text.split(" ", -1)).filter(word -> !word.isEmpty());
            return words.map(Long::parseUnsignedLong).toList();
        }

        private static String checksum(String body) {
            CRC32 sum = new CRC32();
            sum.update(body.getBytes(StandardCharsets.UTF_8));
            return Long.toHexString(sum.getValue());
        }
    }
}
