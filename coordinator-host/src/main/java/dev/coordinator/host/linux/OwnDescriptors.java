package dev.coordinator.host.linux;

import dev.coordinator.common.io.ProcessUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The open files of this process. Java doesn't tell the number of a descriptor, but another process can open it by that. */
public final class OwnDescriptors {

    private static final Path FOLDER =
            Path.of("/proc/" + ProcessHandle.current().pid() + "/fd");

    private OwnDescriptors() {}

    /** Returns the links in {@code /proc} that have this target. */
    public static List<Path> to(Path target) throws IOException {
        try (Stream<Path> links = Files.list(FOLDER)) {
            return links.filter(link -> hasTarget(link, target)).toList();
        }
    }

    /** Linux hides them from children if Java has file capabilities, for example. */
    public static boolean areVisibleToChildren() throws IOException {
        return (int) Files.getAttribute(FOLDER, "unix:uid") == ProcessUser.effectiveId();
    }

    private static boolean hasTarget(Path link, Path target) {
        try {
            return Files.readSymbolicLink(link).equals(target);
        } catch (IOException closed) {
            return false;
        }
    }
}
