package dev.coordinator.host.state;

import dev.coordinator.client.Incarnation;
import dev.coordinator.client.internal.KernelFiles;
import dev.coordinator.client.internal.StateProof;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.PrivateFiles;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.host.linux.SystemTool;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * State directory of one instance on this host: three files named after the instance, in a directory for the pool.
 *
 * <p>{@code .lock} is locked by the one {@code coordctl run} of the instance. {@code .program} is locked, shared, by
 * every guard while it lives. It contains a {@link ProcessGroupRecord} and a {@link SessionRecord}, because a guard may be
 * killed. {@code .state} contains the {@link IncarnationRecord} and is replaced as a whole.
 *
 * <p>An earlier process is reported as dead only by one that has the first lock, has found the second one free, and
 * finds no process of the recorded program. Both must be the very files that the record names; see {@link StateProof}.
 *
 * <p>A start is rejected only while another {@code coordctl} or its program lives. In any other doubt the earlier
 * incarnations are forgotten, so their lease has to expire.
 */
public final class StateDirectory implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration LOCK_CHECK_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_RECORD_BYTES = 4096;

    private final String pool;
    private final String instance;
    private final Path state;
    private final Path programLock;
    private final Consumer<String> reporter;

    /** Users to whom the root may belong: its owner at the start, and the user of this process. */
    private final List<Object> trustedOwners;

    /** Empty if a lock in this directory proves nothing. */
    private final Optional<String> bootId;

    private FileChannel lockChannel;
    private String lockId;
    private String programLockId = "";
    private List<Long> incarnations = List.of();

    /** Whether the instance had no files here, and has recorded no incarnation since. Then it can't have a program. */
    private boolean isUnused;

    private StateDirectory(
            String pool,
            String instance,
            Path state,
            FileChannel lockChannel,
            KernelFiles kernel,
            Consumer<String> reporter)
            throws IOException {
        this.pool = pool;
        this.instance = instance;
        this.state = state;
        this.programLock = sibling(".program");
        this.lockChannel = lockChannel;
        this.reporter = reporter;
        this.trustedOwners = List.of(owner(root()), owner(sibling(".lock")));
        Optional<String> noProof = kernel.whyNoProofIn(directory());
        noProof.ifPresent(why -> reporter.accept("The state directory " + root() + " allows no quick restart, because "
                + why + ". After a crash, the old lease has to expire first."));
        this.bootId = noProof.isEmpty() ? kernel.bootId() : Optional.empty();
        this.lockId = currentLockId();
    }

    /**
     * Locks and reads the directory, and creates it if necessary.
     *
     * @throws RunRejectedException when another process has locked it, or it isn't {@linkplain #requireUsable usable}
     */
    public static StateDirectory open(Path root, String pool, String instance, Consumer<String> reporter) {
        return open(root, pool, instance, KernelFiles.SYSTEM, reporter);
    }

    public static StateDirectory open(
            Path root, String pool, String instance, KernelFiles kernel, Consumer<String> reporter) {
        Path directory = root.resolve(fileName(pool) + ".d");
        Path state = directory.resolve(fileName(instance) + ".state");
        try {
            PrivateFiles.createFolder(directory);
            FileChannel channel = lock(directory.resolve(fileName(instance) + ".lock"), pool, instance);
            try {
                StateDirectory opened = new StateDirectory(pool, instance, state, channel, kernel, reporter);
                opened.load();
                return opened;
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't use the state directory " + directory + ": " + e);
        }
    }

    /**
     * Checks that the two lock files can be written and locked. If they exist, that is so on a full disk too. It doesn't
     * open {@code .lock}, because closing that would release a lock of this process.
     */
    static void requireUsable(Path root, String pool, String instance) throws IOException {
        Path program = programLock(root, pool, instance);
        Path lock = program.resolveSibling(fileName(instance) + ".lock");
        Path directory = root.resolve(fileName(pool) + ".d");
        PrivateFiles.createFolder(directory);
        for (Path file : List.of(lock, program)) {
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                    && !(Files.isRegularFile(file) && Files.isReadable(file) && Files.isWritable(file))) {
                throw new IOException(file + " is not a writable file");
            }
        }
        if (Files.exists(lock) && program.toFile().length() > 0) {
            requireLockable(program);
            return;
        }
        Path probe = Files.createTempFile(directory, null, ".probe");
        try {
            ProcessGroupRecord.reserve(probe);
            requireLockable(probe);
        } finally {
            Files.delete(probe);
        }
    }

    private static void requireLockable(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var _ = channel.tryLock(0, Long.MAX_VALUE, true); // It throws if the file system has no locks.
        }
    }

    /** Takes over the recorded incarnations, if the record was written under the same locks. */
    private void load() throws IOException {
        isUnused = Files.notExists(programLock, LinkOption.NOFOLLOW_LINKS)
                && Files.notExists(state, LinkOption.NOFOLLOW_LINKS);
        boolean programIsKnown = hasIntactProgramRecord();
        if (!programIsKnown) {
            ProcessGroupRecord.erase(programLock);
        }
        programLockId = StateProof.fileId(programLock);
        Optional<IncarnationRecord> found = readRecord();
        if (found.isEmpty() || bootId.isEmpty()) {
            return;
        }
        IncarnationRecord record = found.get();
        if (!record.lock().equals(lockId)) {
            forgetEarlierIncarnations(state + " is ignored: it was written before the last boot, on another host, "
                    + "under another lock file, or by a release before 1.1.0");
        } else if (!programIsKnown
                || !(record.programLock().isEmpty() || record.programLock().equals(programLockId))) {
            forgetEarlierIncarnations(programLock + " was replaced or damaged, so an earlier program may still run");
        } else {
            incarnations = record.provenByLock();
        }
    }

    private boolean hasIntactProgramRecord() {
        try {
            long size = Files.size(programLock);
            if (size == 0 || size > MAX_RECORD_BYTES) {
                return false;
            }
            var _ = ProcessGroupRecord.read(programLock);
            return true;
        } catch (IOException missingOrDamaged) {
            return false;
        }
    }

    /** Returns the record of this instance; empty if there is none. */
    private Optional<IncarnationRecord> readRecord() {
        if (Files.notExists(state, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        Optional<IncarnationRecord> record = parseRecord()
                .filter(parsed ->
                        parsed.pool().equals(pool) && parsed.instance().equals(instance));
        if (record.isEmpty()) {
            forgetEarlierIncarnations(state + " is damaged or doesn't belong to this instance" + moveRecordAside());
        }
        return record;
    }

    private Optional<IncarnationRecord> parseRecord() {
        if (!Files.isRegularFile(state)) {
            return Optional.empty();
        }
        try (InputStream content = Files.newInputStream(state)) {
            return IncarnationRecord.parse(new String(content.readNBytes(MAX_RECORD_BYTES), StandardCharsets.UTF_8));
        } catch (IOException | NumberFormatException unreadable) {
            return Optional.empty();
        }
    }

    /** Keeps the file, because it may be another program's. Returns the end of a sentence about that. */
    private String moveRecordAside() {
        Path aside = sibling(".ignored-" + UUID.randomUUID());
        try {
            Files.move(state, aside);
            return ", and was moved to " + aside;
        } catch (IOException e) {
            return ", and can't be moved (" + e + ")";
        }
    }

    /** Saves that at once, because the next process may not see the reason any more. */
    private void forgetEarlierIncarnations(String why) {
        reporter.accept(why + ". If an earlier process has the lease, that has to expire first.");
        save(List.of());
    }

    public Path programLock() {
        return programLock;
    }

    public Path checkpointDirectory() {
        return sibling(".checkpoints");
    }

    /**
     * Creates the files again that a cleaner of temporary files has removed. Call it only while no process of the program
     * lives: new files would hide that process from the next incarnation.
     */
    public void restoreFiles() throws IOException {
        restoreDirectory();
        Path lock = sibling(".lock");
        List<String> recorded = List.of(lockId, programLockId);
        if (!Files.exists(lock) || !currentLockId().equals(lockId)) {
            FileChannel removed = lockChannel;
            try {
                lockChannel = lock(lock, pool, instance);
            } catch (RunRejectedException e) {
                throw new IOException(e.getMessage(), e);
            }
            removed.close();
            lockId = currentLockId();
        }
        if (programLock.toFile().length() == 0) {
            ProcessGroupRecord.erase(programLock);
        }
        programLockId = StateProof.fileId(programLock);
        if (!recorded.equals(List.of(lockId, programLockId))) {
            save(incarnations);
        }
    }

    /** Creates the directory again if it was removed. In /tmp, another user may have taken its name since. */
    public void restoreDirectory() throws IOException {
        PrivateFiles.createFolder(root());
        if (!trustedOwners.contains(owner(root()))) {
            throw new IOException(root() + " was replaced by another user");
        }
        PrivateFiles.createFolder(directory());
    }

    /** Returns the pools of which this instance has recorded an incarnation below the root. */
    public static List<String> poolsOf(Path root, String instance) {
        return Stream.ofNullable(root.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.endsWith(".d"))
                .filter(name -> Files.exists(root.resolve(name).resolve(fileName(instance) + ".state")))
                .map(name -> name.substring(0, name.length() - ".d".length()).replace('+', '/'))
                .toList();
    }

    private Path sibling(String suffix) {
        return state.resolveSibling(fileName(instance) + suffix);
    }

    private Path directory() {
        return Objects.requireNonNull(state.getParent());
    }

    public Path root() {
        return Objects.requireNonNull(directory().toAbsolutePath().getParent());
    }

    private static Object owner(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
    }

    private String currentLockId() throws IOException {
        return bootId.orElse("unproven") + " " + StateProof.fileId(sibling(".lock"));
    }

    public static Path programLock(Path root, String pool, String instance) {
        return root.resolve(fileName(pool) + ".d").resolve(fileName(instance) + ".program");
    }

    /** File of the signed fencing token for the instance's program. */
    public static Path tokenFile(Path root, String pool, String instance) {
        return root.resolve(fileName(pool) + ".d").resolve(fileName(instance) + ".token");
    }

    /** Directory of the {@code CheckpointExchange} for the instance's program. */
    public static Path checkpointDirectory(Path root, String pool, String instance) {
        return root.resolve(fileName(pool) + ".d").resolve(fileName(instance) + ".checkpoints");
    }

    /**
     * Waits until no program of an earlier incarnation is alive: its guard may still be stopping it.
     *
     * @param ends waits this long, and returns true if the incarnation is to end
     * @return false if the incarnation is to end
     * @throws RunRejectedException when a program is still alive after {@code timeout}
     */
    public boolean awaitEndOfEarlierPrograms(Duration timeout, Predicate<Duration> ends, Time time) {
        try {
            if (!isProgramGone(time)) {
                reporter.accept("The program of an earlier process is still being stopped; waiting for it.");
                long end = time.nanoTime() + timeout.toNanos();
                do {
                    if (time.nanoTime() - end >= 0) {
                        rejectLivingProgram();
                        abandonProgramLock();
                        return true;
                    }
                    if (ends.test(POLL_INTERVAL)) {
                        return false;
                    }
                } while (!isProgramGone(time));
            }
            possibleSurvivor().ifPresent(this::forgetEarlierIncarnations);
            ProcessGroupRecord.erase(programLock);
        } catch (IOException e) {
            forgetEarlierIncarnations("Can't check " + programLock + ": " + e);
        }
        return true;
    }

    private void rejectLivingProgram() throws IOException {
        Optional<ProcessGroupRecord> record = ProcessGroupRecord.read(programLock);
        List<Long> living = recordedProcesses();
        if (!living.isEmpty()
                || record.filter(ProcessGroupRecord::isOfOtherContainer).isPresent()) {
            throw new RunRejectedException(
                    ExitStatus.PRECONDITION,
                    "An earlier program of " + instance + " of " + pool + " is still alive on this host: "
                            + (living.isEmpty()
                                    ? "it has " + programLock + " open in another container"
                                    : "process " + living.getFirst())
                            + ". Stop it first: two must not run at once.");
        }
    }

    /**
     * Up to release 1.2.0, a daemon that the program had started, such as ssh-agent, inherited the lock and may keep it
     * forever. With a new file, it delays only this start.
     */
    private void abandonProgramLock() throws IOException {
        forgetEarlierIncarnations(
                "A process outside of the earlier program's session still has " + programLock + " locked");
        Path next = sibling(".program.tmp");
        ProcessGroupRecord.erase(next);
        Files.move(next, programLock, StandardCopyOption.ATOMIC_MOVE);
        programLockId = StateProof.fileId(programLock);
    }

    /** Returns why a process of an earlier program may live, although its lock is free and its session has ended. */
    private Optional<String> possibleSurvivor() throws IOException {
        if (!StateProof.fileId(programLock).equals(programLockId)) {
            return Optional.of(programLock + " was replaced, so an earlier program may still run");
        }
        Optional<ProcessGroupRecord> record = ProcessGroupRecord.read(programLock);
        return record.isPresent() ? record.get().possibleSurvivor(programLock) : Optional.empty();
    }

    /** Records a new incarnation on disk, and then returns it. It supersedes those that are proven to be dead. */
    public Incarnation recordNewIncarnation() {
        Incarnation incarnation = Incarnation.random();
        List<Long> dead = StateProof.toSupersede(incarnations);
        List<Long> all = new ArrayList<>(dead);
        all.add(incarnation.number());
        save(all);
        return incarnation.superseding(dead);
    }

    /** Records that the cluster has registered this incarnation: earlier ones need not be superseded again. */
    public void recordRegistration(Incarnation incarnation) {
        save(List.of(incarnation.number()));
    }

    private void save(List<Long> numbers) {
        isUnused = false;
        incarnations = numbers;
        String text = new IncarnationRecord(pool, instance, numbers, lockId, programLockId).text();
        try {
            DurableFiles.writeAtomically(state, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            reporter.accept("Can't write " + state + " (" + e
                    + "). After a crash, the next process may have to wait for the old lease.");
            if (numbers.isEmpty()) { // The old record must not count later. Removing it needs no room on the disk.
                var _ = state.toFile().delete();
            }
        }
    }

    /** The check of the lock needs a process, which would be half of the work to start a new job. */
    private boolean isProgramGone(Time time) throws IOException {
        return (isUnused || isUnlocked(time)) && recordedProcesses().isEmpty();
    }

    /** Live processes of the sessions that earlier incarnations have recorded. */
    private List<Long> recordedProcesses() throws IOException {
        List<Long> living = new ArrayList<>(SessionRecord.liveProcesses(programLock));
        ProcessGroupRecord.read(programLock).ifPresent(record -> living.addAll(record.liveProcesses()));
        return living;
    }

    /** Whether no program holds the lock. Returns false if the check itself was interrupted, as by Ctrl-C. */
    private boolean isUnlocked(Time time) throws IOException {
        Process flock = SystemTool.FLOCK
                .isolated("-x", "-n", programLock.toString(), "true")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            return time.await(LOCK_CHECK_TIMEOUT, flock::waitFor) && flock.exitValue() == 0;
        } catch (InterruptedException _) {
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
        } catch (OverlappingFileLockException _) {
            lock = Optional.empty();
        }
        if (lock.isEmpty()) {
            String owner = Files.readString(path, StandardCharsets.ISO_8859_1).strip();
            channel.close();
            throw new RunRejectedException(
                    ExitStatus.PRECONDITION,
                    "Another 'coordctl run' or 'coordctl cron' of " + instance + " of " + pool
                            + " is running on this host" + (owner.isEmpty() ? "" : " (process " + owner + ")")
                            + ": it holds " + path + ".");
        }
        try {
            channel.truncate(0);
            channel.write(StandardCharsets.UTF_8.encode(ProcessHandle.current().pid() + "\n"));
        } catch (IOException diskIsFull) {
            // Only the message above needs the process id.
        }
        return channel;
    }

    /** Maps a name to a file name. File names can't contain a slash, and pool and instance names no plus. */
    private static String fileName(String name) {
        return name.replace('/', '+');
    }

    /** Releases the lock for the next incarnation. */
    @Override
    public void close() {
        try {
            lockChannel.close();
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't close the lock of " + state + ": " + e);
        }
    }
}
