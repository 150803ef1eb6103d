package dev.coordinator.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Texts of all files below a folder, to see what a command has changed. */
final class FolderTexts {

    private FolderTexts() {}

    static Map<Path, String> of(Path folder) throws IOException {
        Map<Path, String> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                all.put(each, Files.readString(each));
            }
        }
        return all;
    }
}
