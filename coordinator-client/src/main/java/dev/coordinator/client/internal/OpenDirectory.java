package dev.coordinator.client.internal;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Access to a directory through its file descriptor, whose number Java doesn't tell. */
public final class OpenDirectory {

    private OpenDirectory() {}

    /** Code that uses the path {@code /proc/self/fd/N} of a directory. */
    public interface DescriptorUse<T> {
        T apply(Path descriptor) throws IOException;
    }

    /** Keeps the directory open during the call. Synchronized, so that no caller finds a descriptor that another closes. */
    @SuppressWarnings("try") // The directory is only kept open, for its descriptor.
    public static synchronized <T> T withDescriptor(Path directory, DescriptorUse<T> use) throws IOException {
        Path real = directory.toRealPath();
        try (DirectoryStream<Path> opened = Files.newDirectoryStream(real)) {
            return use.apply(descriptorOf(real));
        }
    }

    private static Path descriptorOf(Path directory) throws IOException {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                if (leadsTo(descriptor, directory)) {
                    return descriptor;
                }
            }
        }
        throw new IOException("/proc/self/fd doesn't list " + directory);
    }

    /** The name alone may also be that of a directory which a later mount has hidden. */
    private static boolean leadsTo(Path descriptor, Path directory) {
        try {
            return Files.readSymbolicLink(descriptor).equals(directory) && Files.isSameFile(descriptor, directory);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }
}
