package dev.coordinator.server.revision;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevisionHistory.RevisionEntry;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.revision.v1.SignedRevision;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.tls.TestAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The files of an installed node, and revisions for it. */
final class RevisionFixture {

    static final String OPERATOR = "token-of-admin";

    private RevisionFixture() {}

    /** Rules with an operator, and an application that has this token. */
    static String rules(String token) {
        return """
                principals:
                  - name: "admin"
                    tokens:
                      - hash: sha256:%s
                  - name: "orders"
                    tokens:
                      - hash: sha256:%s
                grants:
                  - {to: ["admin"], pools: ["*"], may: [administer]}
                  - {to: ["orders"], pools: ["orders"], may: [read]}
                """.formatted(hash(OPERATOR), hash(token));
    }

    static String hash(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    /** The history of a folder whose application has had these tokens, one in each revision. */
    static RevisionHistory history(String... tokens) {
        RevisionHistory history = RevisionHistory.NONE;
        for (String token : tokens) {
            history = history.followedBy(new RevisionEntry(
                    history.number() + 1,
                    hash(history.text() + token).substring(0, 16),
                    RevisionHistory.checksum(rules(token))));
        }
        return history;
    }

    /** Writes the files of a node that has revision 1, with the token "first". */
    static NodeConfiguration install(Path folder, String node, TestAuthority authority) throws IOException {
        Files.createDirectories(folder.resolve("data"));
        authority.writeTo(folder, "ca.crt");
        authority.node(node).writeTo(folder, "node");
        Path access = folder.resolve("access.yaml");
        Files.writeString(
                access,
                InstalledAccessRules.read(access).successor(1, history("first"), rules("first"), RevokedTokens.NONE));
        Path configuration = Files.writeString(
                folder.resolve("coordinator.yaml"), """
                node: {id: NODE, data_dir: "DIR/data"}
                cluster:
                  id: prod
                  nodes: [{id: NODE, api: "127.0.0.1:7400", raft: "127.0.0.1:7401"}]
                api: {access: "DIR/access.yaml"}
                raft:
                  tls: {certificate: "DIR/node.crt", key: "DIR/node.key", ca: "DIR/ca.crt"}
                """.replace("NODE", node).replace("DIR", folder.toString()));
        return ConfigurationLoader.load(configuration, Map.of(), List.of());
    }

    static ByteString signed(Revision.Builder revision, TestAuthority authority) {
        ByteString content = revision.build().toByteString();
        return SignedRevision.newBuilder()
                .setRevision(content)
                .setSignature(ByteString.copyFrom(authority.signRevision(content.toByteArray())))
                .build()
                .toByteString();
    }

    /** A revision that keeps the CA and the certificate in this folder. */
    static Revision.Builder revision(Path folder, String node, String... tokens) throws IOException {
        return Revision.newBuilder()
                .setClusterId("prod")
                .setHistory(history(tokens).text())
                .setAccessRules(rules(tokens[tokens.length - 1]))
                .setCaCertificates(Files.readString(folder.resolve("ca.crt")))
                .putNodeCertificates(node, Files.readString(folder.resolve("node.crt")));
    }
}
