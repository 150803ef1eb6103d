package dev.coordinator.server.config;

import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.common.text.YamlParser;
import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import java.nio.file.Path;
import java.util.Optional;

/** Reader of a node's YAML files. */
public final class YamlFile {

    private YamlFile() {}

    /**
     * Reads a file with one document of at most 1 MiB.
     *
     * @return empty if the file cannot be read, which is reported
     */
    public static Optional<YamlNode> read(Path file, FileReader files, ConfigErrors configErrors) {
        try {
            return YamlParser.parse(file.toString(), files.read(file), configErrors);
        } catch (BoundedTextFile.UnreadableException e) {
            configErrors.addAt(file.toString(), e.why());
            return Optional.empty();
        }
    }
}
