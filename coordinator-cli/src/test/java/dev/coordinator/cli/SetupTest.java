package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files that {@code coordctl setup} writes, and the steps that it prints. */
class SetupTest {

    private static final String CLUSTER = "--node 10.0.0.1,10.0.0.2,10.0.0.3 --app orders";

    /** Commands quote the folder if its name has a space. */
    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles().replace("'(?=/[^'\\n]*/prod)|(?<=\\.node|\\.connection|/prod)'", "");

    @TempDir
    Path folder;

    private final CliRunner cli = new CliRunner();

    private Result setup(String options) {
        return cli.run(Stream.concat(Stream.of("setup", file("").toString()), Stream.of(CliRunner.words(options)))
                .toArray(String[]::new));
    }

    private Path file(String name) {
        return folder.resolve("prod").resolve(name);
    }

    private NodeFile node(String name) throws IOException {
        return NodeFile.parse(Files.readString(file(name + ".node")));
    }

    private String token(String caller) {
        return ConnectionFile.read(file(caller + ".connection")).token().get();
    }

    private Map<Path, String> allFiles() throws IOException {
        Map<Path, String> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                all.put(each, Files.readString(each));
            }
        }
        return all;
    }

    @Test
    void onATerminalTheStepsAreWrappedButTheirCommandsAreNot() {
        Result result =
                new CliRunner().withTerminal(50, false).run("setup", file("").toString(), "--node", "n1.example");

        assertThat(result.out().lines())
                .contains("     ssh -t n1.example sudo coordinator-server install n1.node")
                .allMatch(line -> line.startsWith("     ") || line.length() <= 50);
    }

    @Test
    void eachMachineGetsOneFileThatOnlyItsOwnerCanRead() throws IOException {
        golden.check(0, setup(CLUSTER));

        String caKey = Files.readString(file("pki/ca.key")).lines().toList().get(1);
        for (String name :
                new String[] {"n1.node", "n2.node", "n3.node", "admin.connection", "orders.connection", "setup.json"}) {
            assertThat(Files.getPosixFilePermissions(file(name)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(file(name)).content().doesNotContain(caKey);
        }
        assertThat(Files.getPosixFilePermissions(file(""))).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(node("n2").cluster()).isEqualTo("n1=10.0.0.1:7400,n2=10.0.0.2:7400,n3=10.0.0.3:7400");
        assertThat(node("n2").clusterId()).isEqualTo(node("n1").clusterId());
        assertThat(node("n2").hasOtherNodes()).isFalse();
        assertThat(node("n2").key()).isNotEqualTo(node("n1").key());
        assertThat(node("n2").access()).contains("\"orders/*\"").doesNotContain(token("orders"));
        assertThat(ConnectionFile.read(file("orders.connection")).endpoints()).hasSize(3);
    }

    @Test
    void theSameCommandAgainChangesNothing() throws IOException {
        setup(CLUSTER);
        Map<Path, String> before = allFiles();

        golden.check(0, setup(CLUSTER));
        Files.delete(file("orders.connection"));
        assertThat(setup("").status()).isZero();

        assertThat(allFiles()).isEqualTo(before);
    }

    @Test
    void anApplicationIsAddedWithoutTheKeyOfTheCa() throws IOException {
        setup(CLUSTER);
        NodeFile before = node("n1");
        String orders = token("orders");
        Files.delete(file("pki/ca.key"));

        golden.check(0, setup("--app billing=billing,reports-*"));

        assertThat(node("n1").access()).contains("\"billing\", \"reports-*\"");
        assertThat(node("n1").revision()).isGreaterThan(before.revision());
        assertThat(node("n1").key()).isEqualTo(before.key());
        assertThat(token("orders")).isEqualTo(orders);
    }

    @Test
    void aLaterNodeJoinsAndAnOldOneIsRemoved() throws IOException {
        setup(CLUSTER);

        golden.check(0, setup("--node 10.0.0.4"));
        golden.check(0, setup("--remove n2"));

        assertThat(node("n1").hasOtherNodes()).isTrue();
        assertThat(node("n4").joins()).isTrue();
        assertThat(node("n4").cluster()).isEqualTo("n4=10.0.0.4:7400");
        assertThat(node("n1").cluster()).contains("n2=").doesNotContain("n4=");
        assertThat(file("n2.node")).doesNotExist();
        assertThat(file("orders.connection")).content().contains("10.0.0.4").doesNotContain("10.0.0.2");
    }

    @Test
    void nodesKnowANewTokenBeforeItIsUsedAndGrowBeforeTheyShrink() {
        setup(CLUSTER);

        assertThat(setup("--remove n3,admin --operator admin --node 10.0.0.4").out())
                .containsSubsequence("install n1.node", "cluster add n4", "cluster remove n3");
    }

    @Test
    void renewalConcernsOnlyTheNodes() throws IOException {
        setup(CLUSTER);
        NodeFile before = node("n1");
        String connection = Files.readString(file("orders.connection"));

        golden.check(0, setup("--renew --days 730"));

        assertThat(node("n1").certificate()).isNotEqualTo(before.certificate());
        assertThat(node("n1").caCertificate()).isEqualTo(before.caCertificate());
        assertThat(file("orders.connection")).hasContent(connection);
    }

    @Test
    void aLeakedTokenIsReplacedAndItsPoolsStay() throws IOException {
        setup(CLUSTER + "=shop-*");
        String leaked = token("orders");

        assertThat(setup("--remove orders --app orders").out()).contains("install n1.node", "orders.connection");

        assertThat(token("orders")).isNotEqualTo(leaked);
        assertThat(node("n1").access()).contains("shop-*").doesNotContain("orders/*");
    }

    @Test
    void addressesAreTakenAsPeopleTypeThem() throws IOException {
        assertThat(setup("--node a=[fd00::1]:8400 --node b=db.example.,fd00::3 --app x,y")
                        .status())
                .isZero();

        assertThat(node("a").cluster()).isEqualTo("a=[fd00::1]:8400,b=db.example:7400,n1=[fd00::3]:7400");
        assertThat(file("y.connection")).content().contains("https://[fd00::1]:8402,");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --node n1=10.0.0.9            | n1 is at 10.0.0.1:7400
            --node n9=10.0.0.1:7401       | node n1 is at 10.0.0.1:7400 already
            --node 0.0.0.0                | address of one machine
            --node 10.0.0.400             | 10.0.0.400
            --node ca=10.0.0.9            | not a valid certificate name
            --node a,b,c,d,e,f,g          | at most 9 nodes, not 10
            --app ../x                    | not a valid name
            --app x=a"b                   | names of pools
            --app admin                   | a caller of another kind
            --app n1                      | both a node and a caller
            --remove n1 --node n1=10.0.0.1 | both remove and add n1
            --remove admin                | No operator would remain
            --remove nobody               | no node or caller 'nobody'
            --renew --days 0              | --days
            """)
    void aMistakeIsNamedAndChangesNothing(String options, String message) throws IOException {
        setup(CLUSTER);
        Map<Path, String> before = allFiles();

        Result result = setup(options);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(message);
        assertThat(allFiles()).isEqualTo(before);
    }

    @Test
    void aLostOrDamagedFileNeverLeadsToANewCluster() throws IOException {
        setup(CLUSTER);
        Files.delete(file("pki/ca.key"));
        assertThat(setup("--renew").err()).contains("ca.key is missing");
        Files.writeString(file("setup.json"), "{\"format\": 1}");
        assertThat(setup(CLUSTER).err()).contains("setup.json lacks a field");
        Files.delete(file("setup.json"));
        Map<Path, String> before = allFiles();

        assertThat(setup(CLUSTER).err()).contains("setup.json is missing");

        assertThat(allFiles()).isEqualTo(before);
    }

    @Test
    void theTokenOfTheVariableIsNotSentToOtherNodes() {
        setup(CLUSTER);
        try (FakeNode other = new FakeNode()) {
            other.answers(PoolServiceGrpc.getListPoolsMethod(), request -> ListPoolsResponse.getDefaultInstance());
            Result result = cli.at(other)
                    .with(ConnectionFile.VARIABLE, file("admin.connection").toString())
                    .run("pools");

            assertThat(result.status()).as(result.err()).isZero();
            assertThat(other.shown()).noneMatch(header -> header.contains(token("admin")));
        }
    }

    @Test
    void aNodeFileIsNoConnectionFile() {
        setup(CLUSTER);

        Result result = cli.run("status", "--connection", file("n1.node").toString());

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains("n1.node is not a complete connection file");
    }
}
