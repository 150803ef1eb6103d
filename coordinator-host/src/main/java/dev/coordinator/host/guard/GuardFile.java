package dev.coordinator.host.guard;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import dev.coordinator.common.io.ShortCommand;
import dev.coordinator.host.state.StateRoots;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * File of the native guard. A release installs it beside the jar. Without that file, as with the single file of coordctl,
 * the guard is unpacked from the jar. It stays open, so an upgrade leaves the guard of a running coordctl alone.
 */
final class GuardFile implements ProgramGuard.NativeGuard {

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    @FunctionalInterface
    private interface GuardPlace {
        OpenGuard open() throws IOException;
    }

    private final byte[] content;
    private final GuardPlace installed;
    private final List<GuardPlace> unpacked;
    private final Time time;
    private Optional<OpenGuard> current = Optional.empty();

    private GuardFile(byte[] content, Path jar, List<StateRoots.RootCandidate> roots, Time time) {
        this.content = content;
        // The owner of the jar could replace coordctl itself.
        this.installed = () -> OpenGuard.open(
                jar.resolveSibling("guard-" + RunResources.MACHINE).resolve(ProgramGuard.NAME),
                (int) Files.getAttribute(jar, "unix:uid"),
                content);
        this.unpacked = roots.stream()
                .<GuardPlace>map(root -> () -> unpackInto(root.create()))
                .toList();
        this.time = time;
    }

    /**
     * Finds the guard beside the jar, or unpacks it into the state directory or a temporary one.
     *
     * @throws IOException if it runs in none of them. The message is the end of a sentence
     */
    static GuardFile find(Path jar, Path stateRoot, StateRoots roots, Time time) throws IOException {
        byte[] content = RunResources.GUARD.orElseThrow(() -> new IOException("this build of coordctl has no guard for "
                + RunResources.MACHINE + " (building it needs a C compiler such as gcc)"));
        GuardFile guard = new GuardFile(content, jar, roots.candidatesFrom(stateRoot), time);
        var _ = guard.file();
        return guard;
    }

    @Override
    public synchronized Path file() throws IOException {
        Optional<Path> command = current.flatMap(OpenGuard::command);
        return command.isPresent() ? command.get() : openFirstThatRuns();
    }

    /** An upgrade replaces the installed file, so that comes last. */
    @Override
    public synchronized Path lastingFile() throws IOException {
        List<String> failures = new ArrayList<>();
        for (GuardPlace place : Iterables.concat(unpacked, List.of(installed))) {
            try (OpenGuard guard = place.open()) {
                return guard.safeName()
                        .filter(Files::isExecutable)
                        .orElseThrow(() -> new IOException(guard + " is not private and executable"));
            } catch (IOException e) {
                failures.add(e.getMessage());
            }
        }
        throw new IOException("the backstop has no guard: " + String.join("; ", failures));
    }

    private Path openFirstThatRuns() throws IOException {
        List<String> failures = new ArrayList<>();
        for (GuardPlace place : Iterables.concat(List.of(installed), unpacked)) {
            try {
                return use(place.open());
            } catch (IOException e) {
                failures.add(e.getMessage());
            }
        }
        throw new IOException("the guard runs nowhere: " + String.join("; ", failures));
    }

    /** The folder may be mounted with noexec, and a sandbox may lack a system call. */
    private Path use(OpenGuard guard) throws IOException {
        try {
            Path command = guard.command().orElseThrow(() -> new IOException(guard + " may not be executed"));
            ShortCommand.CommandOutcome check =
                    ShortCommand.run(new ProcessBuilder(command.toString(), "--check"), CHECK_TIMEOUT, time);
            if (check.status() != 0) {
                throw new IOException((guard + " exits with " + check.status() + " " + check.errors()).strip());
            }
            current = Optional.of(
                    guard); // Another thread may be about to run the former one, so the collector closes that.
            return command;
        } catch (IOException e) {
            guard.close();
            throw e;
        }
    }

    private OpenGuard unpackInto(Path root) throws IOException {
        Path folder = root.resolve("guard-" + Hashing.farmHashFingerprint64().hashBytes(content));
        Path file = folder.resolve(ProgramGuard.NAME);
        try {
            return OpenGuard.open(file, 0, content);
        } catch (IOException missingOrChanged) {
            Path next = Files.createDirectories(folder, OWNER_ONLY)
                    .resolve(UUID.randomUUID().toString());
            try {
                // This follows no link that another user has placed.
                try (OutputStream out = Channels.newOutputStream(Files.newByteChannel(
                        next, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER_ONLY))) {
                    out.write(content);
                }
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(next);
            }
            return OpenGuard.open(file, 0, content);
        }
    }
}
