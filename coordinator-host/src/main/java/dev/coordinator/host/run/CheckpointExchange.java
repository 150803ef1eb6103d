package dev.coordinator.host.run;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.MembershipChanges;
import dev.coordinator.command.PrivateFiles;
import dev.coordinator.host.guard.RunResources;
import dev.coordinator.host.linux.SystemTool;
import dev.coordinator.host.state.StateDirectory;
import dev.coordinator.time.Time;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Private directory through which the program reads and writes checkpoints, with the command {@code checkpoint.sh}. That
 * script describes the files. It has a thread of its own, so it also works while the supervisor stops the program.
 *
 * <p>It exists while one process of the primary runs. Its thread sleeps until the kernel reports a request, and the
 * membership reports a change by an operator.
 *
 * <p>A failure of the disk is reported and stops no program, because most programs use no checkpoints.
 */
public final class CheckpointExchange implements Registration {

    /** Pause while a write is on its way, after a failure, or if the kernel can't watch the directory. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Longest time until another attempt to publish a change, if the failed one has left no trace in the directory. */
    private static final Duration REST_INTERVAL = Duration.ofMinutes(1);

    private static final String REQUEST = ".request";

    private final Path directory;
    private final Membership membership;
    private final Consumer<String> reporter;
    private final StateDirectory state;
    private final Time time;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("checkpoints").unstarted(this::follow);
    private final List<PendingReply> writes = new ArrayList<>();

    private Optional<Checkpoints> published = Optional.empty();
    private Registration changes = () -> {};
    private boolean installed;
    private boolean failed;
    private boolean closed;

    private record PendingReply(Path file, CompletableFuture<Void> write) {}

    private CheckpointExchange(StateDirectory state, Membership membership, Consumer<String> reporter, Time time) {
        this.state = state;
        this.directory = state.checkpointDirectory();
        this.membership = membership;
        this.reporter = reporter;
        this.time = time;
    }

    /** Writes the files for a process that is about to start, and keeps them up to date. */
    static CheckpointExchange open(StateDirectory state, Membership membership, Consumer<String> reporter, Time time) {
        CheckpointExchange exchange = new CheckpointExchange(state, membership, reporter, time);
        exchange.changes = MembershipChanges.of(membership).onNews(exchange::update);
        exchange.update();
        exchange.thread.start();
        return exchange;
    }

    /** The command that the program calls. */
    static Path command(Path directory) {
        return directory.resolve("checkpoint");
    }

    /** The text of the command. It names the bash of this host, because some systems have no /bin/bash. */
    public static String script(Path bash) {
        String text = RunResources.CHECKPOINT_SCRIPT;
        return "#!" + bash.toAbsolutePath() + " -p" + text.substring(text.indexOf('\n'));
    }

    private void follow() {
        try {
            followEvents();
            while (isOpen()) {
                update();
                time.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns early if the directory can't be watched, for example at the user's limit of inotify instances. */
    private void followEvents() throws InterruptedException {
        try (WatchService watch = directory.getFileSystem().newWatchService()) {
            WatchKey key = directory.register(watch, ENTRY_CREATE, ENTRY_DELETE);
            while (isOpen()) {
                update();
                if (!key.isValid()) {
                    key = directory.register(watch, ENTRY_CREATE, ENTRY_DELETE);
                } else if (isBusy()) {
                    time.sleep(POLL_INTERVAL);
                } else {
                    rest(watch);
                    key.pollEvents();
                    key.reset();
                }
            }
        } catch (IOException cannotWatch) {
            return;
        }
    }

    /** Waits until a file was created or removed, or the values are outdated. */
    private void rest(WatchService watch) throws InterruptedException {
        Time.TimedWait event = (amount, unit) -> watch.poll(amount, unit) != null;
        boolean resting = true;
        while (resting) {
            resting = !time.await(REST_INTERVAL, event) && isUpToDate();
        }
    }

    private synchronized boolean isUpToDate() {
        return !closed && currentValues().equals(published);
    }

    private synchronized boolean isOpen() {
        return !closed;
    }

    private synchronized boolean isBusy() {
        return failed || !writes.isEmpty();
    }

    private synchronized void update() {
        if (closed) {
            return;
        }
        try {
            install();
            List<PendingReply> ended =
                    writes.stream().filter(reply -> reply.write.isDone()).toList();
            publish(); // Before the replies, so that a script reads what it has written.
            for (PendingReply reply : ended) {
                replace(reply.file, outcome(reply.write) + "\n");
                writes.remove(reply);
            }
            acceptRequests();
            failed = false;
        } catch (IOException | UncheckedIOException e) {
            if (!failed) {
                failed = true;
                reporter.accept("Can't pass checkpoints to the program in " + directory + ", trying again: " + e);
            }
        }
    }

    private void install() throws IOException {
        if (!installed || !command(directory).toFile().exists()) { // A cleaner of /tmp removes old files.
            published = Optional.empty();
            state.restoreDirectory();
            removeDirectory();
            Files.createDirectory(directory);
            Files.writeString(command(directory), script(Path.of(SystemTool.BASH.path())));
            Files.setPosixFilePermissions(command(directory), PosixFilePermissions.fromString("r-x------"));
            installed = true;
        }
    }

    private Optional<Checkpoints> currentValues() {
        try {
            return membership.lease().map(Lease::epoch).map(membership::checkpoints);
        } catch (CheckpointException leaseEnded) {
            return Optional.empty();
        }
    }

    private void publish() throws IOException {
        Optional<Checkpoints> current = currentValues();
        if (current.equals(published)) {
            return;
        }
        Path file = directory.resolve("values");
        try {
            if (current.isPresent()) {
                replace(file, text(current.get()));
                published = current;
            }
        } finally {
            if (!current.equals(published) || current.isEmpty()) { // Outdated values are worse than none.
                published = Optional.empty();
                Files.deleteIfExists(file);
            }
        }
    }

    private static String text(Checkpoints checkpoints) {
        StringBuilder text = new StringBuilder(ProcessHandle.current().pid() + " " + checkpoints.mayBeOld() + "\n");
        new TreeMap<>(checkpoints.values())
                .forEach((name, value) -> text.append(name)
                        .append(' ')
                        .append(value.replace("\\", "\\\\").replace("\n", "\\n").replace("\0", "\\0000"))
                        .append('\n'));
        return text.toString();
    }

    private void acceptRequests() throws IOException {
        List<File> requests = Stream.ofNullable(directory.toFile().listFiles((_, name) -> name.endsWith(REQUEST)))
                .flatMap(Stream::of)
                .sorted(Comparator.comparingLong(File::lastModified))
                .toList();
        for (File request : requests) {
            CompletableFuture<Void> write = submit(request.toPath());
            writes.add(new PendingReply(directory.resolve(request.getName().replace(REQUEST, ".reply")), write));
        }
    }

    private CompletableFuture<Void> submit(Path request) throws IOException {
        try {
            List<String> words = Splitter.on('\0').splitToList(take(request));
            Map<String, String> values = new HashMap<>();
            for (int i = 1; i + 2 < words.size(); i += 2) {
                values.put(words.get(i), words.get(i + 1));
            }
            return membership.writeCheckpointsAsync(new Epoch(Long.parseLong(words.get(0))), values);
        } catch (CharacterCodingException _) {
            return rejected(CheckpointException.Reason.INVALID, "names and values must be UTF-8");
        } catch (IllegalArgumentException _) {
            return rejected(CheckpointException.Reason.NOT_PRIMARY, "COORDINATOR_EPOCH is not an epoch");
        }
    }

    private static String take(Path request) throws IOException {
        try {
            return Files.readString(request);
        } finally {
            Files.delete(request);
        }
    }

    private static CompletableFuture<Void> rejected(CheckpointException.Reason reason, String message) {
        return CompletableFuture.failedFuture(new CheckpointException(reason, message));
    }

    private static String outcome(CompletableFuture<Void> write) {
        return write.state() == Future.State.SUCCESS
                ? ""
                : String.valueOf(write.exceptionNow().getMessage());
    }

    /** Replaces a file atomically. */
    private void replace(Path file, String text) throws IOException {
        Path next = directory.resolve("next");
        Files.deleteIfExists(next);
        PrivateFiles.create(next, text.getBytes(StandardCharsets.UTF_8));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private void removeDirectory() throws IOException {
        if (Files.exists(directory)) {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** Stops, and removes the directory. */
    @Override
    public synchronized void close() {
        update(); // The program may have made a last request.
        closed = true;
        changes.close();
        thread.interrupt();
        try {
            removeDirectory();
        } catch (IOException e) {
            reporter.accept("Can't remove " + directory + ": " + e);
        }
    }
}
