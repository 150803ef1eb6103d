package dev.coordinator.system.compatibility;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.InstalledTools;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Maven project of an application that depends on one of our libraries. */
record Project(Library library, Versions versions) {

    /** Lets Maven resolve the class paths, in one run. */
    static Map<Project, List<Path>> resolve(Collection<Project> projects, Publication libraries, Path folder)
            throws IOException, InterruptedException {
        for (Project project : projects) {
            Files.writeString(
                    Files.createDirectories(folder.resolve(project.name())).resolve("pom.xml"),
                    project.pom(libraries.version()));
        }
        String modules = projects.stream()
                .map(project -> "<module>" + project.name() + "</module>")
                .collect(joining());
        Files.writeString(
                folder.resolve("pom.xml"), pom("all", "<packaging>pom</packaging><modules>" + modules + "</modules>"));

        runMaven(
                folder,
                libraries,
                "-Dmdep.outputFile=class-path",
                "org.apache.maven.plugins:maven-dependency-plugin:"
                        + BuildFiles.property("maven-dependency-plugin.version") + ":build-classpath");

        Map<Project, List<Path>> classPaths = new HashMap<>();
        for (Project project : projects) {
            String text = Files.readString(folder.resolve(project.name()).resolve("class-path"));
            classPaths.put(
                    project,
                    Stream.of(text.split(File.pathSeparator)).map(Path::of).toList());
        }
        return classPaths;
    }

    /**
     * Runs Maven in a folder. It gets a local repository of its own, so that our
     * libraries aren't installed on this machine, and looks into this build's repository before it downloads anything.
     */
    static void runMaven(Path folder, Publication libraries, String... arguments)
            throws IOException, InterruptedException {
        Path maven = InstalledTools.require("mvn");
        Path repository = folder.resolve("repository");
        libraries.installInto(repository);
        Path output = folder.resolve("maven.log");
        List<String> words = new ArrayList<>(
                List.of(maven.toString(), "--batch-mode", "--quiet", "-Dmaven.repo.local=" + repository));
        words.addAll(List.of(arguments));
        ProcessBuilder command = new ProcessBuilder(words)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (given, own) -> given + " " + own);
        Process process = command.start();
        try {
            boolean hasSucceeded = process.waitFor(8, TimeUnit.MINUTES) && process.exitValue() == 0;
            assertThat(hasSucceeded)
                    .as("Maven has succeeded: %s", Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    private String name() {
        return library + "-" + versions;
    }

    private String pom(String version) {
        String own = Versions.dependency("dev.coordinator:" + library.artifact + ":" + version, "");
        String framework = library == Library.STARTER
                ? Versions.dependency("org.springframework.boot:spring-boot-starter", "")
                : "";
        return pom(
                name(),
                "<dependencyManagement><dependencies>" + versions.managed + "</dependencies></dependencyManagement>"
                        + "<dependencies>" + own + framework + versions.dependencies + "</dependencies>");
    }

    static String pom(String name, String content) {
        String downloaded = "<id>build</id><url>"
                + Path.of(System.getProperty("localRepository")).toUri() + "</url>"
                + "<releases><checksumPolicy>ignore</checksumPolicy></releases>";
        return """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>example</groupId><artifactId>%s</artifactId><version>1</version>
                  <repositories><repository>%s</repository></repositories>
                  <pluginRepositories><pluginRepository>%s</pluginRepository></pluginRepositories>
                  %s
                </project>
                """.formatted(name, downloaded, downloaded, content);
    }

    @Override
    public String toString() {
        return library.artifact + " with " + versions;
    }
}
