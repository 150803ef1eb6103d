package dev.coordinator.cli.run;

import com.google.common.hash.Hashing;
import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.command.ExitStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Choice of the root of a {@link StateDirectory}. A program can't run without files for its lock and its checkpoints, so
 * a temporary directory stands in for one that is missing or can't be used.
 */
final class StateRoots {

    private final List<Path> temporaryDirectories;

    StateRoots(List<Path> temporaryDirectories) {
        this.temporaryDirectories = temporaryDirectories;
    }

    static StateRoots of(CommandContext context) {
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
                return privateRootIn(shared);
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
    Path usable(Path wanted, String pool, String instance, Consumer<String> reporter) {
        try {
            StateDirectory.requireUsable(wanted, pool, instance);
            return wanted;
        } catch (IOException problem) {
            // Each root has its own substitute, because two clusters may have pools of the same name.
            String name =
                    "for-" + Hashing.farmHashFingerprint64().hashString(wanted.toString(), StandardCharsets.UTF_8);
            for (Path shared : temporaryDirectories) {
                try {
                    Path substitute = privateRootIn(shared).resolve(name);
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

    /** No other user may write there: a forged record could end the lease of a program that still works. */
    private static Path privateRootIn(Path shared) throws IOException {
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rwx------");
        Path probe = Files.createTempFile(shared, "coordctl", null);
        Object user = Files.getAttribute(probe, "unix:uid");
        Files.delete(probe);
        Path root = shared.resolve("coordctl-" + user);
        Files.createDirectories(root, PosixFilePermissions.asFileAttribute(ownerOnly));
        if (!user.equals(Files.getAttribute(root, "unix:uid", LinkOption.NOFOLLOW_LINKS))
                || !ownerOnly.equals(Files.getPosixFilePermissions(root, LinkOption.NOFOLLOW_LINKS))) {
            throw new IOException(root + " is not private to this user");
        }
        return root;
    }
}
