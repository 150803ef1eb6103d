package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.FairQuota;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the configuration records, the table of keys and the example file have the same keys and defaults. */
final class ExampleConfigurationTest {

    private static final Path ROOT = root();
    private static final Path EXAMPLE = ROOT.resolve("deploy/coordinator.example.yaml");
    private static final String OWN_ID = "cluster.id=c1";

    @TempDir
    Path folder;

    @Test
    void tableHasExactlyTheKeysOfTheRecords() {
        assertThat(ConfigKeys.names())
                .containsExactlyInAnyOrderElementsOf(
                        components("", NodeConfiguration.class).toList());
    }

    @Test
    void exampleIsRejectedOnlyForItsClusterId() throws IOException {
        assertThat(ConfigurationFile.of(folder, Files.readString(EXAMPLE)).errors())
                .singleElement()
                .asString()
                .contains("cluster.id: is still the placeholder of the example");
    }

    @Test
    void exampleHasTheDefaults() throws Exception {
        NodeConfiguration example = ConfigurationLoader.load(EXAMPLE, Map.of(), List.of(OWN_ID));

        assertThat(example).isEqualTo(defaultsFor(example));
    }

    /** Of three nodes one is down, and the instances spread unevenly over the other two. */
    @Test
    void defaultLimitsLeaveRoomForTenThousandInstancesOfOnePrincipal() throws Exception {
        NodeConfiguration example = ConfigurationLoader.load(EXAMPLE, Map.of(), List.of(OWN_ID));

        for (int limit : List.of(
                example.api().limits().maxConnections(),
                example.api().limits().maxSessions(),
                example.http().maxConnections())) {
            FairQuota quota = new FairQuota(limit);
            assertThat(IntStream.range(0, 7_500).allMatch(instance -> quota.tryAcquire("application")))
                    .isTrue();
        }
    }

    @Test
    void exampleShowsEveryKeyWithItsDefault() throws Exception {
        String everything = Files.readString(EXAMPLE).replaceAll("(?m)^#(?=[ ]*[a-z_]+: \\S+$)", "");
        Path file = Files.writeString(folder.resolve("everything.yaml"), everything);
        List<String> written = ConfigFileSource.read(file, new ConfigErrors("")).orElseThrow().stream()
                .map(rawSetting -> rawSetting.configKey().name())
                .toList();
        NodeConfiguration read = ConfigurationLoader.load(file, Map.of(), List.of(OWN_ID));

        assertThat(written).containsExactlyElementsOf(ConfigKeys.names());
        assertThat(read)
                .usingRecursiveComparison()
                .ignoringFields(
                        "node.site",
                        "raft.electionTimeout",
                        "cluster.name",
                        "api.tls",
                        "raft.tls",
                        "api.unix",
                        "http.unix",
                        "api.access",
                        "log.auditFile") // Paths have no default.
                .isEqualTo(defaultsFor(read));
    }

    private static NodeConfiguration defaultsFor(NodeConfiguration read) {
        ClusterNode self = read.self();
        ResolvedSettings settings = new ResolvedSettings(List.of(), new ConfigErrors(""));
        settings.set(ConfigKeys.NODE_ID, read.node().id());
        settings.set(ConfigKeys.DATA_DIR, read.node().dataDir());
        settings.set(ConfigKeys.CLUSTER_ID, read.cluster().id());
        settings.set(
                ConfigKeys.NODES, new NodeListFormat.NodeList(read.cluster().nodes()));
        settings.set(ConfigKeys.API_LISTEN, self.api());
        settings.set(ConfigKeys.RAFT_LISTEN, self.raft());
        return settings.toConfiguration();
    }

    /** Keys of a record: its components, including those of nested records but not of lists. */
    private static Stream<String> components(String prefix, Class<?> type) {
        return Arrays.stream(type.getRecordComponents()).flatMap(component -> {
            String name = prefix + snake(component);
            boolean value = component.getType() == HostPort.class
                    || component.getType() == RequiredPools.class
                    || component.getGenericType() instanceof ParameterizedType
                    || !component.getType().isRecord();
            return value ? Stream.of(name) : components(name + ".", component.getType());
        });
    }

    private static String snake(RecordComponent component) {
        return component.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
    }

    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("deploy")) ? here : here.resolve("..").normalize();
    }
}
