package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.gateway.http.GatewaySettings;
import dev.coordinator.gateway.http.GatewaySettings.ConsoleMode;
import dev.coordinator.server.api.call.DefaultLease;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ConfigurationLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings of the web console that follow from the configuration: available operations and accepted host names. */
final class ConsoleSettingsTest {

    private static final String MIN = """
            node: {id: a, data_dir: data}
            cluster:
              id: c1
              nodes: [{id: a, raft: "127.0.0.1:7401", api: "n1.example:7400"}]
            insecure: true
            """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "http.listen=127.0.0.1:7402, auto, ON",
        "http.listen=localhost:7402, auto, ON",
        "http.listen=0.0.0.0:7402, auto, READ_ONLY",
        "http.listen=n1.example:7402, auto, READ_ONLY",
        "http.unix.path=http.sock, auto, ON",
        "http.listen=0.0.0.0:7402, on, ON",
        "http.listen=127.0.0.1:7402, read_only, READ_ONLY",
        "http.listen=127.0.0.1:7402, off, OFF",
    })
    void withoutAccessControlOperationsAreAvailableOnlyOnLoopback(String place, String written, ConsoleMode offered)
            throws Exception {
        assertThat(read(place, "http.console=" + written).console()).isEqualTo(offered);
    }

    @Test
    void operationsAreAvailableWithAccessControl() throws Exception {
        assertThat(read("http.listen=0.0.0.0:7402", "api.access=access.yaml").console())
                .isEqualTo(ConsoleMode.ON);
    }

    @Test
    void configuredHostNamesAreAccepted() throws Exception {
        assertThat(read("http.listen=Here.example:7402", "http.hosts=Console.example, other")
                        .hosts())
                .containsExactlyInAnyOrder("n1.example", "here.example", "console.example", "other");
        assertThat(read("http.listen=127.0.0.1:7402").hosts()).containsExactlyInAnyOrder("n1.example", "127.0.0.1");
    }

    @Test
    void hostNameMustNotHaveAPort() {
        assertThatThrownBy(() -> read("http.listen=127.0.0.1:7402", "http.hosts=console.example:443"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("http.hosts: must be host names without ports, separated by commas, or none");
    }

    private GatewaySettings read(String... sets) throws Exception {
        Path file = Files.writeString(folder.resolve("coordinator.yaml"), MIN);
        return ConfigurationMapper.apiServerConfig(
                        ConfigurationLoader.load(file, Map.of(), List.of(sets)), Optional.empty(), DefaultLease.NONE)
                .http()
                .orElseThrow();
    }
}
