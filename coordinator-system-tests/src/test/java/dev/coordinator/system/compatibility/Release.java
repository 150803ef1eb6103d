package dev.coordinator.system.compatibility;

import com.google.common.collect.Iterables;
import dev.coordinator.testing.PastRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Release whose classes are kept in {@code src/test/api}. */
public record Release(String version) {

    /** The oldest first. */
    public static List<Release> all() {
        return PastRelease.all().stream()
                .map(release -> new Release(release.version()))
                .toList();
    }

    static Release latest() {
        return Iterables.getLast(all());
    }

    boolean has(Library library) {
        return Files.exists(jar(library));
    }

    /**
     * Returns a class path in which this release's classes replace the present ones. The generated messages stay: the
     * present ones have all fields of a release, and its client sets only those that it knows.
     */
    public List<Path> replaceIn(List<Path> classPath) {
        List<Library> replaced = Stream.of(Library.values())
                .filter(library -> classPath.stream().anyMatch(library::isIn))
                .toList();
        return Stream.concat(
                        replaced.stream().map(this::jar),
                        classPath.stream().filter(entry -> replaced.stream().noneMatch(each -> each.isIn(entry))))
                .toList();
    }

    Path jar(Library library) {
        return Path.of("src/test/api", version, library.artifact + ".jar").toAbsolutePath();
    }

    @Override
    public String toString() {
        return version;
    }
}
