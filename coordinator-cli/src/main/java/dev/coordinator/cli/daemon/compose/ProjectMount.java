package dev.coordinator.cli.daemon.compose;

import java.io.File;
import java.io.IOException;

/**
 * Path of the host, or volume, that a container mounts.
 *
 * @param source the path, or the name that the volume has in Docker; empty for an anonymous volume
 * @param target the path in the container
 */
record ProjectMount(String source, String target, boolean isWritable) {

    ProjectMount {
        source = normalized(source);
        target = normalized(target);
    }

    private static String normalized(String path) {
        return path.startsWith("/") ? com.google.common.io.Files.simplifyPath(path) : path;
    }

    boolean isBind() {
        return source.startsWith("/");
    }

    /** Without the target. */
    String describe() {
        String volume = source.isEmpty() ? "an anonymous volume" : "the volume " + source;
        return (isBind() ? source : volume) + (isWritable ? "" : " (read-only)");
    }

    ProjectMount withoutLinks() {
        return isBind() ? new ProjectMount(withoutLinks(source), target, isWritable) : this;
    }

    /** Resolves the symbolic links in the part of an absolute path that exists. */
    static String withoutLinks(String path) {
        try {
            return new File(path).getCanonicalPath();
        } catch (IOException unreadable) {
            return path;
        }
    }
}
