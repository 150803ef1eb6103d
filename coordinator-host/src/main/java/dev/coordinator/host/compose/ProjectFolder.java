package dev.coordinator.host.compose;

import com.google.common.base.Splitter;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.host.service.ContainerMount;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the folder of a project says about it, beyond the output of Compose.
 *
 * @param files the Compose files with a default name, without overrides
 * @param settings the variables of its file {@code .env} that begin with {@code COMPOSE_}
 */
record ProjectFolder(Path path, Path realPath, List<String> files, Map<String, String> settings) {

    static final List<String> DEFAULT_FILES =
            List.of("compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml");

    /** Compose 2 reads the first one that exists. */
    private static final List<String> OVERRIDE_FILES = List.of(
            "compose.override.yml",
            "compose.override.yaml",
            "docker-compose.override.yml",
            "docker-compose.override.yaml");

    private static final Pattern SETTING =
            Pattern.compile("(?m)^\\h*(?:export\\h+)?(COMPOSE_\\w+)\\h*[=:]\\h*(['\"]?)(.*?)\\2(?:\\h+#.*)?\\h*$");

    /** @throws UnsafeServiceException if it has no project. Compose would take that of a folder above */
    static ProjectFolder read(Path path) throws IOException {
        List<String> files = DEFAULT_FILES.stream()
                .filter(name -> Files.exists(path.resolve(name)))
                .toList();
        Path variables = path.resolve(".env");
        Map<String, String> settings = new HashMap<>();
        if (Files.isRegularFile(variables)) {
            SETTING.matcher(TextFiles.read(variables))
                    .results()
                    .forEach(line -> settings.put(line.group(1), line.group(3)));
        } else if (files.isEmpty()) {
            throw new UnsafeServiceException(
                    path + " is no folder with a compose.yaml or docker-compose.yml", "Give the folder of the project");
        }
        settings.values().removeIf(String::isEmpty);
        return new ProjectFolder(path, path.toRealPath(), files, settings);
    }

    /** The name that Compose 1 uses; empty if it refers to other variables. */
    Optional<String> projectName() {
        String name = settings.getOrDefault("COMPOSE_PROJECT_NAME", String.valueOf(realPath.getFileName()));
        return name.contains("${")
                ? Optional.empty()
                : Optional.of(name.toLowerCase(Locale.ROOT).replaceAll("[^\\w-]", ""));
    }

    List<String> profiles() {
        return Splitter.on(',').splitToList(settings.getOrDefault("COMPOSE_PROFILES", ""));
    }

    /** The file that Compose reads before an override; empty if {@code .env} chooses the files, or there are several. */
    Optional<String> mainFile() {
        return files.size() == 1 && !settings.containsKey("COMPOSE_FILE")
                ? Optional.of(files.getFirst())
                : Optional.empty();
    }

    /** Whether it is certain which files Compose reads. */
    boolean hasKnownFiles() {
        return mainFile().isPresent()
                || settings.getOrDefault("COMPOSE_FILE", "").matches("[^$`\"\\\\]+");
    }

    /** Returns the value of {@code COMPOSE_FILE} with which Compose reads the same files as now, and then this one. */
    Optional<String> filesWith(Path last) {
        if (!hasKnownFiles()) {
            return Optional.empty();
        }
        List<String> read = new ArrayList<>();
        read.add(mainFile().orElseGet(() -> settings.getOrDefault("COMPOSE_FILE", "")));
        OVERRIDE_FILES.stream()
                .filter(name -> mainFile().isPresent() && Files.exists(path.resolve(name)))
                .findFirst()
                .ifPresent(read::add);
        read.add(last.toString());
        return Optional.of(String.join(settings.getOrDefault("COMPOSE_PATH_SEPARATOR", ":"), read));
    }

    /** The name of the file that Compose reads after this one. */
    static String overrideOf(String mainFile) {
        return mainFile.replace(".", ".override.");
    }

    /** Whether Compose may read a file of this name without options. The folder may have had another path. */
    boolean mayRead(String file) {
        String chosen = settings.getOrDefault("COMPOSE_FILE", "");
        Stream<String> read = chosen.isEmpty()
                ? DEFAULT_FILES.stream().flatMap(name -> Stream.of(name, overrideOf(name)))
                : Splitter.on(settings.getOrDefault("COMPOSE_PATH_SEPARATOR", ":"))
                        .splitToStream(chosen);
        String name = new File(file).getName();
        return chosen.contains("$")
                || read.map(each -> each.startsWith("/") ? each : path + "/" + each)
                        .flatMap(each -> Stream.of(each, ContainerMount.withoutLinks(each)))
                        .anyMatch(each -> new File(each).getName().equals(name));
    }

    boolean isAt(String other) {
        return other.startsWith("/") && ContainerMount.withoutLinks(other).equals(realPath.toString());
    }
}
