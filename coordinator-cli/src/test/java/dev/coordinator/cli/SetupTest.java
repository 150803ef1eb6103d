package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.cli.certs.AccessTokens;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.command.FakeNode;
import dev.coordinator.common.io.ProcessUser;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.testing.FullTier;
import dev.coordinator.text.internal.PemFile;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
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
    void aNewFolderKeepsItselfOutOfGitUntilTheOperatorDecidesOtherwise() throws IOException {
        setup(CLUSTER);
        assertThat(Files.readAllLines(file(".gitignore"))).contains("*");

        Files.delete(file(".gitignore"));
        setup("--app reports");

        assertThat(file("reports.connection")).exists();
        assertThat(file(".gitignore")).doesNotExist();
    }

    @Test
    void aFolderWithOtherFilesStaysInGit() throws IOException {
        Files.createDirectories(file(""));
        Files.writeString(file("hosts.yml"), "all:");

        setup(CLUSTER);

        assertThat(file("setup.json")).exists();
        assertThat(file(".gitignore")).doesNotExist();
    }

    @Test
    void theSameCommandAgainChangesNothing() throws IOException {
        setup(CLUSTER);
        Map<Path, String> before = FolderTexts.of(folder);

        golden.check(0, setup(CLUSTER));
        Files.delete(file("orders.connection"));
        assertThat(setup("").status()).isZero();

        assertThat(FolderTexts.of(folder)).isEqualTo(before);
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
    void aRemovalMayBeRepeatedAndItsTokenReachesTheNodeFiles() throws IOException {
        setup(CLUSTER + " --alias lb.example");
        String removed = AccessTokens.id(token("orders"));
        setup("--remove orders,n3,lb.example");
        Map<Path, String> before = FolderTexts.of(folder);

        assertThat(setup("--remove orders,n3,lb.example").status()).isZero();

        assertThat(FolderTexts.of(folder)).isEqualTo(before);
        assertThat(node("n1").revoked().ids()).containsExactly(removed);
    }

    @Test
    void aTokenIsReplacedWithoutAGap() throws IOException {
        setup(CLUSTER);
        String old = AccessTokens.hash(token("orders"));

        golden.check(0, setup("--new-token orders"));
        String next = AccessTokens.hash(token("orders"));
        assertThat(setup("--new-token orders --app orders").err()).contains("orders has got NO further token");

        assertThat(node("n1").access()).contains(old, next).contains(AccessTokens.hash(token("orders")));
        assertThat(AccessTokens.hash(token("orders"))).isEqualTo(next).isNotEqualTo(old);
        assertThat(node("n1").revoked().ids()).isEmpty();

        setup("--end-old-token *");

        assertThat(node("n1").access()).contains(next).doesNotContain(old);
        assertThat(node("n1").revoked().ids()).containsExactly(RevokedTokens.idOf(old));
        assertThat(file("setup.json")).content().contains("\"format\": 1");
    }

    @Test
    void anOlderInventoryBringsNoRevokedTokenBack() throws IOException {
        setup(CLUSTER);
        String leaked = token("orders");
        String inventory = Files.readString(file("setup.json"));
        setup("--remove orders --app orders");
        Files.writeString(file("setup.json"), inventory);

        assertThat(setup("").err()).contains("had revoked tokens for orders");

        assertThat(token("orders")).isNotEqualTo(leaked);
    }

    private JsonObject report(String options) {
        Result result = setup(options + " -o json");
        assertThat(result.status()).as(result.err()).isZero();
        return JsonParser.parseString(result.out()).getAsJsonObject();
    }

    @Test
    void aDryRunChangesNothingAndReportsWhatTheRealOneDoes() throws IOException {
        for (String options : List.of(
                CLUSTER,
                CLUSTER,
                "--backup nightly",
                "--node 10.0.0.4",
                "--renew --lifetime 12h",
                "--remove orders",
                "--replace-ca prepare",
                "--replace-ca prepare",
                "--replace-ca switch",
                "--replace-ca finish")) {
            Map<Path, String> before = FolderTexts.of(folder);

            JsonObject expected = report(options + " --dry-run");

            assertThat(FolderTexts.of(folder)).isEqualTo(before);
            JsonObject actual = report(options);
            for (String field : List.of("written", "revision", "certificatesExpire", "changed")) {
                assertThat(expected.get(field)).as("%s of %s", field, options).isEqualTo(actual.get(field));
            }
            assertThat(actual.get("changed").getAsBoolean())
                    .isEqualTo(!FolderTexts.of(folder).equals(before));
        }
        golden.check(0, setup("--app billing --dry-run"));
    }

    @Test
    void aCommandWaitsForAnotherOneInItsFolder() throws IOException {
        setup(CLUSTER);
        Map<Path, String> before = FolderTexts.of(folder);

        try (FileChannel other = FileChannel.open(file("setup.lock"), StandardOpenOption.WRITE)) {
            assertThat(other.lock().isValid()).isTrue();
            golden.check(1, setup("--app billing"));
        }

        assertThat(FolderTexts.of(folder)).isEqualTo(before);
    }

    @Test
    void addressesAreTakenAsPeopleTypeThem() throws IOException {
        assertThat(setup("--node a=[fd00::1]:8400 --node b=db.example.,fd00::3 --app x,y")
                        .status())
                .isZero();

        assertThat(node("a").cluster()).isEqualTo("a=[fd00::1]:8400,b=db.example:7400,n1=[fd00::3]:7400");
        assertThat(file("y.connection")).content().contains("https://[fd00::1]:8402,");
    }

    @Test
    void anIpv6AddressThatEndsLikeAPortGetsAWarning() {
        assertThat(setup("--node a=fd00::1:7400,b=[fd00::2:7400],c=fd00::7400").err())
                .containsOnlyOnce("was taken as a part")
                .contains("write [fd00::1]:7400");
        assertThat(setup("--move b=fd00::2:8400").err()).contains("write [fd00::2]:8400");
    }

    @Test
    void sitesThatDifferOnlyInCaseAreLostTogether() throws IOException {
        Result result = setup("--node a=10.0.0.1@FRA --node b=10.0.0.2@fra --node c=10.0.0.3@ams");

        assertThat(result.status()).isZero();
        assertThat(result.err()).contains("FRA and fra differ only in case", "would not survive the loss of FRA");
        assertThat(node("b").layout().site()).contains("fra");
    }

    @Test
    void sitesReachTheNodesAndEachApplicationGetsAFileForEach() throws IOException {
        golden.check(0, setup("--node a=10.0.0.1@fra --node b=10.0.0.2@ams --node c=10.0.0.3@hel --witness c --app x"));

        assertThat(node("c").layout().site()).contains("hel");
        assertThat(node("c").layout().witness()).contains(true);
        ConnectionFile inAms = ConnectionFile.read(file("x@ams.connection"));
        assertThat(inAms.site()).contains("ams");
        assertThat(inAms.nodeSites()).containsExactly("fra", "ams", "hel");
        assertThat(ConnectionFile.read(file("x.connection")).site()).isEmpty();

        Result changed = setup("--node b@fra --no-witness c");

        assertThat(changed.err()).contains("would not survive the loss of fra");
        assertThat(changed.out()).contains("install b.node", "install c.node").doesNotContain("install a.node");
        assertThat(node("c").layout().witness()).contains(false);
        assertThat(file("x@ams.connection")).doesNotExist();
    }

    @Test
    void aFolderWithoutSitesHasNoKeysForThem() throws IOException {
        setup(CLUSTER);

        assertThat(FolderTexts.of(folder).values())
                .noneMatch(text -> text.matches("(?s).*(site|witness|sites)(\"|:| =).*"));
        assertThat(file("setup.json")).content().contains("\"format\": 1");
    }

    @Test
    void aMovedNodeAndAnAliasGetIntoTheCertificates() throws Exception {
        setup(CLUSTER + " --alias lb.example --alias n1=203.0.113.1");

        golden.check(0, setup("--move n2=[fd00::2]:8400"));

        assertThat(names("n1")).contains("10.0.0.1", "lb.example", "203.0.113.1");
        assertThat(names("n2")).contains("fd00:0:0:0:0:0:0:2", "lb.example").doesNotContain("10.0.0.2", "203.0.113.1");
        assertThat(node("n1").layout().formerAddresses()).isEqualTo("n2=10.0.0.2:7400");
        assertThat(setup("--move n1=10.0.1.1,n3=10.0.1.3").out()).contains("install n2.node --readdress");
        assertThat(setup("--remove lb.example").out()).contains("install n1.node");
        assertThat(names("n1")).doesNotContain("lb.example");
    }

    @Test
    void aRebuiltFolderKeepsTheAliasesOfTheCertificates() throws Exception {
        setup(CLUSTER + " --alias lb.example --alias n1=203.0.113.1");
        for (String lost : List.of("setup.json", "revisions.txt", "pki/ca.key")) {
            Files.delete(file(lost));
        }

        assertThat(setup(CLUSTER + " --rebuild --cluster-id prod --replace-ca prepare")
                        .status())
                .isZero();
        assertThat(setup("--replace-ca switch").status()).isZero();

        assertThat(names("n1")).contains("lb.example", "203.0.113.1");
        assertThat(names("n2")).contains("lb.example").doesNotContain("203.0.113.1", "10.0.0.1");
    }

    @Test
    void aNodeFileOfTheFirstFormatIsRead() throws IOException {
        setup(CLUSTER);
        NodeFile written = node("n1");
        assertThat(written.text()).contains("node_file_format: 2");

        assertThat(NodeFile.parse(written.text().replace("node_file_format: 2", "node_file_format: 1")))
                .isEqualTo(written);
    }

    private String names(String node) throws Exception {
        return PemFile.certificates(node(node).certificate())
                .get(0)
                .getSubjectAlternativeNames()
                .toString();
    }

    @Test
    void aSecondNameInTheSyntaxOfCertsIsPointedOut() {
        assertThat(setup("--node n1=10.0.0.1,lb.example").err()).contains("use --alias");
    }

    @Test
    void aChangeByAnotherToolBecomesARevisionWithItsSteps() throws IOException {
        setup(CLUSTER);
        cli.run("certs", file("pki").toString(), "--renew");

        assertThat(setup("").out()).contains("install n1.node");

        assertThat(node("n1").history().entries()).hasSize(2);
    }

    @Test
    void aFolderOfRelease110BeginsItsHistoryWithTheRulesThatTheNodesHave() throws IOException {
        setup(CLUSTER);
        String rules = node("n1").access();
        Files.delete(file("revisions.txt"));

        setup("--remove orders --app orders");

        assertThat(node("n1").history().entries().get(0).rulesChecksum()).isEqualTo(RevisionHistory.checksum(rules));
        assertThat(node("n1").revision()).isEqualTo(2);
    }

    @Test
    void eachStepOfReplacingTheCaMayBeRepeated() throws IOException {
        setup(CLUSTER);
        String oldCa = node("n1").caCertificate();

        for (String step : List.of("prepare", "switch", "finish")) {
            golden.check(0, setup("--replace-ca " + step));
            Map<Path, String> before = FolderTexts.of(folder);
            assertThat(setup("--replace-ca " + step).status()).isZero();
            assertThat(FolderTexts.of(folder)).isEqualTo(before);
            assertThat(node("n1").caCertificate().contains(oldCa)).isEqualTo(!step.equals("finish"));
        }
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
            --node 10.0.0.4@fra           | missing for n1, n2, n3
            --node n1@a/b                 | a site must be
            --node my_host                | TLS can't verify
            --node 10.0.0.010             | 10.0.0.010
            --node fe80::1                | address of one machine
            --witness n1,n2,n3            | must not be a witness
            --move n1=10.0.0.2            | is at 10.0.0.2:7400 already
            --move n9=10.0.0.9            | no node 'n9'
            --reader None                 | take it for yes or no
            --alias a/b                   | not a host name
            --cluster-id a.b              | --cluster-id must be
            --replace-ca switch           | the next step is --replace-ca prepare
            --replace-ca finish           | the next step is --replace-ca prepare
            --move n1=a,n2=b,n3=c --push  | would reach no node
            --unsafe-now                  | needs --restore
            --renew --days 0              | --days
            --renew --lifetime 10s        | --lifetime
            --days 2 --lifetime 2d        | not both
            --renew --renew-if-due        | can't be used with --renew
            --new-token order             | no caller 'order'
            --new-token * --end-old-token orders | both name orders
            """)
    void aMistakeIsNamedAndChangesNothing(String options, String message) throws IOException {
        setup(CLUSTER);
        Map<Path, String> before = FolderTexts.of(folder);

        Result result = setup(options);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(message);
        assertThat(FolderTexts.of(folder)).isEqualTo(before);
    }

    @Test
    void aLostOrDamagedFileNeverLeadsToANewCluster() throws IOException {
        setup(CLUSTER);
        Files.delete(file("pki/ca.key"));
        assertThat(setup("--renew").err()).contains("ca.key is missing");
        Files.writeString(file("setup.json"), "{\"format\": 1}");
        assertThat(setup(CLUSTER).err()).contains("setup.json lacks a field");
        Files.delete(file("setup.json"));
        Map<Path, String> before = FolderTexts.of(folder);

        assertThat(setup(CLUSTER).err()).contains("setup.json is missing");

        assertThat(FolderTexts.of(folder)).isEqualTo(before);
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

    @Test
    void anInvalidNameInAnEditedInventoryIsNamed() throws IOException {
        setup(CLUSTER);
        Files.writeString(
                file("setup.json"),
                Files.readString(file("setup.json")).replace("\"name\": \"orders\"", "\"name\": \"../orders\""));

        assertThat(setup("").err()).contains("setup.json has the invalid name \"../orders\"");
    }

    @Test
    @FullTier("needs root")
    void whatRootWritesBelongsToTheOwnerOfTheFolder() throws IOException {
        assumeTrue(ProcessUser.effectiveId() == 0, "needs root");
        Files.setAttribute(Files.createDirectory(file("")), "unix:uid", 65534);
        Path ofRoot = Files.createFile(file("notes"));

        setup(CLUSTER);
        setup("--renew --app billing");

        for (Path each : FolderTexts.of(folder).keySet()) {
            assertThat(Files.getAttribute(each, "unix:uid"))
                    .as("%s", each)
                    .isEqualTo(each.equals(ofRoot) || each.endsWith("setup.lock") ? 0 : 65534);
        }
    }
}
