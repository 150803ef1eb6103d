package dev.coordinator.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.revision.v1.SignedRevision;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.revision.InstalledAccessRules;
import dev.coordinator.server.revision.KnownTokens;
import dev.coordinator.server.revision.RevocationStore;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code coordinator-server install}, into a folder of the test. */
final class InstallCommandTest {

    @TempDir
    private Path machine;

    @TempDir
    private Path scratch;

    private final int port = FreePorts.drawConsecutive(3);
    private final TestAuthority authority = new TestAuthority("prod");

    /** A file with a new certificate, whose access rules name the caller {@code app-REVISION}. */
    private NodeFile file(TestAuthority issuer, String node, String host, int revision) throws IOException {
        return file(issuer, issuer.node(node), node, host, revision);
    }

    private NodeFile file(TestAuthority issuer, TestAuthority.Leaf leaf, String node, String host, int revision)
            throws IOException {
        leaf.writeTo(scratch, node);
        String access = """
                principals:
                  - {name: app-%d, tokens: [{hash: "sha256:%s"}]}
                grants:
                  - {to: [app-%d], may: [read], pools: ["*"]}
                """.formatted(revision, "0f".repeat(32), revision);
        return new NodeFile(
                node,
                "prod",
                revision,
                node + "=" + host + ":" + port,
                false,
                false,
                port + 2,
                Files.readString(issuer.writeTo(scratch, "ca.crt")),
                Files.readString(scratch.resolve(node + ".crt")),
                Files.readString(scratch.resolve(node + ".key")),
                access,
                RevisionHistory.NONE,
                RevokedTokens.NONE,
                NodeFile.NodeLayout.NONE);
    }

    private NodeFile revision(int revision) throws IOException {
        return file(authority, "n1", "127.0.0.1", revision);
    }

    private CommandRun install(String text, String... options) throws IOException {
        Path file = Files.writeString(scratch.resolve("given.node"), text);
        Stream<String> usual = Stream.of(
                "install",
                file.toString(),
                "--config",
                etc("coordinator.yaml").toString(),
                "--data",
                machine.resolve("data").toString());
        return CommandRun.of(
                new ManualTime(), Stream.concat(usual, Stream.of(options)).toArray(String[]::new));
    }

    private CommandRun installed(NodeFile file, String... options) throws IOException {
        CommandRun run = install(file.text(), options);
        assertThat(run.status()).as(run.output()).isZero();
        return run;
    }

    private void assertRefused(String text, int status, String message, String... options) throws IOException {
        Map<Path, String> before = allFiles();

        CommandRun run = install(text, options);

        assertThat(run.err()).contains(message).doesNotContain("PRIVATE KEY-----");
        assertThat(run.status()).isEqualTo(status);
        assertThat(allFiles()).isEqualTo(before);
    }

    private Path etc(String name) {
        return machine.resolve("etc").resolve(name);
    }

    private Map<Path, String> allFiles() throws IOException {
        Map<Path, String> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(machine)) {
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                all.put(each, HexFormat.of().formatHex(Files.readAllBytes(each)));
            }
        }
        return all;
    }

    @Test
    void oneFileConfiguresASecureNodeAlsoAfterWindowsHasSavedIt() throws IOException {
        CommandRun run = install("\uFEFF" + revision(1).text().replace("\n", "\r\n"));

        assertThat(run.status()).as(run.output()).isZero();
        NodeConfiguration written = ConfigurationLoader.load(etc("coordinator.yaml"), Map.of(), List.of());
        assertThat(written.cluster().id()).isEqualTo("prod");
        assertThat(etc("coordinator.yaml"))
                .content()
                .contains(etc("tls/n1.key").toString(), etc("access.yaml").toString(), ":" + (port + 2));
        assertThat(Files.getPosixFilePermissions(etc("tls/n1.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(machine.resolve("data/identity")).exists();
    }

    @Test
    void theSameFileAgainChangesNothing() throws IOException {
        NodeFile file = revision(1);
        installed(file);
        Map<Path, String> before = allFiles();

        installed(file);

        assertThat(allFiles()).isEqualTo(before);
    }

    @Test
    void aNewerFileReplacesCertificateAndRulesAndKeepsTheConfiguration() throws IOException {
        installed(revision(1));
        Files.writeString(etc("coordinator.yaml"), "# ours\nlog: {level: warn}\n", StandardOpenOption.APPEND);
        String configuration = Files.readString(etc("coordinator.yaml"));
        NodeFile newer = revision(2);

        installed(newer);

        assertThat(etc("tls/n1.crt")).hasContent(newer.certificate());
        assertThat(etc("access.yaml")).content().contains("app-2");
        assertThat(etc("coordinator.yaml")).hasContent(configuration);
    }

    @Test
    void editedRulesAreOnlyReplacedOnRequest() throws IOException {
        installed(revision(1));
        Files.writeString(etc("access.yaml"), "open: [health]\n", StandardOpenOption.APPEND);
        NodeFile newer = revision(2);

        assertThat(installed(newer).err()).contains("was edited on this machine");
        assertThat(etc("access.yaml")).content().contains("app-1", "open:");
        assertThat(etc("tls/n1.crt")).hasContent(newer.certificate());
        installed(newer, "--overwrite");

        assertThat(etc("access.yaml")).content().contains("app-2");
        assertThat(etc("access.yaml.old")).content().contains("open:");
    }

    @Test
    void aTokenThatWasAddedByHandIsNotRevokedWhenTheEditsAreDiscarded() throws IOException {
        installed(revision(1));
        String byHand = "  - {name: colleague, tokens: [{hash: \"sha256:" + "2b".repeat(32) + "\"}]}\ngrants:";
        Files.writeString(
                etc("access.yaml"), Files.readString(etc("access.yaml")).replace("grants:", byHand));

        installed(revision(2), "--overwrite");

        assertThat(InstalledAccessRules.read(etc("access.yaml")).revokedTokens())
                .isEqualTo(RevokedTokens.NONE);
    }

    private JsonObject report(NodeFile file, String... options) throws IOException {
        String[] all =
                Stream.concat(Stream.of("-o", "json"), Stream.of(options)).toArray(String[]::new);
        return JsonParser.parseString(installed(file, all).out()).getAsJsonObject();
    }

    @Test
    void aDryRunChangesNothingAndReportsWhatTheRealOneDoes() throws IOException {
        for (NodeFile file : List.of(revision(1), revision(2))) {
            Map<Path, String> before = allFiles();

            JsonObject expected = report(file, "--dry-run");

            assertThat(allFiles()).isEqualTo(before);
            assertThat(Files.exists(etc(""))).isEqualTo(!before.isEmpty());
            assertThat(installed(file, "--dry-run").out()).contains("Would write " + etc("access.yaml"));
            assertThat(expected.get("changed").getAsBoolean()).isTrue();
            assertThat(expected.get("changes").toString()).contains("added app-" + file.revision());
            expected.addProperty("dryRun", false);
            assertThat(report(file)).isEqualTo(expected);
            assertThat(report(file).get("changed").getAsBoolean()).isFalse();
            assertThat(installed(file, "--dry-run").out()).contains("is up to date");
        }
        assertRefused(revision(1).text(), 3, "is older", "--dry-run");
        assertRefused(revision(3).text(), 2, "must be text or json", "-o", "yaml");
    }

    @Test
    void aTokenThatOnlyTheDataKnowsAsRevokedIsRefusedToo() throws IOException {
        installed(revision(1));
        KnownTokens tokens = new KnownTokens(new RevokedTokens(List.of("0f".repeat(6))), Map.of());
        for (Map.Entry<String, String> file :
                RevocationStore.filesToRestore(tokens).entrySet()) {
            Files.writeString(machine.resolve("data").resolve(file.getKey()), file.getValue());
        }

        assertRefused(revision(2).text(), 3, "revoked, for app-2", "--overwrite");
        DurableFiles.deleteRecursively(machine.resolve("etc"));
        assertRefused(revision(2).text(), 3, "revoked, for app-2", "--overwrite");
    }

    @Test
    void aWrongFileIsRefused() throws IOException {
        // A multicast address, which no machine has. The check only looks at this machine's interfaces.
        assertRefused(file(authority, "n2", "233.252.0.1", 2).text(), 3, "not an address of this machine");
        installed(revision(2));

        assertRefused(file(authority, "n2", "127.0.0.1", 2).text(), 3, "this machine is node n1");
        assertRefused(file(new TestAuthority("staging"), "n1", "127.0.0.1", 3).text(), 3, "another cluster");
        assertRefused(revision(1).text(), 3, "is older");
    }

    private static String withKeys(NodeFile file, String lines) {
        return file.text().replace("ca_certificate: |", lines + "\nca_certificate: |");
    }

    @Test
    void aFileOfASecondCopyOfTheFolderIsRefusedWhateverItsNumber() throws IOException {
        String first = "history: |\n  1 1111111111111111 1\n";
        assertThat(install(withKeys(revision(2), first + "  2 aaaaaaaaaaaaaaaa 2"))
                        .status())
                .isZero();

        assertRefused(withKeys(revision(2), first + "  2 bbbbbbbbbbbbbbbb 3"), 3, "Replace this copy of the folder");
        assertRefused(
                withKeys(revision(3), first + "  2 bbbbbbbbbbbbbbbb 3\n  3 cccccccccccccccc 4"), 3, "doesn't descend");

        assertThat(install(withKeys(revision(3), first + "  2 aaaaaaaaaaaaaaaa 2\n  3 dddddddddddddddd 4"))
                        .status())
                .isZero();
    }

    /** The key {@code history}, with one revision for each digit, of which its id consists. */
    private static String history(String digits) {
        return IntStream.range(0, digits.length())
                .mapToObj(
                        i -> "\n  " + (i + 1) + " " + digits.substring(i, i + 1).repeat(16) + " 1")
                .collect(Collectors.joining("", "history: |", ""));
    }

    private void assertInstalled(String text, String... options) throws IOException {
        CommandRun run = install(text, options);
        assertThat(run.status()).as(run.output()).isZero();
    }

    /** Leaves in the data directory what a push of this history does. */
    private void pushed(String digits) throws IOException {
        Revision revision = Revision.newBuilder()
                .setHistory(history(digits).replace("history: |", ""))
                .build();
        Files.write(
                machine.resolve("data/revision"),
                SignedRevision.newBuilder()
                        .setRevision(revision.toByteString())
                        .build()
                        .toByteArray());
    }

    @Test
    void aRevokedTokenIsRefusedEvenWithOverwrite() throws IOException {
        String leaked =
                "- name: \"orders\"\n      tokens:\n        - hash: sha256:%s\n  grants:".formatted("1a".repeat(32));
        assertInstalled(revision(1).text().replace("grants:", "  " + leaked));
        installed(revision(2));

        assertRefused(
                revision(3).text().replace("grants:", "  " + leaked), 3, "--remove orders --app orders", "--overwrite");
    }

    @Test
    void movedDataIsKeptWhateverTheFileSaysAboutJoiningButNotWithAFileThatHasMissedAPush() throws IOException {
        assertInstalled(withKeys(revision(1), history("1")));
        assertThat(machine.resolve("data/revision.unconfirmed")).content().contains("1111111111111111");
        pushed("12");
        String identity = Files.readString(machine.resolve("data/identity"));
        DurableFiles.deleteRecursively(machine.resolve("etc"));

        assertRefused(withKeys(revision(3), history("1ab")), 3, "doesn't descend from revision 2");
        assertInstalled(withKeys(revision(3), history("123")).replace("joins: false", "joins: true"));

        assertThat(machine.resolve("data/identity")).hasContent(identity);
    }

    @Test
    void goingBackToAnEarlierRevisionIsSaidNotToLast() throws IOException {
        assertInstalled(withKeys(revision(2), history("12")));
        pushed("12");

        assertThat(install(withKeys(revision(1), history("1")), "--overwrite").err())
                .contains("with revision 2 again");
    }

    @Test
    void aFileWithoutHistoryPassesByItsNumberOnlyWhereTheNodeHasNoneEither() throws IOException {
        installed(revision(1));

        assertThat(installed(revision(2)).err()).contains("may be from an outdated copy");
        assertInstalled(withKeys(revision(3), history("123")), "--overwrite");

        assertRefused(revision(4).text(), 3, "was written by release 1.1.0");
    }

    @Test
    void aSkippedStepOfReplacingTheCaIsRefused() throws IOException {
        TestAuthority next = new TestAuthority("next");
        assertInstalled(withKeys(revision(1), history("1")));
        String both = "ca_certificate: |\n" + next.certificate().indent(2);
        NodeFile prepared = revision(2);
        NodeFile switched = file(next, "n1", "127.0.0.1", 3);
        String finished = withKeys(file(next, "n1", "127.0.0.1", 4), history("1234"));

        assertRefused(finished, 3, "skips a step");
        assertInstalled(withKeys(prepared, history("12")).replace("ca_certificate: |\n", both));
        assertRefused(finished, 3, "skips a step");
        assertInstalled(withKeys(switched, history("123"))
                .replace(
                        "ca_certificate: |\n",
                        "ca_certificate: |\n" + authority.certificate().indent(2)));
        assertInstalled(finished);
    }

    @Test
    void expiredCertificatesAreReplaced() throws IOException {
        installed(revision(1));
        Instant yesterday = new ManualTime().instant().minus(Duration.ofDays(1));
        NodeFile expired =
                file(authority, authority.node("n1").valid(TestAuthority.VALID_FROM, yesterday), "n1", "127.0.0.1", 2);
        assertRefused(expired.text(), 2, "expired");
        Files.writeString(etc("tls/n1.crt"), expired.certificate());
        Files.writeString(etc("tls/n1.key"), expired.key());
        NodeFile renewed = revision(2);

        installed(renewed);

        assertThat(etc("tls/n1.crt")).hasContent(renewed.certificate());
    }

    @Test
    void anInstalledNodeKeepsItsListenersUnlessItsNameIsALoopbackAddress() throws Exception {
        NodeFile file = file(authority, "n1", "a.example:7400,n2=b.example", 1);
        List<NodeConfiguration.ClusterNode> nodes = List.of(new NodeConfiguration.ClusterNode(
                "n1", new HostPort("a.example", 7401), new HostPort("a.example", 7400)));
        InetAddress[] bothFamilies = {
            InetAddress.getAllByName("233.252.0.1")[0], InetAddress.getAllByName("ff0e::db8:0:1")[0]
        };
        InetAddress[] loopback = InetAddress.getAllByName("127.0.1.1");
        ConfigurationText text = new ConfigurationText();
        text.set("http.listen", "127.0.0.1:7402");

        assertThat(new NodeFileSettings(file, "n1.node", null, host -> bothFamilies).applyToInstalled(text, nodes))
                .isFalse();
        assertThat(text.find("api.listen")).isEmpty();
        assertThat(new NodeFileSettings(
                                file, "n1.node", null, host -> host.equals("a.example") ? loopback : bothFamilies)
                        .applyToInstalled(text, nodes))
                .isTrue();

        assertThat(text.find("raft.listen")).contains("0.0.0.0:7401");
        assertThat(text.find("http.listen")).contains("127.0.0.1:7402");
    }

    @Test
    void aJoiningNodeDoesNotClaimToHaveRestoredABackup() throws IOException {
        String restored = revision(2).text().replace("\"prod\"", "\"restored-1-0123456789abcdef\"");
        assertInstalled(restored.replace("joins: false", "joins: true"));

        assertRefused(restored, 3, "was installed without --restore", "--restore", "monday.backup");
    }

    @Test
    void aSiteAndARecordedMoveChangeTheConfigurationButAnUnknownMoveIsRefused() throws IOException {
        installed(revision(1));
        NodeFile moved = file(authority, "n1", "localhost", 2);

        CommandRun run =
                install(withKeys(moved, "site: fra\nwitness: true\nformer_addresses: \"n1=127.0.0.1:" + port + "\""));

        assertThat(run.status()).as(run.output()).isZero();
        NodeConfiguration written = ConfigurationLoader.load(etc("coordinator.yaml"), Map.of(), List.of());
        assertThat(written.self().api().host()).isEqualTo("localhost");
        assertThat(written.node().placement().site()).hasToString("Optional[fra]");
        assertThat(written.node().placement().witness()).isTrue();
        Files.writeString(
                etc("coordinator.yaml"),
                Files.readString(etc("coordinator.yaml")).replace("localhost:", "127.0.0.2:"));
        assertRefused(revision(3).text(), 3, "--move n1=127.0.0.2:" + port);
    }

    @Test
    void aNodeWithoutAccessRulesIsRepairedOnRequest() throws IOException {
        installed(revision(1));
        ConfigurationText text = ConfigurationText.of(etc("coordinator.yaml"));
        text.remove("api.access");
        text.remove("http.listen");
        text.set("api.tls.client_auth", "required");
        Files.writeString(etc("coordinator.yaml"), text.yaml());

        assertRefused(revision(2).text(), 3, "has no api.access");
        installed(revision(2), "--overwrite");

        assertThat(etc("coordinator.yaml")).content().contains("access.yaml", "optional", ":" + (port + 2));
    }

    @Test
    void aNodeListensWhereOthersReachIt() throws Exception {
        Map<String, String> hosts = Map.of("a.example", "127.0.1.1", "b.example", "233.252.0.2");
        NodeFileSettings.Resolver resolver = host -> InetAddress.getAllByName(hosts.getOrDefault(host, host));
        NodeFile debian = file(authority, "n1", "a.example:7400,n2=b.example", 1);
        NodeFile cloud = file(authority, "n1", "b.example", 1);

        for (NodeFileSettings settings : List.of(
                new NodeFileSettings(debian, "n1.node", null, resolver),
                new NodeFileSettings(cloud, "n1.node", "0.0.0.0", resolver))) {
            ConfigurationText text = new ConfigurationText();
            text.set("http.listen", "a.example:1");
            settings.requireOwnAddress();
            settings.applyToNew(text);
            assertThat(List.of("api.listen", "raft.listen", "http.listen"))
                    .allMatch(key -> text.find(key).orElseThrow().startsWith("0.0.0.0:"));
        }
    }

    @Test
    void theFileOfARestoredClusterStartsNothingWithoutItsBackup() throws IOException {
        String restored = revision(2).text().replace("\"prod\"", "\"restored-1-0123456789abcdef\"");

        assertRefused(restored, 3, "Add --restore BACKUP");
        assertThat(install(revision(1).text(), "--restore", "monday.backup").err())
                .contains("coordctl setup DIR --restore");
        installed(revision(1));
        assertRefused(restored, 3, "Add --restore BACKUP");
    }

    @Test
    void aDamagedFileIsRefused() throws IOException {
        installed(revision(1));
        NodeFile newer = revision(2);
        String text = newer.text();

        assertRefused(text.substring(0, text.indexOf("  grants:")), 2, "is incomplete");
        assertRefused(text.replace("  -----BEGIN PRIVATE", "-----BEGIN PRIVATE"), 2, "is damaged at line");
        assertRefused(text.replace(newer.key().indent(2), revision(2).key().indent(2)), 2, "n1.key");
        assertRefused(text.replace("node: \"n1\"", "node: \"n\0011\""), 2, "is damaged at line 4:9.");
        assertRefused(text + "deep: " + "[".repeat(20), 2, "is damaged. Copy it again");
        assertRefused(text.replace("may: [read]", "may: [fly]"), 2, "fly");
        assertRefused(text.replace("node: \"n1\"", "node: \"../n1\""), 2, "must be a name");
        assertRefused(text.replace("node_file_format: 2", "node_file_format: 3"), 2, "newer release");
        assertRefused("endpoints = n1:7400\ntoken = secret\n", 2, "is not a node file");
    }

    @Test
    void aFirstNodeDoesNotCreateAClusterAgainWhoseOtherNodesItDoesNotKnow() throws IOException {
        String text = revision(2).text().replace("has_other_nodes: false", "has_other_nodes: true");

        assertRefused(text, 3, "use --join");

        assertThat(install(text, "--new-cluster").status()).isZero();
        assertThat(install(text).status()).isZero();
    }

    @Test
    void lostDataIsNotCreatedAgainExceptAsANewVoter() throws IOException {
        NodeFile file = revision(1);
        installed(file);
        DurableFiles.deleteRecursively(machine.resolve("data"));

        assertRefused(file.text(), 3, "use --join");

        assertThat(installed(file, "--join").out()).contains("coordctl cluster replace n1 n1 --api 127.0.0.1:" + port);
        assertThat(RevocationStore.read(machine.resolve("data")).isComplete()).isFalse();
        installed(file);
    }
}
