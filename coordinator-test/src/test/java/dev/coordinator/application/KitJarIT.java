package dev.coordinator.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jar of the test kit needs only the client's jar. */
final class KitJarIT {

    private static final List<Path> JARS = List.of(
            find(Path.of("target"), "coordinator-test"),
            find(Path.of("..", "coordinator-client-shaded", "target"), "coordinator-client-shaded"),
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                    .map(Path::of)
                    .filter(file -> file.getFileName().toString().startsWith("jspecify"))
                    .findFirst()
                    .orElseThrow());

    @TempDir
    Path folder;

    @Test
    void itRunsWithoutOtherLibraries() throws Exception {
        Path output = folder.resolve("output");
        Path errors = folder.resolve("errors");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        Stream.concat(JARS.stream(), Stream.of(Path.of("target", "test-classes")))
                                .map(Path::toString)
                                .collect(Collectors.joining(File.pathSeparator)),
                        Takeover.class.getName())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        if (!process.waitFor(120, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }

        assertThat(process.exitValue()).as(Files.readString(errors)).isZero();
        assertThat(output).hasContent("OptionalLong[1] OptionalLong.empty\nOptionalLong.empty OptionalLong[2]");
        assertThat(errors).as("warnings, also of the JVM").content().doesNotContain("WARNING");
    }

    @Test
    void itContainsNothingOutsideItsOwnPackages() throws IOException {
        try (JarFile jar = new JarFile(JARS.get(0).toFile())) {
            assertThat(jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
                    .contains("dev/coordinator/test/TestCluster.class", "META-INF/LICENSE")
                    .allMatch(name -> name.startsWith("dev/coordinator/test/")
                            || name.matches("META-INF/(MANIFEST.MF|LICENSE|NOTICE|licences/.+)"));
        }
    }

    /** Fails if two jars have the same package. */
    @Test
    void itIsAModuleBesideTheClient() {
        Configuration modules = Configuration.empty()
                .resolve(
                        ModuleFinder.of(JARS.toArray(Path[]::new)),
                        ModuleFinder.ofSystem(),
                        Set.of("dev.coordinator.test"));

        assertThat(modules.findModule("dev.coordinator.client")).isPresent();
    }

    private static Path find(Path folder, String artifact) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file ->
                            file.getFileName().toString().matches(artifact + "-\\d.*(?<!-sources|-javadoc)\\.jar"))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
