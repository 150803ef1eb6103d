package dev.coordinator.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.config.PathText;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.tls.CertificatePermissions;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** {@code coordinator-server configure}. */
final class ConfigureCommandTest {

    @TempDir
    private Path folder;

    private static final String CLIENT = "URI:urn:coordinator:client:";

    private static final String ACCESS = """
            principals:
              - name: orders-1
                tokens: [{hash: "sha256:%s"}]
            grants:
              - {to: [orders-1], may: [check_in], pools: [orders], instances: ["${name}"]}
            """.formatted("0f".repeat(32));

    /** Each node uses two consecutive ones. */
    private final List<Integer> ports = FreePorts.draw(6);

    private final ManualTime time = new ManualTime();

    @Test
    void oneNodeNeedsOnlyItsAddress() throws Exception {
        assertThat(configure("n1", "--cluster", nodes("n1"))).isEqualTo(ServerExitStatus.OK);

        NodeConfiguration written = read("n1");
        assertThat(written.self().api()).hasToString("127.0.0.1:" + ports.get(0));
        assertThat(written.self().raft()).hasToString("127.0.0.1:" + (ports.get(0) + 1));
        assertThat(written.cluster().id()).hasSize(32);
        assertThat(output.toString())
                .contains("Start the node: coordinator-server --config " + folder.resolve("etc-n1/coordinator.yaml"));
        assertThat(folder.resolve("data-n1/identity")).exists();
    }

    @Test
    void nodeThatJoinsIsStartedFirstAndThenAdded() {
        assertThat(configure("n1", "--cluster", nodes("n1"), "--join", "--cluster-id", "running"))
                .isZero();

        assertThat(output.toString())
                .containsOnlyOnce("Start the node")
                .containsSubsequence(
                        "to join cluster running",
                        "Start the node: coordinator-server --config",
                        "Then add it: coordctl cluster add n1 --api 127.0.0.1:" + ports.get(0));
    }

    @Test
    void nodesWithTheSameAuthorityGetTheSameClusterId() throws Exception {
        Path pki = certificates("one");
        assertThat(configure("n1", "--cluster", nodes("n1", "n2", "n3"), "--tls", pki.toString()))
                .isZero();
        assertThat(configure("n2", "--cluster", nodes("n3", "n2", "n1"), "--tls", pki.toString()))
                .isZero();
        assertThat(configure(
                        "n3",
                        "--cluster",
                        nodes("n1", "n2", "n3"),
                        "--tls",
                        certificates("two").toString()))
                .isZero();

        String id = read("n1").cluster().id();
        assertThat(read("n2").cluster().id()).isEqualTo(id);
        assertThat(read("n3").cluster().id()).isNotEqualTo(id);
        Path key = folder.resolve("etc-n1/tls/n1.key");
        assertThat(read("n1").raft().tls().key()).contains(key);
        assertThat(Files.getPosixFilePermissions(key)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void withoutAnAuthorityTheClusterIdMustBeGiven() {
        assertThat(configure("n1", "--cluster", nodes("n1", "n2"))).isEqualTo(ServerExitStatus.USAGE);

        assertThat(output.toString()).containsPattern("Add this on every node: --cluster-id [0-9a-f]{32}");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void addressesOfOtherMachinesNeedTls() {
        assertThat(configure("n1", "--cluster", "n1=192.0.2.1")).isEqualTo(ServerExitStatus.USAGE);

        assertThat(output.toString()).contains("Other machines can connect to 192.0.2.1:7400");
    }

    @Test
    void onlyTheInstalledConfigurationIsReplacedWithoutAnOption() throws Exception {
        Path file = Files.createDirectories(folder.resolve("etc-n1")).resolve("coordinator.yaml");
        try (InputStream installed =
                ConfigureCommand.class.getResourceAsStream("/dev/coordinator/server/node/single-node.yaml")) {
            Files.copy(installed, file);
        }
        assertThat(configure("n1", "--cluster", nodes("n1"))).isZero();

        assertThat(configure("n1", "--cluster", nodes("n1"))).isEqualTo(ServerExitStatus.USAGE);
        assertThat(output.toString()).contains("--overwrite");
    }

    /** Without {@code api.access}, everybody with a certificate could do everything. */
    @Test
    void overwritingKeepsTheSettingsThatNoOptionChanges() throws Exception {
        String[] options = {
            "--cluster", nodes("n1"), "--tls", certificates("one").toString()
        };
        assertThat(configure("n1", options)).isZero();
        Path file = folder.resolve("etc-n1/coordinator.yaml");
        Path access = Files.writeString(folder.resolve("rules.yaml"), ACCESS);
        Path secret = Files.writeString(folder.resolve("webhook.secret"), "whsec_" + "A".repeat(43) + "=\n");
        String edited = Files.readString(file)
                        .replace(folder.resolve("etc-n1/access.yaml").toString(), access.toString())
                + """
                # Not from `configure`.
                http.console: off
                log: {level: debug}
                webhooks:
                  - name: chat
                    url: https://127.0.0.1/hook
                    events: [granted, vacated]
                    secret_files: [%s]
                """.formatted(secret);
        Files.writeString(file, edited);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        NodeConfiguration before = read("n1");

        assertThat(configure("n1", append(options, "--overwrite")))
                .as(output.toString())
                .isZero();

        assertThat(read("n1")).isEqualTo(before);
        assertThat(read("n1").api().access()).contains(access);
        assertThat(folder.resolve("etc-n1/coordinator.yaml.old")).hasContent(edited);
        assertThat(output.toString()).contains("coordinator.yaml.old");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));

        String id = before.cluster().id();
        assertThat(configure("n1", "--cluster", nodes("n1"), "--cluster-id", id, "--overwrite"))
                .isZero();
        assertThat(read("n1")).as("with TLS, though --tls is missing").isEqualTo(before);
    }

    @Test
    void configurationWithUnknownSettingsIsNotOverwritten() throws Exception {
        Path file = Files.createDirectories(folder.resolve("etc-n1")).resolve("coordinator.yaml");
        Files.writeString(file, "api: {acces: rules.yaml}\n");

        assertThat(configure("n1", "--cluster", nodes("n1"), "--overwrite")).isNotZero();

        assertThat(output.toString()).contains("did you mean api.access?");
        assertThat(file).hasContent("api: {acces: rules.yaml}\n");
        assertThat(folder.resolve("data-n1")).doesNotExist();
    }

    @Test
    void withoutAnAccessFileOnlyTheOperatorMayDoMoreThanCheckInAndRead() throws Exception {
        assertThat(configure(
                        "n1",
                        "--cluster",
                        nodes("n1"),
                        "--tls",
                        certificates("one").toString()))
                .isZero();

        Path rules = read("n1").api().access().orElseThrow();
        assertThat(CertificatePermissions.of(rules, CLIENT + "orders"))
                .isEqualTo(CertificatePermissions.OF_APPLICATIONS);
        assertThat(CertificatePermissions.of(rules, CLIENT + "ops")).isEqualTo(CertificatePermissions.OF_OPERATORS);
        assertThat(CertificatePermissions.of(rules, "URI:urn:coordinator:raft-peer"))
                .isEqualTo(CertificatePermissions.OF_OPERATORS);
        assertThat(read("n1").api().tls().clientAuth()).isEqualTo(ClientAuth.REQUIRED);
        assertThat(output.toString()).contains("the certificates of ops and of the nodes may do everything");
    }

    @Test
    void nodeWithCertificatesAndNoRulesKeepsItsOperatorsUntilTheyAreNamed() throws Exception {
        String[] options = {
            "--cluster", nodes("n1"), "--tls", certificates("one").toString(), "--overwrite"
        };
        assertThat(configure("n1", options)).isZero();
        Path file = folder.resolve("etc-n1/coordinator.yaml");
        Files.writeString(file, Files.readString(file).replaceFirst(" *access: .*\n", ""));

        assertThat(configure("n1", options)).isZero();
        assertThat(read("n1").api().access()).isEmpty();

        assertThat(configure("n1", append(options, "--operator", "alice,bob"))).isZero();
        Path rules = read("n1").api().access().orElseThrow();
        assertThat(CertificatePermissions.of(rules, CLIENT + "bob")).isEqualTo(CertificatePermissions.OF_OPERATORS);
        assertThat(CertificatePermissions.of(rules, CLIENT + "ops")).isEqualTo(CertificatePermissions.OF_APPLICATIONS);
    }

    @Test
    void operatorsNeedCertificatesAndAValidName() throws Exception {
        String pki = certificates("one").toString();

        assertThat(configure("n1", "--cluster", nodes("n1"), "--operator", "ops"))
                .isEqualTo(ServerExitStatus.USAGE);
        assertThat(configure("n1", "--cluster", nodes("n1"), "--tls", pki, "--operator", "*"))
                .isEqualTo(ServerExitStatus.USAGE);

        assertThat(output.toString()).contains("--operator needs --tls", "--operator must be the name");
        assertThat(folder.resolve("etc-n1")).doesNotExist();
    }

    @Test
    void withAnAccessFileCallersNeedNoCertificate() throws Exception {
        Path rules = Files.writeString(folder.resolve("rules.yaml"), ACCESS);
        String[] options = {
            "--cluster", nodes("n1"), "--tls", certificates("one").toString()
        };
        assertThat(configure("n1", append(options, "--access", rules.toString())))
                .as(output.toString())
                .isZero();

        Path copy = folder.resolve("etc-n1/access.yaml");
        assertThat(copy).hasContent(ACCESS);
        assertThat(read("n1").api().access()).contains(copy);
        assertThat(read("n1").api().tls().clientAuth()).isEqualTo(ClientAuth.OPTIONAL);

        assertThat(configure("n1", append(options, "--overwrite"))).isZero();
        assertThat(read("n1").api().access()).contains(copy);
        assertThat(read("n1").api().tls().clientAuth()).isEqualTo(ClientAuth.OPTIONAL);
        assertThat(folder.resolve("etc-n1")).isDirectoryNotContaining("glob:**.{new,tmp,old}");
    }

    @Test
    void accessFileOfARunningNodeIsReplacedOnlyWithOverwrite() throws Exception {
        Path copy = Files.createDirectories(folder.resolve("etc-n1")).resolve("access.yaml");
        Files.writeString(copy, ACCESS);
        String changed = ACCESS + "revoked: [orders-1]\n";
        String rules = Files.writeString(folder.resolve("rules.yaml"), changed).toString();

        assertThat(configure("n1", "--cluster", nodes("n1"), "--access", rules)).isEqualTo(ServerExitStatus.USAGE);
        assertThat(copy).hasContent(ACCESS);

        assertThat(configure("n1", "--cluster", nodes("n1"), "--access", rules, "--overwrite"))
                .isZero();
        assertThat(copy).hasContent(changed);
        assertThat(folder.resolve("etc-n1/access.yaml.old")).hasContent(ACCESS);
    }

    @Test
    void unusableAccessFileChangesNothing() throws Exception {
        Path rules = Files.writeString(folder.resolve("rules.yaml"), "grant: []\n");
        assertThat(configure("n1", "--cluster", nodes("n1"), "--access", rules.toString()))
                .isNotZero();
        assertThat(output.toString()).contains(rules + ":1:1: grant");

        assertThat(configure("n1", "--cluster", nodes("n1"), "--access", folder + "/missing.yaml"))
                .isNotZero();
        assertThat(output.toString()).contains("missing.yaml: does not exist");
        assertThat(folder).isDirectoryNotContaining("glob:**n1");
    }

    /** A relative path is resolved beside the copy, where the node reads it. */
    @Test
    void keyFilesOfTheAccessFileAreCopiedWithIt() throws Exception {
        byte[] key =
                KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic().getEncoded();
        Files.writeString(
                folder.resolve("issuer.pem"),
                "-----BEGIN PUBLIC KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PUBLIC KEY-----\n");
        Path rules = Files.writeString(folder.resolve("rules.yaml"), ACCESS + """
                jwt: [{issuer: "https://issuer.example", audience: coordinator, keys: issuer.pem}]
                """);

        Path below = Files.createDirectories(folder.resolve("a/b")).resolve("rules.yaml");
        Files.writeString(below, Files.readString(rules).replace("issuer.pem", "../../issuer.pem"));

        assertThat(configure("n1", "--cluster", nodes("n1"), "--access", below.toString()))
                .isEqualTo(ServerExitStatus.USAGE);
        assertThat(output.toString()).contains("name it with an absolute path");
        assertThat(folder).isDirectoryNotContaining("glob:**n1");

        assertThat(configure("n1", "--cluster", nodes("n1"), "--access", rules.toString()))
                .as(output.toString())
                .isZero();
        assertThat(folder.resolve("etc-n1/issuer.pem")).hasSameBinaryContentAs(folder.resolve("issuer.pem"));
        Files.delete(folder.resolve("issuer.pem"));
        assertThat(CommandRun.of(time, "check", "--config", config().toString()).status())
                .isZero();
    }

    @Test
    void httpIsServedOnTheAddressOfTheNode() throws Exception {
        String[] options = {
            "--cluster", nodes("n1"), "--tls", certificates("one").toString()
        };
        assertThat(configure("n1", options)).isZero();
        assertThat(read("n1").http().listen()).isEmpty();

        assertThat(configure("n1", append(options, "--http", "--overwrite"))).isZero();
        assertThat(read("n1").http().listen()).contains(new HostPort("127.0.0.1", 7402));

        assertThat(configure("n1", append(options, "--overwrite"))).isZero();
        assertThat(read("n1").http().listen()).as("kept").isPresent();
    }

    /** Nodes and clients can't connect to such a node. */
    @Test
    void certificateForAnotherAddressIsRejected() throws Exception {
        String pki = certificates("one").toString();

        assertThat(configure("n1", "--cluster", "n1=127.0.0.11", "--tls", pki)).isEqualTo(ServerExitStatus.USAGE);

        assertThat(output.toString())
                .contains("api.tls.certificate is for DNS:localhost, IP:127.0.0.1, and not for 127.0.0.11")
                .contains("raft.tls.certificate is for");
        assertThat(folder.resolve("data-n1")).doesNotExist();
        assertThat(folder.resolve("etc-n1")).doesNotExist();
    }

    @Test
    void overwritingKeepsTheDataDirectoryAndTheClusterId() throws Exception {
        assertThat(configure("n1", "--cluster", nodes("n1"))).isZero();
        NodeConfiguration before = read("n1");

        assertThat(overwrite("n1", "--cluster", nodes("n1")))
                .as(output.toString())
                .isZero();
        assertThat(configure("n1", "--cluster", nodes("n1"), "--overwrite")).isZero();

        assertThat(read("n1")).isEqualTo(before);
    }

    @Test
    void theClusterIdOutlastsAnotherAuthorityAnotherNodeAndTheConfiguration() throws Exception {
        Path pki = certificates("one");
        assertThat(configure("n1", "--cluster", nodes("n1", "n2"), "--tls", pki.toString()))
                .isZero();
        String id = read("n1").cluster().id();
        Path second = new TestAuthority("two").writeTo(folder, "second.crt");
        Files.writeString(pki.resolve("ca.crt"), Files.readString(second), StandardOpenOption.APPEND);
        String[] changed = {"--cluster", nodes("n1", "n2", "n3"), "--tls", pki.toString()};

        assertThat(overwrite("n1", changed)).as(output.toString()).isZero();
        assertThat(read("n1").cluster().id()).isEqualTo(id);

        Files.delete(config());
        assertThat(configure("n1", changed)).isZero();
        assertThat(read("n1").cluster().id()).isEqualTo(id);
    }

    @Test
    void aNodeThatJoinedCanBeConfiguredAgain() throws Exception {
        assertThat(configure("n1", "--cluster", nodes("n1"), "--join", "--cluster-id", "running"))
                .isZero();
        String identity = Files.readString(folder.resolve("data-n1/identity"));

        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--join")).isZero();
        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--http")).isZero();

        assertThat(read("n1").cluster().id()).isEqualTo("running");
        assertThat(folder.resolve("data-n1/identity")).hasContent(identity);
    }

    @Test
    void aNodeWithDataGetsNoEmptyDirectoryByMistake() throws Exception {
        assertThat(configure("n1", "--cluster", nodes("n1"))).isZero();
        String before = Files.readString(config());
        Path other = folder.resolve("other");

        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--data", other.toString()))
                .isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--cluster-id", "typo"))
                .isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--join")).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(overwrite("n2", "--cluster", nodes("n2"))).isEqualTo(ServerExitStatus.USAGE);
        assertThat(other).doesNotExist();

        Files.move(folder.resolve("data-n1"), other);
        assertThat(overwrite("n1", "--cluster", nodes("n1")))
                .as("not mounted")
                .isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(overwrite(
                        "n1",
                        "--cluster",
                        nodes("n1"),
                        "--cluster-id",
                        read("n1").cluster().id()))
                .as("not mounted, and the id is repeated")
                .isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(config()).hasContent(before);

        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--data", other.toString()))
                .isZero();
        assertThat(read("n1").node().dataDir()).isEqualTo(other);
    }

    @Test
    void dataDirectoryIsReadAsTheNodeReadsIt() throws Exception {
        assertThat(configure("n1", "--cluster", nodes("n1"))).isZero();
        Path data = folder.resolve("data-n1");
        String text = Files.readString(config());
        Path fromHome = PathText.parse("~").orElseThrow().relativize(data);

        Files.writeString(config(), text.replace(data.toString(), "data-n1"));
        assertThat(overwrite("n1", "--cluster", nodes("n1"))).as("relative").isEqualTo(ServerExitStatus.USAGE);
        Files.writeString(config(), text.replace(data.toString(), "~/" + fromHome));
        assertThat(overwrite("n1", "--cluster", nodes("n1")))
                .as(output.toString())
                .isZero();

        assertThat(read("n1").node().dataDir().normalize()).isEqualTo(data);
    }

    @Test
    void overwritingKeepsARaftPortAndInsecure() throws Exception {
        assertThat(configure("n1", "--cluster", nodes("n1"), "--insecure")).isZero();
        Files.writeString(config(), Files.readString(config()).replace(":" + (ports.get(0) + 1), ":9"));

        assertThat(overwrite("n1", "--cluster", nodes("n1"))).isZero();

        assertThat(read("n1").self().raft().port()).isEqualTo(9);
        assertThat(read("n1").insecure()).isTrue();
    }

    @Test
    void theClusterIdDoesNotDependOnHowTheAuthorityWasSaved() throws Exception {
        Path file = certificates("one").resolve("ca.crt");
        String pem = Files.readString(file);
        String id = new DerivedClusterId(file, List.of()).id();
        assertThat(id).as("as released").isEqualTo(digestOf(pem));

        for (String saved : List.of(
                pem.strip(), pem.replace("\n", "\r\n"), "\uFEFF" + pem, "subject=one\n" + pem + "\n\n", pem + pem)) {
            Files.writeString(file, saved);
            assertThat(new DerivedClusterId(file, List.of()).id()).isEqualTo(id);
            assertThat(new DerivedClusterId(file, List.of()).candidates())
                    .startsWith(id)
                    .contains(digestOf(saved), digestOf(pem.strip()));
        }
    }

    private static String digestOf(String text) {
        return Hashing.sha256()
                .hashString(text, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 32);
    }

    @Test
    void aRestoredNodeIsConfiguredFromItsBackup() throws Exception {
        LeaseStateMachine machine = new LeaseStateMachine();
        Path backup = folder.resolve("monday.backup");
        BackupFile.write(
                backup,
                new Backup(
                        new BackupMetadata(
                                "old", new NodeId("n3"), BackupMetadata.BackupOrigin.QUORUM, 42, 3, 1, "1.2.3"),
                        machine.snapshot()));
        String[] options = {"--cluster", nodes("n1"), "--restore", backup.toString()};
        assertThat(configure("n1", options)).isEqualTo(ServerExitStatus.USAGE);
        assertThat(output.toString()).contains("new-cluster-id --restore " + backup);
        String id = CommandRun.newClusterId(backup, time);

        assertThat(configure("n1", append(options, "--cluster-id", id)))
                .as(output.toString())
                .isZero();

        assertThat(output.toString()).contains("It starts with entry 42 of cluster old");
        assertThat(folder.resolve("data-n1/snapshot")).isNotEmptyDirectory();
        assertThat(overwrite("n1", options)).as("can be repeated").isZero();
        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--restore", backup + ".other"))
                .as("another backup")
                .isNotZero();
        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--http")).isZero();
        assertThat(read("n1").cluster().id()).isEqualTo(id);
    }

    @Test
    void httpCanHaveAnotherPort() throws Exception {
        assertThat(configure("n1", "--cluster", nodes("n1"), "--http-port", "65536"))
                .isEqualTo(2);
        assertThat(output.toString()).contains("--http-port must be between 1 and 65535, not 65536");
        assertThat(config()).doesNotExist();

        assertThat(configure("n1", "--cluster", nodes("n1"), "--http-port", "8443"))
                .isZero();
        assertThat(Files.readString(config())).contains("127.0.0.1:8443");
    }

    @Test
    void missingCertificatesAreToBeCopiedAndNotCreatedAgain() throws Exception {
        Path pki = folder.resolve("not-copied");

        assertThat(configure("n1", "--cluster", nodes("n1"), "--tls", pki.toString()))
                .isEqualTo(2);

        assertThat(output.toString()).contains("Copy ca.crt, n1.crt, n1.key into " + pki);
    }

    @Test
    void linksStayLinksAndOtherThingsThanFilesAreRejected() throws Exception {
        Path pki = certificates("one");
        Path real = folder.resolve("real.yaml");
        Files.createDirectories(folder.resolve("etc-n1/tls"));
        Files.createSymbolicLink(config(), Path.of("../real.yaml"));
        Path key = Files.createSymbolicLink(folder.resolve("etc-n1/tls/n1.key"), pki.resolve("n1.key"));

        assertThat(configure("n1", "--cluster", nodes("n1"), "--tls", pki.toString()))
                .isZero();
        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--http")).isZero();

        assertThat(List.of(config(), key)).allMatch(Files::isSymbolicLink);
        assertThat(Files.readString(real)).contains("7402");
        Path socket = folder.resolve("socket");
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(socket));
        }
        for (String name : List.of("-", socket.toString(), folder.toString())) {
            assertThat(CommandRun.of(
                                    time,
                                    "configure",
                                    "--node",
                                    "n1",
                                    "--cluster",
                                    nodes("n1"),
                                    "--config",
                                    name,
                                    "--overwrite")
                            .status())
                    .isEqualTo(ServerExitStatus.USAGE);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    @FullTier("needs root")
    void rootGivesTheDataToTheOwnerOfItsFolder() throws Exception {
        Path volume = Files.createDirectory(folder.resolve("volume"));
        Files.setAttribute(volume, "unix:uid", 12_345);

        assertThat(overwrite("n1", "--cluster", nodes("n1"), "--data", volume + "/coordinator/n1"))
                .isZero();

        try (Stream<Path> all = Files.walk(volume)) {
            assertThat(all.toList())
                    .hasSizeGreaterThan(3)
                    .allSatisfy(each ->
                            assertThat(Files.getAttribute(each, "unix:uid")).isEqualTo(12_345));
        }
    }

    @Test
    void certificateOfAnotherAuthorityIsRejected() throws Exception {
        Path pki = certificates("one");
        assertThat(configure("n1", "--cluster", nodes("n1"), "--tls", pki.toString()))
                .isZero();
        new TestAuthority("one").writeTo(pki, "ca.crt");
        new TestAuthority("one").writeTo(folder.resolve("etc-n1/tls"), "ca.crt");

        assertThat(configure("n2", "--cluster", nodes("n2"), "--tls", pki.toString()))
                .isEqualTo(ServerExitStatus.USAGE);
        CommandRun check = CommandRun.of(time, "check", "--config", config().toString());

        assertThat(folder.resolve("data-n2")).doesNotExist();
        assertThat(check.status()).isEqualTo(ServerExitStatus.USAGE);
        assertThat(check.err()).contains("is not issued by an authority in raft.tls.ca");
    }

    private Path config() {
        return folder.resolve("etc-n1/coordinator.yaml");
    }

    /** Writes the configuration of n1 again, without naming its data directory. */
    private int overwrite(String node, String... options) {
        CommandRun run = CommandRun.of(
                time,
                append(
                        new String[] {"configure", "--node", node, "--config", config().toString(), "--overwrite"},
                        options));
        output.write(run.output());
        return run.status();
    }

    private final StringWriter output = new StringWriter();

    private static String[] append(String[] options, String... more) {
        return Stream.concat(Stream.of(options), Stream.of(more)).toArray(String[]::new);
    }

    private int configure(String node, String... options) {
        List<String> whole = new ArrayList<>(List.of(
                "configure",
                "--node",
                node,
                "--config",
                folder.resolve("etc-" + node + "/coordinator.yaml").toString(),
                "--data",
                folder.resolve("data-" + node).toString()));
        whole.addAll(List.of(options));
        CommandRun run = CommandRun.of(time, whole.toArray(String[]::new));
        output.write(run.output());
        return run.status();
    }

    private NodeConfiguration read(String node) throws Exception {
        return ConfigurationLoader.load(folder.resolve("etc-" + node + "/coordinator.yaml"), Map.of(), List.of());
    }

    /** On this machine, with the ports of this test. */
    private String nodes(String... ids) {
        List<String> nodes = new ArrayList<>();
        for (String id : ids) {
            nodes.add(id + "=127.0.0.1:" + ports.get(2 * (id.charAt(1) - '1')));
        }
        return String.join(",", nodes);
    }

    private Path certificates(String name) throws IOException {
        Path pki = Files.createDirectory(folder.resolve(name));
        TestAuthority authority = new TestAuthority(name);
        authority.writeTo(pki, "ca.crt");
        for (String node : List.of("n1", "n2", "n3")) {
            authority.node(node).writeTo(pki, node);
        }
        return pki;
    }
}
