package dev.coordinator.host.service;

import java.io.File;
import java.io.IOException;
import java.util.List;

/**
 * Path of the host, or volume, that a container mounts.
 *
 * @param source the path, or the name that the volume has in Docker; empty for an anonymous volume
 * @param target the path in the container
 */
public record ContainerMount(String source, String target, boolean isWritable) {

    public ContainerMount {
        source = normalized(source);
        target = normalized(target);
    }

    /** The mounts of a container, as its engine describes that. */
    public static List<ContainerMount> allOf(EngineData container) {
        return container.items("Mounts").stream()
                .filter(mount -> List.of("bind", "volume").contains(mount.text("Type")))
                .map(mount -> new ContainerMount(
                        mount.text("Type").equals("bind")
                                ? mount.text("Source")
                                : mount.text("Name").replaceFirst("^\\p{XDigit}{64}$", ""),
                        mount.text("Destination"),
                        mount.isTrue("RW")))
                .toList();
    }

    private static String normalized(String path) {
        return path.startsWith("/") ? com.google.common.io.Files.simplifyPath(path) : path;
    }

    public boolean isBind() {
        return source.startsWith("/");
    }

    public boolean reachesDocker() {
        return source.matches("(/var)?/run(/docker\\.sock|/podman(/podman\\.sock)?)?");
    }

    /** Without the target. */
    public String describe() {
        String volume = source.isEmpty() ? "an anonymous volume" : "the volume " + source;
        return (isBind() ? source : volume) + (isWritable ? "" : " (read-only)");
    }

    public ContainerMount withoutLinks() {
        return isBind() ? new ContainerMount(withoutLinks(source), target, isWritable) : this;
    }

    /** Resolves the symbolic links in the part of an absolute path that exists. */
    public static String withoutLinks(String path) {
        try {
            return new File(path).getCanonicalPath();
        } catch (IOException unreadable) {
            return path;
        }
    }
}
