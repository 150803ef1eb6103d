package dev.coordinator.host.state;

import com.google.common.hash.Hashing;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.host.linux.RunRejectedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Choice of the root of a {@link StateDirectory}. A program can't run without files for its lock and its checkpoints, so
 * a temporary directory stands in for one that is missing or can't be used.
 *
 * <p>If only one of two processes uses the substitute, they share no lock. The second one then starts, and the old
 * lease has to expire.
 */
public record StateRoots(List<Path> temporaryDirectories, Predicate<Path> allowsPrograms) {

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    public StateRoots(List<Path> temporaryDirectories) {
        this(temporaryDirectories, StateRoots::canExecuteIn);
    }

    public static StateRoots of(CommandContext context) {
        return new StateRoots(Stream.of(context.environmentVariable("TMPDIR"), "/tmp", "/dev/shm")
                .filter(name -> !name.isEmpty())
                .map(name -> Path.of(name).toAbsolutePath())
                .distinct()
                .toList());
    }

    /**
     * Returns the root for a user without a home directory.
     *
     * @throws RunRejectedException if no temporary directory can hold a private one
     */
    Path withoutHome() {
        List<String> failures = new ArrayList<>();
        for (Path shared : temporaryDirectories) {
            try {
                return privateRootIn(shared, "");
            } catch (IOException e) {
                failures.add(e.toString());
            }
        }
        throw new RunRejectedException(
                ExitStatus.FAILED,
                "The home directory is unknown, and no temporary directory can hold the state: "
                        + String.join("; ", failures) + ". Set --state-dir or HOME.");
    }

    /** Returns the wanted root, unless the instance can't use it and can use a temporary one. */
    public Path usable(Path wanted, String pool, String instance, Consumer<String> reporter) {
        try {
            StateDirectory.requireUsable(wanted, pool, instance);
            return wanted;
        } catch (IOException problem) {
            // Each root has its own substitute, because two clusters may have pools of the same name.
            String suffix =
                    "-for-" + Hashing.farmHashFingerprint64().hashString(wanted.toString(), StandardCharsets.UTF_8);
            for (Path shared : executableFirst()) {
                try {
                    Path substitute = privateRootIn(shared, suffix);
                    StateDirectory.requireUsable(substitute, pool, instance);
                    reporter.accept("Can't use the state directory " + wanted + " (" + problem + "), so " + substitute
                            + " is used. The lease of an earlier process may have to expire first.");
                    return substitute;
                } catch (IOException alsoUnusable) {
                    problem.addSuppressed(alsoUnusable);
                }
            }
            return wanted; // Opening it reports the problem.
        }
    }

    /** A directory that may serve as a root. */
    @FunctionalInterface
    public interface RootCandidate {
        Path create() throws IOException;
    }

    /** Returns the wanted root, and then a private one in each temporary directory. */
    public List<RootCandidate> candidatesFrom(Path wanted) {
        List<RootCandidate> candidates = new ArrayList<>(List.of(() -> wanted));
        temporaryDirectories.forEach(shared -> candidates.add(() -> privateRootIn(shared, "")));
        return candidates;
    }

    /** The command for checkpoints is a script in the state directory, and Docker mounts /dev/shm with noexec. */
    private List<Path> executableFirst() {
        Map<Boolean, List<Path>> split =
                temporaryDirectories.stream().collect(Collectors.partitioningBy(allowsPrograms));
        return Stream.of(true, false)
                .flatMap(allowed -> split.getOrDefault(allowed, List.of()).stream())
                .toList();
    }

    private static boolean canExecuteIn(Path shared) {
        try {
            Path probe =
                    Files.createTempFile(shared, "coordctl", null, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
            boolean executable = Files.isExecutable(probe);
            Files.delete(probe);
            return executable;
        } catch (IOException unusable) {
            return false;
        }
    }

    /**
     * No other user may write there: a forged record could end the lease of a program that still works. The root is a
     * direct child of the shared directory, because the owner of a directory between them could replace it.
     */
    private static Path privateRootIn(Path shared, String suffix) throws IOException {
        Path probe = Files.createTempFile(shared, "coordctl", null);
        Object user = Files.getAttribute(probe, "unix:uid");
        Files.delete(probe);
        Path root = shared.resolve("coordctl-" + user + suffix);
        Files.createDirectories(root, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        if (!user.equals(Files.getAttribute(root, "unix:uid", LinkOption.NOFOLLOW_LINKS))
                || !OWNER_ONLY.equals(Files.getPosixFilePermissions(root, LinkOption.NOFOLLOW_LINKS))) {
            throw new IOException(root + " is not private to this user");
        }
        return root;
    }
}
