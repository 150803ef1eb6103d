package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ConnectionFileTest {

    private static final String TOKEN = "coord_" + "s3cret".repeat(7);
    private static final String TEXT = "# Connection file of orders. Keep it secret: it has a token.\n"
            + "endpoints = n1:7400,[fd00::2]:7400\nurls = https://n1:7402,https://[fd00::2]:7402\ntoken = " + TOKEN
            + "\n-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n";

    @TempDir
    private Path folder;

    static Stream<String> changedTexts() {
        return Stream.of(
                TEXT,
                TEXT.replace('\n', '\r'),
                TEXT.replace("\n", "\n\uFEFF"),
                TEXT.replace("\n", "\n    "),
                TEXT.replace('\n', ' '),
                '"' + TEXT.replace("\n", "\\n") + '"',
                TEXT.replace(TOKEN, "'" + TOKEN + "'"),
                Base64.getMimeEncoder().encodeToString(TEXT.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @MethodSource("changedTexts")
    void contentIsReadAsEditorsAndSecretStoresChangeIt(String text) throws IOException {
        Path path = Files.writeString(folder.resolve("orders.connection"), text);

        for (ConnectionFile file : List.of(ConnectionFile.of(text), ConnectionFile.of(path.toString()))) {
            assertThat(file.endpoints()).containsExactly(new TcpEndpoint("n1", 7400), new TcpEndpoint("fd00::2", 7400));
            assertThat(file.token().get()).isEqualTo(TOKEN);
            assertThat(file + " " + file.tls()).doesNotContain(TOKEN);
        }
    }

    @Test
    @FullTier("starts mkfifo")
    void aPipeServesSeveralClients() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Process writer = new ProcessBuilder("sh", "-c", "printf %s \"$1\" >\"$0\"", pipe.toString(), TEXT).start();
        try {
            assertThat(ConnectionFile.read(pipe).token().get()).isEqualTo(TOKEN);
            assertThat(ConnectionFile.read(pipe).tls().authoritiesPem()).isPresent();
        } finally {
            writer.destroy();
        }
    }

    @Test
    void sitesAreOptionalAndOneForEachNode() {
        ConnectionFile file = ConnectionFile.of("site = fra\nnode_sites = ams, fra\n" + TEXT);

        assertThat(file.site()).contains("fra");
        assertThat(file.nodeSites()).containsExactly("ams", "fra");
        assertThat(ConnectionFile.of(TEXT).site()).isEmpty();
        assertThat(ConnectionFile.of(TEXT).nodeSites()).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectionFile.of("node_sites = ams\n" + TEXT))
                .withMessageContaining("node_sites has 1 entries, but endpoints has 2");
    }

    @Test
    void noFailureShowsATokenOrKeyThatWasGivenInTheWrongPlace() {
        String key = "-----BEGIN PRIVATE KEY-----\ns3cret\n-----END PRIVATE KEY-----";
        for (String value : List.of(TOKEN, key, TEXT.substring(0, TEXT.indexOf("-----")))) {
            for (ThrowingCallable use : List.<ThrowingCallable>of(
                    () -> ConnectionFile.of(value),
                    () -> ConnectionFile.read(Path.of(value)),
                    () -> Endpoint.parseAll(value),
                    () -> ClientToken.inFile(Path.of(value)).get(),
                    () -> ClientTls.trusting(Path.of(value)).credentials())) {
                assertThat(Throwables.getStackTraceAsString(catchThrowable(use)))
                        .doesNotContain("s3cret");
            }
        }
    }
}
