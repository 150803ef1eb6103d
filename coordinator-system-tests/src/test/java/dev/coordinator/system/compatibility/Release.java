package dev.coordinator.system.compatibility;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Release whose classes are kept in {@code src/test/api}. */
public enum Release {
    V0_1_0("0.1.0"),
    V0_2_0("0.2.0"),
    V1_0_0("1.0.0"),
    V1_1_0("1.1.0"),
    V1_2_0("1.2.0"),
    V1_3_0("1.3.0");

    private final String version;

    Release(String version) {
        this.version = version;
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

    private Path jar(Library library) {

        return Path.of("src/test/api", version, library.artifact + ".jar").toAbsolutePath();
    }

    @Override
    public String toString() {
        return version;
    }
}
