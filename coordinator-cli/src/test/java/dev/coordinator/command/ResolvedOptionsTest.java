package dev.coordinator.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.cli.CliRunner;
import io.grpc.ChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ResolvedOptionsTest {

    @TempDir
    Path directory;

    private final GlobalOptions given = new GlobalOptions();
    private Path authority;
    private ResolvedOptions options;

    @BeforeEach
    void trust() {
        new CliRunner().run("certs", directory.resolve("pki").toString(), "--client", "ops");
        authority = directory.resolve("pki/ca.crt");
        given.ca = authority.toString();
        options = new ResolvedOptions(given, Map.of(), directory);
    }

    /** For connections that are made while files are being replaced. */
    @Test
    void laterConnectionsUseTheFilesThatWereRead() throws IOException {
        ChannelCredentials first = options.channelCredentials();
        Files.delete(authority);

        assertThat(options.channelCredentials()).isSameAs(first);
    }

    @Test
    void invalidFilesAreAnErrorAtFirst() throws IOException {
        Files.writeString(authority, "no certificate");

        assertThatThrownBy(options::channelCredentials)
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("ca.crt");
    }
}
