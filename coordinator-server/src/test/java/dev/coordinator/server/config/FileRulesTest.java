package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Structure and syntax of configuration files: each error names its position. */
final class FileRulesTest {

    @TempDir
    Path folder;

    @Test
    void unknownKeyIsRejectedWithASuggestion() throws IOException {
        assertThat(errors("raft:\n  elction_timeout: 1s\n"))
                .containsExactly("coordinator.yaml:10:3: raft.elction_timeout: unknown key; did you mean"
                        + " raft.election_timeout?");
    }

    @Test
    void keyInTheWrongSectionIsRejectedWithTheRightOne() throws IOException {
        assertThat(errors("election_timeout: 1s\n"))
                .containsExactly(
                        "coordinator.yaml:9:1: election_timeout: unknown key; did you mean raft.election_timeout?");
    }

    @Test
    void unknownKeyWithoutASimilarOneHasNoSuggestion() throws IOException {
        assertThat(errors("zebra: 1\n")).containsExactly("coordinator.yaml:9:1: zebra: unknown key");
    }

    @Test
    void duplicateKeyIsRejected() throws IOException {
        assertThat(errors("log:\n  level: info\n  level: warn\n"))
                .containsExactly("coordinator.yaml:11:3: log.level: is set twice, first on line 10; remove one");
    }

    @Test
    void duplicateSectionIsRejected() throws IOException {
        assertThat(errors("node: {}\n"))
                .containsExactly("coordinator.yaml:9:1: node: is set twice, first on line 1; remove one");
    }

    @Test
    void valueInPlaceOfASectionIsRejected() throws IOException {
        assertThat(errors("raft: fast\n"))
                .containsExactly("coordinator.yaml:9:7: raft: must be a section of keys, not \"fast\"");
    }

    @Test
    void listInPlaceOfAValueIsRejected() throws IOException {
        assertThat(errors("log:\n  level: [info]\n"))
                .containsExactly("coordinator.yaml:10:10: log.level: must be debug or info or warn, not a list");
    }

    @Test
    void keyWithoutAValueIsRejected() throws IOException {
        assertThat(errors("log:\n  level:\n"))
                .singleElement()
                .asString()
                .matches("coordinator.yaml:1\\d:\\d+: log.level: has no value; set one, or remove the key");
    }

    @Test
    void sectionWithoutKeysIsAccepted() throws Exception {
        assertThat(ConfigurationFile.leastAnd(folder, "log:\nraft:\n").load())
                .isEqualTo(ConfigurationFile.leastAnd(folder, "").load());
    }

    @Test
    void aliasesAreRejected() throws IOException {
        assertThat(errors("raft: &r\n  election_timeout: 1s\nqueue: *r\n"))
                .containsExactly(
                        "coordinator.yaml:9:7: anchors (&) and aliases (*) are not supported; write the value itself",
                        "coordinator.yaml:9:7: anchors (&) and aliases (*) are not supported; write the value itself");
    }

    @Test
    void keyThatIsNoTextIsRejected() throws IOException {
        assertThat(errors("? [a, b]\n: 1\n"))
                .containsExactly("coordinator.yaml:9:3: a key must be text, not a list or a section");
    }

    @Test
    void invalidYamlIsRejectedWithItsPosition() throws IOException {
        assertThat(ConfigurationFile.of(folder, "node:\n  id: [a\n").errors())
                .singleElement()
                .asString()
                .startsWith("coordinator.yaml:3:1: is not valid YAML: ");
    }

    @Test
    void secondDocumentIsRejected() throws IOException {
        assertThat(errors("---\nlog:\n"))
                .singleElement()
                .asString()
                .startsWith("coordinator.yaml:9:1: is not valid YAML: ");
    }

    @Test
    void fileWithOnlyAScalarIsRejected() throws IOException {
        assertThat(ConfigurationFile.of(folder, "hello\n").errors())
                .contains("coordinator.yaml:1:1: must be a section of keys, not \"hello\"");
    }

    @Test
    void missingFileIsTheOnlyError() throws IOException {
        ConfigurationFile file = ConfigurationFile.leastAnd(folder, "");
        Files.delete(folder.resolve("coordinator.yaml"));

        assertThat(file.errors()).containsExactly("coordinator.yaml: does not exist");
    }

    @Test
    void valueInAWindowsCodePageIsRejectedAndACommentIsAccepted() throws Exception {
        ConfigurationFile file = ConfigurationFile.leastAnd(folder, "");
        String text = ConfigurationFile.MIN + "log:\n  audit_file: /var/log/b\u00fcro.log\n";
        Files.write(folder.resolve("coordinator.yaml"), text.getBytes(StandardCharsets.ISO_8859_1));

        assertThat(file.errors())
                .first()
                .asString()
                .isEqualTo("coordinator.yaml:10:15: contains a character that is not UTF-8; save the file as UTF-8");

        text = "# f\u00fcr alle\n" + ConfigurationFile.MIN;
        Files.write(folder.resolve("coordinator.yaml"), text.getBytes(StandardCharsets.ISO_8859_1));

        assertThat(file.load().node().id()).isEqualTo("a");
    }

    @Test
    void byteOrderMarksAreAccepted() throws Exception {
        ConfigurationFile file = ConfigurationFile.leastAnd(folder, "");
        String text = "\uFEFF# f\u00fcr alle\n" + ConfigurationFile.MIN;
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Files.write(folder.resolve("coordinator.yaml"), text.getBytes(charset));

            assertThat(file.load().node().id()).as(charset.name()).isEqualTo("a");
        }
    }

    @Test
    void keyInItsSectionAndInDottedFormIsRejected() throws IOException {
        assertThat(errors("node.data_dir: /other\n"))
                .singleElement()
                .asString()
                .startsWith("coordinator.yaml:9:1: node.data_dir: is set twice, first at ")
                .endsWith("coordinator.yaml:3:3; remove one");
    }

    @Test
    void commaAtTheEndOfALineIsNotPartOfTheValue() throws Exception {
        NodeConfiguration read = ConfigurationFile.of(
                        folder, ConfigurationFile.MIN.replace("/data", "/data,").replace("id: c1", "id: c1,"))
                .load();

        assertThat(read.node().dataDir()).isEqualTo(Path.of("/data"));
        assertThat(read.cluster().id()).isEqualTo("c1");
    }

    @Test
    void tagsAreRejected() throws IOException {
        assertThat(errors("log:\n  audit_file: !env AUDIT\n"))
                .contains("coordinator.yaml:10:15: tags such as \"!env\" are not supported;"
                        + " write the value without a tag");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        listen: [::1]:7400     | an IPv6 address needs quotes: "[::1]:7400"
        listen: [fe80::1%eth0]:7400 | an IPv6 address needs quotes: "[fe80::1%eth0]:7400"
        hosts: [*]             | a value that begins with * needs quotes: "*"
        hosts: *.example       | a value that begins with * needs quotes: "*.example"
        hosts: [${HOST}]       | a value with ${...} needs quotes
        hosts: @console        | a value that begins with a special character such as @ needs quotes
        hosts: a: b            | a value with a colon and a space needs quotes
        hosts: [a, b],         | remove the comma at the end of the line, or close the bracket around it
        ```                    | remove the line with ```
        """)
    void commonYamlMistakesAreExplained(String line, String remedy) throws IOException {
        assertThat(errors("http:\n  " + line + "\n"))
                .singleElement()
                .asString()
                .endsWith("is not valid YAML: " + remedy);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        log:/  level:~info                | 10:9
        log:/  level:~info/  format: text | 10:9
        log:/  level~: info               | 10:8
        log:/~~level: info                | 10:1
        log: {level:~info}                | 9:13
        log:~/  level: info               | 9:5
        """)
    void noBreakSpaceIsNamedAsTheCauseOfErrors(String lines, String place) throws IOException {
        assertThat(errors(lines.replace('/', '\n').replace('~', '\u00A0') + "\n"))
                .first()
                .asString()
                .startsWith("coordinator.yaml:" + place + ": replace this no-break space");
    }

    @Test
    void noBreakSpaceInAValueOrCommentIsNoError() throws IOException {
        assertThat(ConfigurationFile.leastAnd(folder, "log:\n  audit_file: /var/log/a\u00A0b\n")
                        .load()
                        .log()
                        .auditFile())
                .isPresent();
        assertThat(errors("# a\u00A0b\nlog: {level: loud}\n"))
                .singleElement()
                .asString()
                .contains("log.level");
    }

    @Test
    void wrongKindOfFileIsRejectedInAFewLines() throws IOException {
        String entries = IntStream.range(0, 50_000)
                .mapToObj(number -> "entry" + number + ": v\n")
                .collect(Collectors.joining());

        assertThat(ConfigurationFile.of(folder, entries).errors())
                .hasSize(ConfigErrors.MAX_SHOWN + 1)
                .endsWith("coordinator.yaml: and 49984 more errors; is this the right file?");
    }

    @Test
    void excessiveNestingIsRejected() throws IOException {
        assertThat(ConfigurationFile.of(folder, "[".repeat(500_000)).errors())
                .containsExactly("coordinator.yaml: must not have more than 16 levels of lists and sections");
    }

    @Test
    void fileAboveOneMebibyteIsRejected() throws IOException {
        assertThat(ConfigurationFile.of(folder, "#".repeat((1 << 20) + 1)).errors())
                .containsExactly("coordinator.yaml: must be no longer than 1MiB");
    }

    @Test
    void emptyFileLacksTheRequiredKeys() throws IOException {
        assertThat(ConfigurationFile.of(folder, "").errors())
                .containsExactly(
                        "coordinator.yaml: node.id: is required; set it in the file, or set COORDINATOR_NODE_ID",
                        "coordinator.yaml: node.data_dir: is required; set it in the file, or set"
                                + " COORDINATOR_NODE_DATA_DIR",
                        "coordinator.yaml: cluster.id: is required; set it in the file, or set"
                                + " COORDINATOR_CLUSTER_ID",
                        "coordinator.yaml: cluster.nodes: is required; set it in the file, or set"
                                + " COORDINATOR_CLUSTER_NODES");
    }

    @Test
    void allErrorsOfAllSourcesAreReportedTogether() throws IOException {
        List<String> errors = ConfigurationFile.leastAnd(folder, "zebra: 1\nlog:\n  level: loud\n")
                .errors(Map.of("COORDINATOR_SHUTDOWN_GRACE", "10"), "queue.max_bytes=1MiB", "nonsense");

        assertThat(errors)
                .containsExactly(
                        "coordinator.yaml:9:1: zebra: unknown key",
                        "--set: must be key=value, not \"nonsense\"",
                        "coordinator.yaml:11:10: log.level: must be debug or info or warn, not \"loud\"",
                        "COORDINATOR_SHUTDOWN_GRACE: shutdown.grace: must be a duration such as 500ms, 30s, 2m or 1h,"
                                + " not \"10\"",
                        "--set: queue.max_bytes: must be from 16MiB to 1GiB, not 1MiB");
    }

    private List<String> errors(String more) throws IOException {
        return ConfigurationFile.leastAnd(folder, more).errors();
    }
}
