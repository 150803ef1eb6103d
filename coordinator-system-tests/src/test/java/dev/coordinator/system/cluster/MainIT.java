package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.ServerCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Output and exit status of server commands that start no node. */
@Tag("operations")
final class MainIT {

    private static final int COLUMNS = 80;

    @TempDir
    Path folder;

    private final List<Integer> ports = FreePorts.draw(3);

    static Stream<CommandLine> commands() {
        return withSubcommands(new CommandLine(new ServerCommand()));
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(MainIT::withSubcommands));
    }

    /** Lists of commands show only the first line of each description. */
    @ParameterizedTest
    @MethodSource("commands")
    void helpOfEveryCommandIsComplete(CommandLine command) {
        StringWriter help = new StringWriter();
        command.usage(new PrintWriter(help, true), CommandLine.Help.Ansi.OFF);

        assertThat(command.getCommandSpec().usageMessage().description()[0]).endsWith(".");
        assertThat(help.toString().lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(COLUMNS));
    }

    @Test
    void validConfigurationIsAcceptedWithoutCreatingFiles() throws IOException {
        CommandRun ended =
                CommandRun.of("check", "--config", configuration("log: {audit_file: " + folder + "/audit.log}"));

        assertThat(ended.status()).as(ended.output()).isEqualTo(ServerExitStatus.OK);
        assertThat(ended.output()).contains("The configuration of node n1 of cluster checked is valid.");
        assertThat(files()).containsExactly("node.yaml");
    }

    @Test
    void commandsThatPrintAResultLogOnlyWarnings() throws Exception {
        new TestAuthority("one").node("n1").writeTo(folder, "n1");
        String file = configuration("api: {tls: {certificate: %1$s/n1.crt, key: %1$s/n1.key}}".formatted(folder));
        Files.setPosixFilePermissions(folder.resolve("n1.key"), PosixFilePermissions.fromString("rw-------"));

        assertThat(runInNewProcess(ServerExitStatus.OK, "check", "--config", file))
                .startsWith("The configuration of node n1")
                .hasLineCount(1);
    }

    /** Such a node works for clients that use another name. */
    @Test
    void certificateForAnotherAddressIsOnlyAWarning() throws IOException {
        TestAuthority authority = new TestAuthority("one");
        authority
                .leaf("n1")
                .names(GeneralName.iPAddress, "127.0.0.11", "2001:db8::1")
                .writeTo(folder, "n1");
        String tls = "api: {tls: {certificate: %1$s/n1.crt, key: %1$s/n1.key}}".formatted(folder);

        CommandRun ended = CommandRun.of("check", "--config", configuration(tls));
        assertThat(ended.status()).as(ended.output()).isEqualTo(ServerExitStatus.OK);
        assertThat(ended.output())
                .contains("Warning: api.tls.certificate is for IP:127.0.0.11", "not for 127.0.0.1, the api address")
                .contains("is valid.");

        for (String address : List.of("127.0.0.11:7400", "[2001:db8::1]:7400")) {
            String nodes = "cluster.nodes=[{id: n1, api: \"%s\", raft: \"127.0.0.1:7401\"}]".formatted(address);
            ended = CommandRun.of(
                    "check", "--config", configuration(tls), "--set", nodes, "--set", "api.listen=127.0.0.1:7400");
            assertThat(ended.output()).contains("is valid.").doesNotContain("Warning");
        }
    }

    @Test
    void invalidReferencedFilesExitWithTheStatusOfAnInvalidConfiguration() throws Exception {
        Files.writeString(folder.resolve("access.yaml"), "grant: []\n");
        Files.writeString(folder.resolve("node.crt"), "no certificate\n");
        for (String more : List.of(
                "api: {access: " + folder + "/access.yaml}",
                "api: {tls: {certificate: " + folder + "/node.crt, key: " + folder + "/node.crt}}")) {
            String configuration = configuration(more);
            CommandRun.of("bootstrap", "--config", configuration);

            for (List<String> command : List.of(List.of("check", "--config"), List.of("--config"))) {
                List<String> whole = new ArrayList<>(command);
                whole.add(configuration);

                assertThat(runInNewProcess(ServerExitStatus.USAGE, whole.toArray(String[]::new)))
                        .contains(folder.toString())
                        .doesNotContain("\tat ", "event=stopping");
            }
        }
    }

    /** Otherwise the node would be elected, fail, restart and be elected again. */
    @Test
    void usedApiPortIsDetectedBeforeTheNodeTakesPartInElections() throws Exception {
        String configuration = configuration("");
        CommandRun.of("bootstrap", "--config", configuration);
        try (ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();

            assertThat(runInNewProcess(ServerExitStatus.CANNOT_START, "--config", configuration))
                    .contains("api.listen: can't listen on 127.0.0.1:" + ports.get(0))
                    .doesNotContain("\tat ", "event=stopping");
        }
        assertThat(folder.resolve("data").resolve("meta")).doesNotExist();
    }

    /** A retry can't succeed, so systemd must not restart it. */
    @Test
    void secondProcessWithTheSameDataFolderIsRejected() throws IOException {
        String configuration = configuration("");
        CommandRun.of("bootstrap", "--config", configuration);
        try (DataDirectory first = DataDirectory.open(folder.resolve("data"), "checked", new NodeId("n1"));
                ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(first).isNotNull();
            assertThat(taken.isBound()).isTrue();

            CommandRun ended = CommandRun.of("--config", configuration);

            assertThat(ended.status()).as(ended.output()).isEqualTo(ServerExitStatus.DATA_REFUSED);
            assertThat(ended.output()).contains("another process uses the data directory");
        }
    }

    /** Returns all that the command printed, with its log. */
    private String runInNewProcess(int expectedStatus, String... arguments) throws Exception {
        Path output = Files.createTempFile(folder, "output", ".log");
        int status = ServerProcess.run(ServerProcess.THIS_RELEASE, output, arguments);
        String printed = Files.readString(output);
        assertThat(status).as(printed).isEqualTo(expectedStatus);
        return printed;
    }

    private String configuration(String more) throws IOException {
        return Files.writeString(folder.resolve("node.yaml"), """
            node: {id: n1, data_dir: %s/data}
            cluster:
              id: checked
              nodes: [{id: n1, api: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
            http: {listen: "127.0.0.1:%d"}
            %s
            """.formatted(
                                folder, ports.get(0), ports.get(1), ports.get(2), more))
                .toString();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(entry -> String.valueOf(entry.getFileName())).toList();
        }
    }
}
