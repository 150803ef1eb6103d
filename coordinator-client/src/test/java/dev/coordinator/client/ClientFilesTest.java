package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client files may have a Windows format: a byte-order mark, CRLF, or UTF-16. */
final class ClientFilesTest {

    @TempDir
    Path folder;

    @Test
    void tokenIsReadHoweverItWasSaved() throws IOException {
        for (byte[] saved : savedOnWindows("coord_secret\n")) {
            assertThat(ClientToken.inFile(Files.write(folder.resolve("token"), saved))
                            .get())
                    .isEqualTo("coord_secret");
        }
    }

    @Test
    void aCommentAfterAValueIsNoPartOfIt() {
        assertThat(new ConnectionText("# orders\nsite = fra  # moved\n").value("site"))
                .contains("fra");
    }

    @Test
    void anotherEncodingIsNamed() throws IOException {
        Map<String, String> named = Map.of(
                "UTF-16LE", "UTF-16 without a byte-order mark",
                "UTF-16BE", "UTF-16 without a byte-order mark",
                "X-UTF-32LE-BOM", "UTF-32",
                "windows-1252", "Windows-1252");
        for (Map.Entry<String, String> each : named.entrySet()) {
            Path file = Files.write(
                    folder.resolve("app.connection"), "site = k\u00F6ln\n".getBytes(Charset.forName(each.getKey())));

            assertThatThrownBy(() -> ConnectionFile.read(file))
                    .hasMessageContainingAll("app.connection", each.getValue());
        }
    }

    @Test
    void fileWithoutATokenIsNamed() throws IOException {
        Path file = Files.writeString(folder.resolve("ops.token"), "two words");
        assertThatThrownBy(ClientToken.inFile(file)::get)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ops.token")
                .hasMessageNotContaining("words");
    }

    @Test
    void certificateIsReadHoweverItWasSaved() throws IOException {
        String pem;
        try (InputStream in = ClientTls.class.getResourceAsStream("named.pem")) {
            pem = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
        for (byte[] saved : savedOnWindows(pem)) {
            Path file = Files.write(folder.resolve("ca.crt"), saved);
            assertThat(ClientTls.trusting(file).context().getProtocol()).isEqualTo("TLSv1.3");
        }
    }

    private static byte[][] savedOnWindows(String text) {
        String marked = "\ufeff" + text.replace("\n", "\r\n");
        return new byte[][] {
            marked.getBytes(StandardCharsets.UTF_8),
            marked.getBytes(StandardCharsets.UTF_16LE),
            marked.getBytes(StandardCharsets.UTF_16BE)
        };
    }
}
