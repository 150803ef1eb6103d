package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the tests of the clients in other languages by the usual command of each, and prints how many cases of
 * clients/conformance each client passes.
 */
final class ClientsTest {

    private static final Map<String, String> TABLE = new TreeMap<>();

    @TempDir
    Path folder;

    /** @param passed pattern of the line that reports a case as passed */
    record Language(String title, String folder, List<String> command, UnaryOperator<String> passed) {

        private boolean passes(ConformanceCase conformanceCase, String output) {
            return Pattern.compile("(?m)^" + passed.apply(conformanceCase.name()) + "$")
                    .matcher(output)
                    .find();
        }

        @Override
        public String toString() {
            return title;
        }
    }

    static List<Language> clientPassesItsTestsAndAllCases() {
        return List.of(
                new Language(
                        "Python",
                        "python",
                        List.of("python3", "-m", "unittest", "-v"),
                        name -> Pattern.quote(name + " ... ok")),
                new Language(
                        "Node.js",
                        "node",
                        List.of("node", "--test", "--test-reporter=tap"),
                        name -> " *ok \\d+ - " + Pattern.quote(name)),
                new Language(
                        "Go",
                        "go",
                        List.of("go", "test", "-count=1", "-v", "./..."),
                        name -> " *--- PASS: TestConformance/" + Pattern.quote(name.replace(' ', '_')) + " .*"));
    }

    @Execution(ExecutionMode.CONCURRENT) // They mostly wait.
    @FullTier("runs Python, Node.js and Go")
    @ParameterizedTest
    @MethodSource
    void clientPassesItsTestsAndAllCases(Language language) throws Exception {
        List<String> command = new ArrayList<>(language.command());
        command.set(0, InstalledTools.require(command.get(0)).toString());
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(Path.of("..", "clients", language.folder()).toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        configureGo(builder, folder);
        Process process = builder.start();
        if (!process.waitFor(5, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        String printed = Files.readString(output);

        List<ConformanceCase> cases = ConformanceCase.readAll();
        List<ConformanceCase> failed =
                cases.stream().filter(each -> !language.passes(each, printed)).toList();
        report(language.title(), cases.size() - failed.size(), cases.size());
        assertThat(process.exitValue()).as(printed).isZero();
        assertThat(failed).as(printed).isEmpty();
    }

    @Test
    void javaClientPassesAllCases() throws IOException {
        List<ConformanceCase> cases = ConformanceCase.readAll();
        List<String> failures = new ArrayList<>();
        for (ConformanceCase each : cases) {
            try {
                ConformanceRun.of(each);
            } catch (AssertionError e) {
                failures.add(e.getMessage());
            }
        }
        report("Java", cases.size() - failures.size(), cases.size());
        assertThat(failures).isEmpty();
    }

    static void configureGo(ProcessBuilder builder, Path folder) {
        builder.environment()
                .put("GOCACHE", Path.of("target", "go-cache").toAbsolutePath().toString());
        builder.environment().put("GOPROXY", "off");
        builder.environment().put("GOPATH", folder.resolve("go").toString()); // Its default needs HOME.
    }

    private static synchronized void report(String client, int passed, int cases) {
        TABLE.put(client, "%-8s %d of %d".formatted(client, passed, cases));
    }

    @AfterAll
    static void printTable() {
        System.out.println(
                "Cases of clients/conformance that each client passes:\n" + String.join("\n", TABLE.values()));
    }
}
