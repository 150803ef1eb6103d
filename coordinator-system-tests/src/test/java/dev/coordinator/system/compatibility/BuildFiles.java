package dev.coordinator.system.compatibility;

import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** POMs and jars of this checkout. */
final class BuildFiles {

    static final Path ROOT = ServerProcess.THIS_RELEASE;
    static final String VERSION = property("version");

    private static final List<String> PUBLISHED =
            List.of("time", "proto", "client", "client-shaded", "spring-boot-starter", "test");

    private BuildFiles() {}

    /** Returns the text of the first element with this name in the root POM. */
    static String property(String name) {
        try {
            Matcher element = Pattern.compile("<" + Pattern.quote(name) + ">([^<]+)<")
                    .matcher(Files.readString(ROOT.resolve("pom.xml")));
            if (!element.find()) {
                throw new IllegalArgumentException("the root POM has no " + name);
            }
            return element.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the libraries into a Maven repository, as {@code mvn install} would. */
    static void installInto(Path repository) throws IOException {
        copy(ROOT.resolve("pom.xml"), repository, "coordinator-parent", "pom");
        for (String name : PUBLISHED) {
            String artifact = "coordinator-" + name;
            Path module = ROOT.resolve(artifact);
            Path reduced = module.resolve("dependency-reduced-pom.xml");
            copy(Files.exists(reduced) ? reduced : module.resolve("pom.xml"), repository, artifact, "pom");
            copy(module.resolve("target/" + artifact + "-" + VERSION + ".jar"), repository, artifact, "jar");
        }
    }

    private static void copy(Path file, Path repository, String artifact, String extension) throws IOException {
        Path folder = Files.createDirectories(repository.resolve("dev/coordinator/" + artifact + "/" + VERSION));
        Files.copy(file, folder.resolve(artifact + "-" + VERSION + "." + extension));
    }
}
