package dev.coordinator.system.compatibility;

import java.nio.file.Path;

/** Library on which applications depend. */
enum Library {
    CLIENT("coordinator-client"),
    SHADED_CLIENT("coordinator-client-shaded"),
    STARTER("coordinator-spring-boot-starter"),
    TEST_KIT("coordinator-test");

    final String artifact;

    Library(String artifact) {
        this.artifact = artifact;
    }

    /** Whether this entry of a class path is the library's jar. */
    boolean isIn(Path entry) {
        return entry.getFileName().toString().matches(artifact + "-[0-9].*\\.jar");
    }
}
