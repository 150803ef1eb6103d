package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.SignedJWT;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signed fencing tokens of a complete node, verified by independent libraries. */
final class FencingTokensIT {

    private static final Path CHECK = Path.of(
                    "..", "coordinator-client", "src", "test", "resources", "dev", "coordinator", "client", "fencing")
            .resolve("ledger.mjs");
    private static final String CHECK_IN = "/v1/pools/billing/instances/a:checkIn";
    private static final String REQUESTING_TOKEN = "{\"fencingAudience\": \"ledger\"}";

    @TempDir
    Path folder;

    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        node = ClusterSpec.embedded("dev-node").startOne(folder);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void nodeKeepsItsKeyAfterARestart() throws Exception {
        String before = token();

        node.close();
        node.start();
        String after = token();

        JWKSet keys = JWKSet.parse(node.rest().read("/.well-known/jwks.json").toString());
        assertThat(keys.getKeys()).hasSize(1);
        for (String each : List.of(before, after)) {
            SignedJWT token = SignedJWT.parse(each);
            String key = token.getHeader().getKeyID();
            assertThat(token.verify(new ECDSAVerifier(keys.getKeyByKeyId(key).toECKey())))
                    .isTrue();
        }
    }

    @Test
    void libraryOfAnotherLanguageVerifiesAToken() throws Exception {
        Path javaScript = InstalledTools.require("node");
        Path packages = InstalledTools.requireNpmPackage("jose");
        Path program = Files.copy(CHECK, folder.resolve("ledger.mjs"));
        Files.createSymbolicLink(folder.resolve("node_modules"), packages);
        String token = token();
        String keys = node.url() + "/.well-known/jwks.json";

        assertThat(output(javaScript, program, keys, "dev-node", token))
                .isEqualTo(SignedJWT.parse(token).getJWTClaimsSet().getClaim("epoch") + "\n");
        assertThat(output(javaScript, program, keys, "another", token)).contains("\"iss\"");
    }

    private String token() {
        return await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(
                        () -> node.rest()
                                .send("POST", CHECK_IN, REQUESTING_TOKEN)
                                .get("signedFencingToken")
                                .getAsString(),
                        text -> !text.isEmpty());
    }

    private String output(Path javaScript, Path program, String... arguments) throws IOException, InterruptedException {
        Path output = folder.resolve("said");
        Process process = new ProcessBuilder(
                        javaScript.toString(), program.toString(), arguments[0], arguments[1], arguments[2])
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (!process.waitFor(1, TimeUnit.MINUTES)) {
            process.destroyForcibly().waitFor();
        }
        return Files.readString(output);
    }
}
