package dev.coordinator.host.startcheck;

import dev.coordinator.host.linux.HostInfo;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Access of a user to the files that a start needs. An obstacle is the end of a sentence about the file, and is named
 * only if it is certain.
 *
 * @param otherUid the id of the user; empty for the user of coordctl
 */
public record FileAccess(Optional<String> otherUid) {

    public static final FileAccess OWN = new FileAccess(Optional.empty());

    static final String MISSING = "does not exist";

    private static final int OWNER_EXECUTES = 0100;
    private static final int GROUP_OR_OTHERS_EXECUTE = 0011;

    Optional<String> obstacleToExecute(String file) {
        return obstacle(file, BasicFileAttributes::isRegularFile, "is not a regular file", "is not executable");
    }

    Optional<String> obstacleToEnter(String directory) {
        return obstacle(directory, BasicFileAttributes::isDirectory, "is a file", "can't be entered");
    }

    private Optional<String> obstacle(
            String name, Predicate<BasicFileAttributes> hasType, String wrongType, String forbidden) {
        try {
            Path path = Path.of(name);
            if (!hasType.test(Files.readAttributes(path, BasicFileAttributes.class))) {
                return Optional.of(wrongType);
            }
            if (otherUid.isEmpty()) {
                return HostInfo.mayExecute(path) ? Optional.empty() : Optional.of(forbidden);
            }
            return mayExecute(path, otherUid.get())
                    ? Optional.empty()
                    : Optional.of(forbidden + " by the user with id " + otherUid.get());
        } catch (NoSuchFileException _) {
            return Optional.of(MISSING);
        } catch (AccessDeniedException _) {
            // A file server may deny root what it permits to the user.
            return otherUid.isEmpty() ? Optional.of("is in a directory that can't be entered") : Optional.empty();
        } catch (IOException e) {
            String reason = e instanceof FileSystemException failure ? failure.getReason() : e.getMessage();
            return Optional.of("can't be used: " + Objects.requireNonNullElse(reason, "input/output error"));
        } catch (InvalidPathException notInThisCharset) {
            return Optional.empty();
        }
    }

    /** The groups of the user and access control lists are unknown here, so any bit for a group counts as permission. */
    private static boolean mayExecute(Path file, String uid) throws IOException {
        for (Path each = file.toRealPath(); each != null; each = each.getParent()) {
            Map<String, Object> attributes = Files.readAttributes(each, "unix:uid,mode");
            int owner = (Integer) Objects.requireNonNull(attributes.get("uid"));
            int mode = (Integer) Objects.requireNonNull(attributes.get("mode"));
            if ((mode & (Integer.toUnsignedString(owner).equals(uid) ? OWNER_EXECUTES : GROUP_OR_OTHERS_EXECUTE))
                    == 0) {
                return false;
            }
        }
        return true;
    }
}
