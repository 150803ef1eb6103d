package dev.coordinator.system.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * POMs and jars of a built checkout, as a release publishes them.
 *
 * @param modules their names without {@code coordinator-}
 */
record Publication(Path checkout, String version, List<String> modules) {

    static final Publication PRESENT = new Publication(
            BuildFiles.ROOT,
            BuildFiles.VERSION,
            List.of("time", "text", "proto", "jobs", "client", "client-shaded", "spring-boot-starter", "test"));

    /** Copies the libraries into a Maven repository, as {@code mvn install} would. */
    void installInto(Path repository) throws IOException {
        copy(checkout.resolve("pom.xml"), repository, "coordinator-parent", "pom");
        for (String name : modules) {
            String artifact = "coordinator-" + name;
            Path module = checkout.resolve(artifact);
            Path reduced = module.resolve("dependency-reduced-pom.xml");
            copy(Files.exists(reduced) ? reduced : module.resolve("pom.xml"), repository, artifact, "pom");
            copy(module.resolve("target/" + artifact + "-" + version + ".jar"), repository, artifact, "jar");
        }
    }

    private void copy(Path file, Path repository, String artifact, String extension) throws IOException {
        Path folder = Files.createDirectories(repository.resolve("dev/coordinator/" + artifact + "/" + version));
        Files.copy(file, folder.resolve(artifact + "-" + version + "." + extension));
    }
}
