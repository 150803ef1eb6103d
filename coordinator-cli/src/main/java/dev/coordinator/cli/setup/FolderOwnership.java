package dev.coordinator.cli.setup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/** Ownership of the files that root writes into an operator's folder. The timer for renewals runs as the folder's owner. */
final class FolderOwnership {

    /** Reaches the files of a new CA, in a folder below {@code pki}. */
    private static final int DEPTH = 3;

    @FunctionalInterface
    private interface RootFileVisitor {
        void visit(Path file, PosixFileAttributeView view) throws IOException;
    }

    private FolderOwnership() {}

    /** Closing the result gives the folder's owner all files that have become root's meanwhile. */
    @SuppressWarnings("StreamResourceLeak") // The result closes it.
    static Closeable keep(Path path) throws IOException {
        if (!"root".equals(System.getProperty("user.name"))) {
            return () -> {};
        }
        DirectoryStream<Path> opened = Files.newDirectoryStream(path);
        if (!(opened instanceof SecureDirectoryStream<Path> folder)) {
            return opened;
        }
        PosixFileAttributes wanted =
                folder.getFileAttributeView(PosixFileAttributeView.class).readAttributes();
        if (belongsToRoot(wanted)) {
            return opened;
        }
        Set<Path> before = new HashSet<>();
        visitFilesOfRoot(folder, Path.of("."), DEPTH, (file, _) -> before.add(file));
        return () -> {
            try (opened) {
                visitFilesOfRoot(folder, Path.of("."), DEPTH, (file, view) -> {
                    if (!before.contains(file)) {
                        view.setOwner(wanted.owner());
                        view.setGroup(wanted.group());
                    }
                });
            }
        };
    }

    /** Works with open folders, because their owner could meanwhile replace one with a link to the system's files. */
    private static void visitFilesOfRoot(
            SecureDirectoryStream<Path> parent, Path name, int depth, RootFileVisitor visitor) throws IOException {
        try (SecureDirectoryStream<Path> folder = parent.newDirectoryStream(name, NOFOLLOW_LINKS)) {
            for (Path file : folder) {
                Path child = Objects.requireNonNull(file.getFileName());
                PosixFileAttributeView view =
                        folder.getFileAttributeView(child, PosixFileAttributeView.class, NOFOLLOW_LINKS);
                PosixFileAttributes attributes = view.readAttributes();
                if (belongsToRoot(attributes) && (attributes.isRegularFile() || attributes.isDirectory())) {
                    visitor.visit(file, view);
                }
                if (attributes.isDirectory() && depth > 1) {
                    visitFilesOfRoot(folder, child, depth - 1, visitor);
                }
            }
        }
    }

    private static boolean belongsToRoot(PosixFileAttributes file) {
        return file.owner().getName().equals("root");
    }
}
