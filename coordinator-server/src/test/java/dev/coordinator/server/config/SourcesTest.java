package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Precedence of configuration sources, and the syntax of environment variables and flags. */
final class SourcesTest {

    private static final String FILE = "raft:\n  election_timeout: 2s\n";
    private static final Map<String, String> VARIABLE = Map.of("COORDINATOR_RAFT_ELECTION_TIMEOUT", "3s");

    @TempDir
    Path folder;

    @Test
    void fileOverridesTheDefault() throws Exception {
        assertThat(with(FILE).load().raft().electionTimeout()).contains(Duration.ofSeconds(2));
    }

    @Test
    void environmentOverridesTheFile() throws Exception {
        assertThat(with(FILE).load(VARIABLE).raft().electionTimeout()).contains(Duration.ofSeconds(3));
    }

    @Test
    void flagOverridesTheEnvironment() throws Exception {
        assertThat(with(FILE).load(VARIABLE, "raft.election_timeout=4s").raft().electionTimeout())
                .contains(Duration.ofSeconds(4));
    }

    @Test
    void overriddenValueIsNotValidated() throws Exception {
        assertThat(with("raft:\n  election_timeout: never\n")
                        .load(VARIABLE)
                        .raft()
                        .electionTimeout())
                .contains(Duration.ofSeconds(3));
    }

    @Test
    void nodesMayComeFromAVariable() throws Exception {
        NodeConfiguration read =
                with("").load(Map.of("COORDINATOR_CLUSTER_NODES", "[{id: a, raft: 'localhost:1', api: '[::1]:2'}]"));

        assertThat(read.cluster().nodes())
                .containsExactly(new ClusterNode("a", new HostPort("localhost", 1), new HostPort("::1", 2)));
    }

    @Test
    void errorInAVariableHasItsColumn() throws IOException {
        assertThat(with("").errors(Map.of("COORDINATOR_CLUSTER_NODES", "[{id: a, raft: x, api: 'a:2'}]")))
                .containsExactly("COORDINATOR_CLUSTER_NODES:1:16: cluster.nodes[0].raft: must be host:port (IPv6 as"
                        + " \"[::1]:7400\", in quotes), not \"x\"");
    }

    @Test
    void unknownVariableIsRejectedWithASuggestion() throws IOException {
        assertThat(with("").errors(Map.of("COORDINATOR_LOG_LEVL", "info")))
                .containsExactly("COORDINATOR_LOG_LEVL: unknown key; did you mean COORDINATOR_LOG_LEVEL?");
    }

    @ParameterizedTest
    @CsvSource({
        "COORDINATOR_JAVA_OPTS, -Xmx2g",
        "COORDINATOR_COMPILER, quick",
        "HOME, /root",
        // Set by Kubernetes for services named coordinator and coordinator-http.
        "COORDINATOR_PORT, tcp://10.0.0.1:7400",
        "COORDINATOR_PORT, tcp://[fd00::1]:7400",
        "COORDINATOR_CHECKPOINT_SCOPE, backup",
        "COORDINATOR_SERVICE_HOST, 10.0.0.1",
        "COORDINATOR_SERVICE_PORT, 7400",
        "COORDINATOR_SERVICE_PORT_GRPC, 7400",
        "COORDINATOR_PORT_7400_TCP, tcp://10.0.0.1:7400",
        "COORDINATOR_PORT_7400_TCP_PROTO, tcp",
        "COORDINATOR_PORT_7400_TCP_PORT, 7400",
        "COORDINATOR_PORT_7400_TCP_ADDR, 10.0.0.1",
        "COORDINATOR_HTTP_PORT, tcp://10.0.0.2:7402",
    })
    void variablesOfOtherProgramsAreIgnored(String name, String value) throws Exception {
        assertThat(with("").load(Map.of(name, value))).isNotNull();
    }

    @Test
    void variablesOfTheExampleClientsAndOfCoordctlRunAreIgnored() throws Exception {
        Set<String> variables = new TreeSet<>();
        for (Path file : List.of(
                Path.of("../clients/examples/member.sh"),
                Path.of("../clients/python/coordinator/_member.py"),
                Path.of("../clients/python/coordinator/_site.py"),
                Path.of("../coordinator-host/src/main/java/dev/coordinator/host/guard/ProcessSpec.java"))) {
            Pattern.compile("COORDINATOR_[A-Z_]+")
                    .matcher(Files.readString(file))
                    .results()
                    .forEach(found -> variables.add(found.group()));
        }

        assertThat(variables).contains("COORDINATOR_URLS", "COORDINATOR_EPOCH");
        assertThat(with("").load(variables.stream().collect(Collectors.toMap(name -> name, name -> "x"))))
                .isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "COORDINATOR_HTTP_PORT, 8080, COORDINATOR_HTTP_LISTEN",
        "COORDINATOR_API_ADDRESS, 0.0.0.0, COORDINATOR_API_LISTEN",
        "COORDINATOR_DATA_DIR, /data, COORDINATOR_NODE_DATA_DIR",
        "COORDINATOR_LOGLEVEL, info, COORDINATOR_LOG_LEVEL",
    })
    void misspelledVariableOfTheNodeIsRejectedWithASuggestion(String name, String value, String nearest)
            throws IOException {
        assertThat(with("").errors(Map.of(name, value)))
                .containsExactly(name + ": unknown key; did you mean " + nearest + "?");
    }

    @Test
    void portWithoutASectionIsRejected() throws IOException {
        assertThat(with("").errors(Map.of("COORDINATOR_PORT", "7400")))
                .containsExactly("COORDINATOR_PORT: unknown key");
    }

    /** As {@code docker --env-file} and files with Windows line endings leave them. */
    @ParameterizedTest
    @ValueSource(strings = {"\"/data\"", "'/data'", "/data\r", "\"/data\"\r", " /data "})
    void quotesAndLineEndingsAroundAVariableAreRemoved(String written) throws Exception {
        assertThat(with("").load(Map.of("COORDINATOR_NODE_DATA_DIR", written))
                        .node()
                        .dataDir())
                .isEqualTo(Path.of("/data"));
        assertThat(with("").load("node.data_dir=" + written).node().dataDir()).isEqualTo(Path.of("/data"));
    }

    @Test
    void noVariableOfAKeyIsIgnored() {
        assertThat(ConfigKeys.ALL)
                .allSatisfy(configKey -> assertThat(EnvironmentSource.isForeign(configKey.variable(), "x"))
                        .isFalse());
    }

    @Test
    void noTwoKeysShareAVariable() {
        assertThat(ConfigKeys.ALL).extracting(ConfigKey::variable).doesNotHaveDuplicates();
    }

    @Test
    void unknownFlagIsRejectedWithASuggestion() throws IOException {
        assertThat(with("").errors("log.levle=info"))
                .containsExactly("--set: log.levle: unknown key; did you mean log.level?");
    }

    @Test
    void flagWithoutAValueIsRejected() throws IOException {
        assertThat(with("").errors("insecure")).containsExactly("--set: must be key=value, not \"insecure\"");
    }

    @Test
    void duplicateFlagIsRejected() throws IOException {
        assertThat(with("").errors("log.level=info", "log.level=warn"))
                .containsExactly("--set: log.level: is set twice; remove one");
    }

    @Test
    void valueOfAFlagMayHaveAnEqualsSign() throws Exception {
        assertThat(with("").load("node.data_dir=/a=b").node().dataDir()).isEqualTo(Path.of("/a=b"));
    }

    private ConfigurationFile with(String more) throws IOException {
        return ConfigurationFile.leastAnd(folder, more);
    }
}
