package dev.coordinator.cli.daemon.guard;

import com.google.common.hash.Hashing;
import dev.coordinator.cli.daemon.state.StateRoots;
import dev.coordinator.common.io.ProcessUser;
import dev.coordinator.common.io.ShortCommand;
import dev.coordinator.common.io.ShortCommand.CommandOutcome;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * File of the native guard, unpacked from the jar into a folder that no other user can change. Each build has its own
 * folder, so an upgrade leaves the guard of a running coordctl alone.
 */
final class GuardFile implements ProgramGuard.NativeGuard {

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);

    private static final int WRITABLE_BY_OTHERS = 0b000_010_010;
    private static final int STICKY = 0b1_000_000_000;

    private final byte[] content;
    private final List<StateRoots.RootCandidate> candidates;
    private final Time time;
    private Path file;

    /** Of the file when its content was last known to be right. Any change of the file changes its ctime. */
    private Map<String, Object> inode;

    private GuardFile(byte[] content, List<StateRoots.RootCandidate> candidates, Time time) throws IOException {
        this.content = content;
        this.candidates = candidates;
        this.time = time;
        this.file = unpackAnywhere();
        this.inode = inodeOf(file);
    }

    /**
     * Unpacks the guard into the state directory, or else into a temporary one.
     *
     * @throws IOException if it runs in none of them. The message is the end of a sentence
     */
    static GuardFile install(Path stateRoot, StateRoots roots, Time time) throws IOException {
        byte[] content = RunResources.GUARD.orElseThrow(
                () -> new IOException("this build of coordctl has no guard for " + RunResources.MACHINE));
        return new GuardFile(content, roots.candidatesFrom(stateRoot), time);
    }

    @Override
    public synchronized Path file() throws IOException {
        if (!isUnchanged()) {
            file = unpackAnywhere();
            inode = inodeOf(file);
        }
        return file;
    }

    private boolean isUnchanged() {
        try {
            requirePrivate(file);
            return Files.isExecutable(file) && inodeOf(file).equals(inode);
        } catch (IOException missingOrForeign) {
            return false;
        }
    }

    private static Map<String, Object> inodeOf(Path file) throws IOException {
        return Files.readAttributes(file, "unix:dev,ino,mode,size,ctime");
    }

    private Path unpackAnywhere() throws IOException {
        List<String> failures = new ArrayList<>();
        for (StateRoots.RootCandidate root : candidates) {
            try {
                Path unpacked = unpackInto(root.create());
                requireWorking(unpacked);
                return unpacked;
            } catch (IOException e) {
                failures.add(e.getMessage());
            }
        }
        throw new IOException("the guard runs in no private folder: " + String.join("; ", failures));
    }

    private Path unpackInto(Path root) throws IOException {
        String build = Hashing.farmHashFingerprint64().hashBytes(content).toString();
        Path folder = root.toRealPath().resolve("guard-" + build);
        requirePrivate(Objects.requireNonNull(folder.getParent()));
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        requirePrivate(folder);
        Path target = folder.resolve(ProgramGuard.NAME);
        if (!isIntact(target)) {
            Path next = Files.createTempFile(folder, null, null);
            try {
                Files.write(next, content);
                Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("r-x------"));
                Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(next);
            }
        }
        return target;
    }

    private boolean isIntact(Path candidate) {
        try {
            requirePrivate(candidate);
            return Files.isExecutable(candidate)
                    && Files.size(candidate) == content.length
                    && Arrays.equals(Files.readAllBytes(candidate), content);
        } catch (IOException missingOrForeign) {
            return false;
        }
    }

    /** Whoever can replace the guard runs code as the user of coordctl. In a sticky folder, such as /tmp, only the owner can. */
    private static void requirePrivate(Path path) throws IOException {
        int self = ProcessUser.effectiveId();
        for (Path part = path; part != null; part = part.getParent()) {
            int owner = (int) Files.getAttribute(part, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            int mode = (int) Files.getAttribute(part, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            if ((owner != self && owner != 0) || ((mode & WRITABLE_BY_OTHERS) != 0 && (mode & STICKY) == 0)) {
                throw new IOException("other users can change " + part);
            }
        }
    }

    /** The folder may be mounted with noexec, and a sandbox may lack a system call. */
    private void requireWorking(Path guard) throws IOException {
        if (!Files.isExecutable(guard)) {
            throw new IOException(guard.getParent() + " allows no programs");
        }
        CommandOutcome check = ShortCommand.run(new ProcessBuilder(guard.toString(), "--check"), CHECK_TIMEOUT, time);
        if (check.status() != 0) {
            throw new IOException((guard + " exits with " + check.status() + " " + check.errors()).strip());
        }
    }
}
