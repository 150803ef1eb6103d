package dev.coordinator.client;

import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.SearchDepth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Written and random sequences of ticks, inner calls, slow nodes, handovers and shutdowns, on all four clients. */
final class WrapperSearchTest {

    private static final Path SCENARIOS = Path.of("..", "clients", "conformance", "wrapper-scenarios.txt");
    private static final List<String> CALLS =
            List.of("tick=0", "tick=1", "inner=0", "inner=1", "end", "end-oldest", "fail");
    private static final List<String> PAUSES = List.of("pass=1", "pass=2", "pass=4", "pass=11");
    private static final List<String> CHANGES =
            List.of("slow", "fast", "fast", "taken", "free", "switchover", "unelectable", "electable", "close");

    @Test
    @Tag("search")
    void javaClientKeepsTheRules() throws IOException {
        try (WrapperDriver driver = new JavaWrapperDriver()) {
            search(driver);
        }
    }

    /** Not in the stage "search", which needs no other tools. */
    @FullTier("runs Python, Node.js and Go")
    @ParameterizedTest
    @EnumSource
    void clientKeepsTheRules(ProcessWrapperDriver.Language language, @TempDir Path folder) throws Exception {
        try (WrapperDriver driver = new ProcessWrapperDriver(language, folder)) {
            search(driver);
        }
    }

    private static void search(WrapperDriver driver) throws IOException {
        Files.readAllLines(SCENARIOS).stream()
                .skip(1)
                .map(line -> line.split(": ", 2))
                .forEach(scenario -> WrapperRun.check(driver, scenario[0], scenario[1]));
        for (int seed = 1; seed <= SearchDepth.times(30); seed++) {
            WrapperRun.check(driver, "seed " + seed, steps(seed));
        }
    }

    static String steps(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> steps = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            List<String> kind = List.of(CALLS, CALLS, CALLS, PAUSES, CHANGES).get(random.nextInt(5));
            steps.add(kind.get(random.nextInt(kind.size())));
        }
        steps.add(random.nextInt(10), "fast");
        return String.join(" ", steps);
    }
}
