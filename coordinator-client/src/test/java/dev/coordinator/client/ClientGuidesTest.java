package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The recipes and the guide to the clients in other languages show parts of programs that tests run. */
final class ClientGuidesTest {

    private static final Path ROOT = Path.of("..");
    private static final Path GUIDES = ROOT.resolve("docs/guide");
    private static final Pattern CODE =
            Pattern.compile("(?:<!-- (\\S+) -->\\n)?```(?:python|js|go|java)\\n(.*?)```", Pattern.DOTALL);

    /** {@code <!-- FILE -->} before a block names the file that contains it. */
    @ParameterizedTest
    @ValueSource(strings = {"checkpoints.md", "migrate.md", "node.md", "python.md", "recipes.md"})
    void codeIsPartOfATestedFile(String page) throws IOException {
        List<MatchResult> blocks =
                CODE.matcher(Files.readString(GUIDES.resolve(page))).results().toList();
        assertThat(blocks).isNotEmpty();
        for (MatchResult block : blocks) {
            assertPartOfItsFile(block);
        }
    }

    @Test
    void firstExampleForGoIsPartOfATestedFile() throws IOException {
        assertPartOfItsFile(CODE.matcher(Files.readString(GUIDES.resolve("go.md")))
                .results()
                .findFirst()
                .orElseThrow());
    }

    private static void assertPartOfItsFile(MatchResult block) throws IOException {
        assertThat(block.group(1)).as(block.group(2)).isNotNull();
        List<String> file = Files.readAllLines(ROOT.resolve(block.group(1)));
        int length = (int) block.group(2).lines().count();
        assertThat(IntStream.rangeClosed(0, file.size() - length)
                        .mapToObj(first -> String.join("\n", file.subList(first, first + length)))
                        .map(lines -> lines.stripIndent() + "\n"))
                .as("%s should contain\n%s", block.group(1), block.group(2))
                .contains(block.group(2));
    }
}
