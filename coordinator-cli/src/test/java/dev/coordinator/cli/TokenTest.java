package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.StatusResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tokens: how they are created, and which one is sent to nodes. */
final class TokenTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    @TempDir
    Path folder;

    private final CliRunner cli = new CliRunner();
    private final FakeNode node = new FakeNode();

    @BeforeEach
    void nodeAnswers() {
        node.answers(ClusterServiceGrpc.getStatusMethod(), ask -> StatusResponse.getDefaultInstance());
        cli.at(node);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aTokenIsCreatedWithItsHash() throws Exception {
        JsonObject made =
                JsonParser.parseString(cli.run("token", "-o", "json").out()).getAsJsonObject();
        JsonObject other =
                JsonParser.parseString(cli.run("token", "-o", "json").out()).getAsJsonObject();
        String token = made.get("token").getAsString();

        assertThat(token)
                .matches("coord_[A-Za-z0-9_-]{43}")
                .isNotEqualTo(other.get("token").getAsString());
        assertThat(made.get("hash").getAsString()).isEqualTo(hash(token));
    }

    @Test
    void onlyTheOwnerCanReadTheTokenFileAndTheHashIsPrinted() throws Exception {
        Path file = folder.resolve("ops.token");

        Result result = cli.run("token", "--out", file.toString());
        String token = Files.readString(file).strip();

        assertThat(result.status()).isZero();
        assertThat(result.out()).isEqualTo("- hash: " + hash(token) + "\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(cli.run("token", "--of", file.toString()).out()).isEqualTo(result.out());
        golden.check(1, cli.run("token", "--out", file.toString()));
        assertThat(Files.readString(file).strip()).isEqualTo(token);
    }

    @Test
    void theTokenComesFromTheOptionThenTheEnvironmentThenTheProfile() throws IOException {
        Path option = Files.writeString(folder.resolve("option"), "by-option\n");
        Path variable = Files.writeString(folder.resolve("variable"), "by-file-of-variable");
        Path config = folder.resolve(".config").resolve("coordctl");
        Files.createDirectories(config);
        Files.writeString(folder.resolve("profile"), "by-profile");
        Files.writeString(config.resolve("config"), "token-file = ~/profile\n");
        cli.withHome(folder);

        cli.run("status");
        cli.with("COORDCTL_TOKEN_FILE", variable.toString()).run("status");
        cli.with("COORDCTL_TOKEN", "by-variable").run("status");
        cli.run("status", "--token-file", option.toString());

        assertThat(node.shown().stream().distinct())
                .containsExactly(
                        "Bearer by-profile", "Bearer by-file-of-variable", "Bearer by-variable", "Bearer by-option");
    }

    @Test
    void withoutATokenNoneIsSent() {
        cli.run("status");

        assertThat(node.shown()).isNotEmpty().containsOnly("");
    }

    @Test
    void aTokenIsReadAsEditorsAndShellsSaveIt() throws Exception {
        for (byte[] saved : List.of(
                "\uFEFFcoord_x\r\n".getBytes(StandardCharsets.UTF_8),
                "\uFEFFcoord_x\r\n".getBytes(StandardCharsets.UTF_16LE),
                "\"coord_x\"\n".getBytes(StandardCharsets.UTF_8))) {
            Path file = Files.write(folder.resolve("saved"), saved);

            golden.check(0, cli.run("token", "--of", file.toString()));
        }
    }

    @Test
    void anInvalidTokenIsRejectedAndNeverPrinted() throws IOException {
        Path bad = Files.writeString(folder.resolve("bad"), "two words");

        Result result = cli.run("status", "--token-file", bad.toString());
        assertThat(result.err()).contains(bad.toString()).doesNotContain("two words");
        golden.check(2, result);
        golden.check(2, cli.run("status", "--token-file", "/nonexistent"));
        assertThat(node.shown()).isEmpty();
    }

    private static String hash(String token) throws Exception {
        return "sha256:"
                + HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void standardOutputReceivesOnlyTheToken() {
        CliRunner runner = new CliRunner();

        CliRunner.Result result = runner.run("token", "--out", "-");

        assertThat(new String(runner.binaryOut(), StandardCharsets.US_ASCII)).matches("coord_[\\w-]{43}\n");
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).startsWith("- hash: sha256:");
    }
}
