package dev.coordinator.server.node.setup;

import dev.coordinator.common.io.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.stream.Stream;

/**
 * User that runs the node. A command that root runs gives its files to that user.
 *
 * @param existing the folder whose owner this is
 */
record NodeUser(UserPrincipal user, GroupPrincipal group, Path existing) {

    private static final String ROOT = "root";

    /** Owner of the data directory, or of the nearest existing folder above it. Ask before a command creates any. */
    static NodeUser ofDataDirectory(Path directory) throws IOException {
        Path above = DurableFiles.nearestExisting(directory);
        PosixFileAttributes owner = Files.readAttributes(above, PosixFileAttributes.class);
        return new NodeUser(owner.owner(), owner.group(), above);
    }

    static boolean runsAsRoot() {
        return ROOT.equals(System.getProperty("user.name"));
    }

    /** Makes this user the owner of root's files at or below a path, also if that is a link. Only root can. */
    void own(Path path) throws IOException {
        if (!runsAsRoot() || user.getName().equals(ROOT)) {
            return;
        }
        try (Stream<Path> all = Files.walk(path.toRealPath())) {
            for (Path each : all.toList()) {
                PosixFileAttributeView view =
                        Files.getFileAttributeView(each, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                if (view.readAttributes().owner().getName().equals(ROOT)) {
                    view.setOwner(user);
                    view.setGroup(group);
                }
            }
        }
    }

    /**
     * As {@link #own}, and for the folders that were created above the directory. If the existing ones name no other
     * user than root, it says what is left to do.
     */
    void ownNewDataDirectory(Path directory, PrintWriter out) throws IOException {
        Path created = directory.toAbsolutePath();
        while (!created.equals(existing)
                && created.getParent() != null
                && !created.getParent().equals(existing)) {
            created = created.getParent();
        }
        own(created);
        if (runsAsRoot() && user.getName().equals(ROOT)) {
            out.println("The new files belong to root. If the node runs as another user: chown -R USER " + directory);
        }
    }
}
