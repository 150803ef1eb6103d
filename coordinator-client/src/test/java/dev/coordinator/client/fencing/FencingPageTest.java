package dev.coordinator.client.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The guides contain the tested code. */
final class FencingPageTest {

    private static final Path MODULE = module();
    private static final String TESTS = "dev/coordinator/client";

    private static final String SOURCE =
            "class A {\n    // region b\n    int c() {\n        return 1;\n    }\n    // endregion\n}\n";

    private static final String BLOCK = "<!-- A.java: b -->\n```java\nint c() {\n    return 1;\n}\n```\n";

    /** {@code -Ddocs=write} updates the pages with the tested code. */
    @ParameterizedTest
    @CsvSource({
        "coordinator-client, client/fencing, guide/fencing.md reference/fencing-details.md",
        "coordinator-client, client/guide, guide/java.md",
        "coordinator-test, test/guide, guide/testing.md"
    })
    void pagesShowTheTestedCode(String module, String folder, String names) throws IOException {
        Map<String, String> regions = new TreeMap<>();
        for (String sources : List.of("src/test/java", "src/test/resources")) {
            Path place = MODULE.resolveSibling(module)
                    .resolve(sources)
                    .resolve("dev/coordinator")
                    .resolve(folder);
            if (Files.isDirectory(place)) {
                try (Stream<Path> files = Files.list(place)) {
                    for (Path file : files.toList()) {
                        if (!file.endsWith("FencingPageTest.java")) {
                            regions.putAll(
                                    DocumentedPage.regions(file.getFileName().toString(), Files.readString(file)));
                        }
                    }
                }
            }
        }
        StringBuilder text = new StringBuilder();
        for (String name : Pattern.compile(" ").splitAsStream(names).toList()) {
            Path page = MODULE.resolveSibling("docs").resolve(name);
            if (System.getProperty("docs", "").equals("write")) {
                Files.writeString(page, DocumentedPage.update(Files.readString(page), regions));
            }
            text.append(Files.readString(page));
        }

        assertThat(DocumentedPage.of(text.toString()).problems(regions))
                .as("%s", names)
                .isEmpty();
        assertThat(regions).isNotEmpty();
    }

    @Test
    void blockThatEqualsItsRegionIsAccepted() {
        assertThat(problems("Text.\n\n" + BLOCK)).isEmpty();
    }

    @Test
    void changedBlockIsReportedWithTheExpectedCode() {
        assertThat(problems("Text.\n\n" + BLOCK.replace("1", "2")))
                .singleElement()
                .asString()
                .startsWith("line 3: the block differs from the region A.java: b")
                .endsWith("int c() {\n    return 1;\n}\n");
    }

    @Test
    void blockOfNoRegionIsReported() {
        assertThat(problems(BLOCK + "```java\nint d;\n```\n"))
                .singleElement()
                .asString()
                .startsWith("line 7: say before the block");
        assertThat(problems(BLOCK + BLOCK.replace("A.java: b", "A.java: e")))
                .singleElement()
                .asString()
                .startsWith("line 7: there is no region A.java: e");
    }

    @Test
    void regionThatIsShownNowhereIsReported() {
        assertThat(problems("Text.\n")).containsExactly("the region A.java: b is not on the page");
    }

    @Test
    void proseNeedsNoRegion() {
        assertThat(problems(BLOCK + "```text\nPUT /entries/1\n```\n\n```\na\n```\n"))
                .isEmpty();
    }

    private static List<String> problems(String markdown) {
        return DocumentedPage.of(markdown).problems(DocumentedPage.regions("A.java", SOURCE));
    }

    private static Path module() {
        Path start = Path.of("").toAbsolutePath();
        return Stream.of(start, start.resolve("coordinator-client"))
                .filter(folder ->
                        Files.isDirectory(folder.resolve("src/test/java").resolve(TESTS)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no sources at or below " + start));
    }
}
