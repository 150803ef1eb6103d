package dev.coordinator.server.config;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.fuzz.FuzzTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Fuzz target for configuration files. After a zero byte follow settings that override the file, also separated by
 * zero bytes.
 */
public final class ConfigurationTarget implements FuzzTarget {

    private static final String NODES = """
            cluster:
              id: c1
              nodes:
                - {id: n1, api: "127.0.0.1:7400", raft: "127.0.0.1:7401"}
                - {id: n2, api: "127.0.0.1:7410", raft: "127.0.0.1:7411"}
            """;

    private final Path file = file();

    private static Path file() {
        try {
            Path file = Files.createTempFile("coordinator", ".yaml");
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        int end = 0;
        while (end < input.length && input[end] != 0) {
            end++;
        }
        Files.write(file, Arrays.copyOf(input, end));
        String[] rest = new String(input, end, input.length - end, StandardCharsets.UTF_8).split("\0", -1);
        List<String> sets = Arrays.stream(rest).filter(each -> !each.isEmpty()).toList();
        try {
            NodeConfiguration read = ConfigurationLoader.load(file, Map.of(), sets);
            require(
                    read.equals(ConfigurationLoader.load(file, Map.of(), sets)),
                    "the same file is another configuration");
            return true;
        } catch (ConfigurationException refused) {
            require(!refused.errors().isEmpty(), "a configuration is rejected without a reason");
            return false;
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                        "node:\n  id: n1\n  data_dir: data\n" + NODES,
                        "node: {id: n1, data_dir: d}\n" + NODES
                                + "log: {level: debug, format: json}\n\0api.listen=127.0.0.1:1",
                        "node: {id: n1, data_dir: d}\n" + NODES + "http: {listen: \"127.0.0.1:7402\"}\n")
                .stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
