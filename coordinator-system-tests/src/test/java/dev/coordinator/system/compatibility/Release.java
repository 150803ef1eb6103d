package dev.coordinator.system.compatibility;

import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.PastRelease;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The latest release, whose classes are kept in {@code src/test/api}. */
record Release(String version) {

    static Release latest() {
        return new Release(PastRelease.latest().version());
    }

    /** Without one, the test is skipped. */
    static Path builtCheckout() {
        String checkout = System.getProperty("upgrade.from", "");
        InstalledTools.require(!checkout.isEmpty(), "an earlier release (-Dupgrade.from, .ci/build-release)");
        return Path.of(checkout);
    }

    /**
     * Returns a class path in which this release's classes replace the present ones. It is only fit for
     * compiling, because the jars lack what the libraries contain or depend on.
     */
    List<Path> replaceIn(List<Path> classPath) {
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
