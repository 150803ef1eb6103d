package dev.coordinator.server.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.stream.Stream;

/** User that runs the node, for whom root creates files. */
record NodeUser(UserPrincipal user, GroupPrincipal group) {

    /** Owner of the nearest existing folder above the data directory. */
    static NodeUser ofDataDirectory(Path directory) throws IOException {
        Path above = directory.toAbsolutePath();
        while (!Files.exists(above) && above.getParent() != null) {
            above = above.getParent();
        }
        PosixFileAttributes owner = Files.readAttributes(above, PosixFileAttributes.class);
        return new NodeUser(owner.owner(), owner.group());
    }

    /** Makes this user the owner of a file, or of a folder with its contents. */
    void own(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path each : all.toList()) {
                PosixFileAttributeView view =
                        Files.getFileAttributeView(each, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                if (!view.readAttributes().owner().equals(user)) {
                    view.setOwner(user);
                    view.setGroup(group);
                }
            }
        }
    }

    /**
     * Replaces a file atomically.
     *
     * @param permissions for example {@code rw-------}; the umask has no effect
     */
    static void write(Path file, byte[] content, String permissions) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(unfinished);
        Files.createFile(
                unfinished, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(unfinished, content);
        Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString(permissions));
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Replaces the content of an existing file atomically. Its owner and permissions stay the same. */
    static void rewrite(Path file, byte[] content) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
        Files.copy(file, unfinished, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Files.write(unfinished, content);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
