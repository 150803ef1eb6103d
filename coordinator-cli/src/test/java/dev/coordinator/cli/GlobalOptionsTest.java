package dev.coordinator.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class GlobalOptionsTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    @TempDir
    Path home;

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner();

    GlobalOptionsTest() {
        node.answers(PoolServiceGrpc.getListPoolsMethod(), question -> ListPoolsResponse.getDefaultInstance());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void theCommandLineOverridesTheEnvironment() {
        cli.with("COORDCTL_ENDPOINTS", FakeNode.nowhere());

        assertThat(cli.run("pools", "--endpoints", node.address()).status()).isZero();
        assertThat(cli.run("--endpoints", node.address(), "pools").status()).isZero();
        assertThat(cli.run("pools").status()).isEqualTo(4);
    }

    @Test
    void theEnvironmentOverridesTheDefaultProfile() throws IOException {
        config("endpoints = " + FakeNode.nowhere());

        assertThat(cli.at(node).run("pools").status()).isZero();
    }

    @Test
    void aProfileOfTheCommandLineOverridesTheEnvironment() throws IOException {
        config("[here]", "# ours", "endpoints = " + node.address(), "output = json", "timeout = 30s");
        cli.with("COORDCTL_ENDPOINTS", FakeNode.nowhere());

        Result result = cli.run("pools", "--profile", "here");

        assertThat(result.status()).isZero();
        assertThat(result.out()).startsWith("{");
        assertThat(node.requests(ListPoolsRequest.class)).hasSize(1);
    }

    @Test
    void theEnvironmentCanChooseAProfile() throws IOException {
        config("[here]", "endpoints = " + node.address());

        assertThat(cli.with("COORDCTL_PROFILE", "here").run("pools").status()).isZero();
    }

    @Test
    void anHttpsUrlIsAnEndpointWithTls() {
        assertThat(cli.run("pools", "--endpoints", "https://" + node.address() + "/")
                        .status())
                .isEqualTo(4);
    }

    @Test
    void anUnknownProfileIsAUsageError() throws IOException {
        config("endpoints = a");

        golden.check(2, cli.run("pools", "--profile", "there"));
    }

    @Test
    void anErrorInAProfileIsReportedWithFileAndLine() throws IOException {
        for (String line : List.of(
                "endpoint = a",
                "colour = no",
                "endpoints",
                "timeout = soon",
                "output = xml",
                "ca =",
                "token-file=''")) {
            Path file = config("# mine", line);
            Result result = cli.run("pools", "--endpoints", node.address());

            assertThat(result.err()).contains(file + ":2: ");
            golden.check(2, result);
        }
    }

    @Test
    void anInvalidOptionIsReportedWithItsName() {
        cli.at(node);
        for (String option : List.of("--timeout=5", "--timeout=0s", "--output=yaml", "--limit=0")) {
            golden.check(2, cli.run("pools", option));
        }
        for (String endpoint : List.of("a:b", "a:70000", "unix:a", "a b")) {
            golden.check(2, cli.run("pools", "--endpoints", endpoint));
        }
    }

    @ParameterizedTest
    @MethodSource("savedForms")
    void aProfileIsReadAsEditorsSaveIt(String form, String text, Charset charset) throws IOException {
        Path file = config();
        Files.write(file, text.replace("NODE", node.address()).getBytes(charset));

        Result result = cli.run("pools");

        assertThat(result.status()).as("%s: %s", form, result).isZero();
        assertThat(node.requests(ListPoolsRequest.class)).hasSize(1);
    }

    static Stream<Arguments> savedForms() {
        String line = "endpoints = NODE\n";
        return Stream.of(
                Arguments.of("byte-order mark", "\uFEFF" + line, UTF_8),
                Arguments.of("UTF-16, little-endian", "\uFEFF" + line, UTF_16LE),
                Arguments.of("UTF-16, big-endian", "\uFEFF" + line, UTF_16BE),
                Arguments.of("Windows' ends of lines", "# mine\r\n" + line.replace("\n", "\r\n"), UTF_8),
                Arguments.of("spaces at the end", line.replace("\n", " \t\n"), UTF_8),
                Arguments.of("a space that doesn't break", "endpoints\u00A0=\u00A0NODE\u00A0\n", UTF_8),
                Arguments.of("quotes", "endpoints = \"NODE\"\n", UTF_8),
                Arguments.of("single quotes", "endpoints='NODE'", UTF_8),
                Arguments.of("Windows-1252 in a comment", "# f\u00FCr M\u00FCnchen\n" + line, ISO_8859_1));
    }

    @Test
    void aProfileMustBeInUtf8() throws IOException {
        Path file = config();
        Files.write(file, "endpoints = a\nca = /etc/j\u00FCrgen/ca.pem\n".getBytes(ISO_8859_1));

        golden.check(2, cli.run("pools"));
    }

    @Test
    void variablesMayHaveQuotesAndLineEnds() {
        cli.with("COORDCTL_ENDPOINTS", "\"" + node.address() + "\"\r");

        assertThat(cli.run("pools").status()).isZero();
    }

    @Test
    void withoutAHomeDirectoryOnlyPathsBelowItAreRejected() {
        cli.withHome(Path.of("?")).at(node);

        assertThat(cli.run("pools").status()).isZero();
        golden.check(2, cli.run("pools", "--profile", "here"));
        golden.check(2, cli.run("pools", "--ca", "~/ca.pem"));
    }

    private Path config(String... lines) throws IOException {
        Path file = home.resolve(".config/coordctl/config");
        Files.createDirectories(file.getParent());
        Files.write(file, List.of(lines));
        cli.withHome(home);
        return file;
    }
}
