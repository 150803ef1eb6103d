package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.common.text.YamlParser;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.config.NodeConfiguration.NodeSettings;
import dev.coordinator.server.config.NodeConfiguration.QueueSettings;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Built-in configurations that need no file. */
final class DevConfigurationTest {

    @Test
    void onRequestAllPortsButRaftListenOnAllInterfaces() {
        NodeConfiguration dev = ConfigurationLoader.development(Path.of("data"), 1, 2, 3, 4, "c1", true);

        assertThat(dev.api().listen()).isEqualTo(new HostPort("0.0.0.0", 1));
        assertThat(dev.http().listen()).contains(new HostPort("0.0.0.0", 2));
        assertThat(dev.raft().listen()).isEqualTo(new HostPort("127.0.0.1", 3));
        assertThat(dev.dns().listen()).contains(new HostPort("0.0.0.0", 4));
    }

    @Test
    void devIsASingleNodeOnLoopbackWithTheDefaults() {
        NodeConfiguration dev = ConfigurationLoader.development(
                Path.of("data"),
                ConfigurationLoader.DEFAULT_API_PORT,
                ConfigurationLoader.DEFAULT_HTTP_PORT,
                ConfigurationLoader.DEFAULT_RAFT_PORT,
                0,
                "c1",
                false);

        assertThat(dev.cluster().nodes())
                .containsExactly(
                        new ClusterNode("dev", new HostPort("127.0.0.1", 7401), new HostPort("127.0.0.1", 7400)));
        assertThat(dev.node()).isEqualTo(new NodeSettings("dev", Path.of("data"), Optional.empty(), false));
        assertThat(dev.http().listen()).contains(new HostPort("127.0.0.1", 7402));
        assertThat(dev.insecure()).isFalse();
        assertThat(dev.raft().electionTimeout()).isEmpty();
        assertThat(dev.queue()).isEqualTo(new QueueSettings(200_000, 64L << 20));
    }

    @Test
    void devRejectsAnInvalidPort() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConfigurationLoader.development(Path.of("data"), 0, 2, 1, 0, "c1", false))
                .withMessage("a port must be from 1 to 65535, not 0");
    }

    @Test
    void devRejectsAPortThatIsUsedTwice() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConfigurationLoader.development(Path.of("data"), 1, 2, 1, 0, "c1", false))
                .withMessage("raft.listen: must differ from api.listen, which is also 127.0.0.1:1");
    }

    @Test
    void newClusterIdIsValidAndRandom() {
        Random random = new Random(7);
        String first = ConfigurationLoader.newClusterId(random);

        assertThat(first).matches("[0-9a-f]{32}").isNotEqualTo(ConfigurationLoader.newClusterId(random));
        assertThat(ConfigKeys.CLUSTER_ID
                        .valueFormat()
                        .parse("cluster.id", new YamlParser.YamlNode.Scalar(first, "test"), new ConfigErrors("test")))
                .hasValue(first);
    }
}
