package dev.coordinator.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Checks that alerts use exported metrics, have a severity and a remedy, and fire when they should. */
@Tag("integration")
final class AlertRulesTest {

    private static final Path RULES = Path.of("..", "deploy", "prometheus", "alerts.yml");
    private static final Path TESTS = RULES.resolveSibling("alerts.test.yml");
    private static final Path EXAMPLE = RULES.resolveSibling("prometheus.yml");

    private static final Pattern PAGE = Pattern.compile("docs/[a-z/-]+\\.md");

    @TempDir
    Path folder;

    @Test
    void rulesUseOnlyExportedMetrics() throws IOException {
        ExportedMetrics exported = new ExportedMetrics();

        assertThat(rules())
                .allSatisfy(rule -> assertThat(PrometheusQueries.unknown(rule.expression(), exported))
                        .isEmpty());
    }

    @Test
    void everyAlertHasASeverityAndARemedy() throws IOException {
        assertThat(rules()).allSatisfy(rule -> {
            assertThat(rule.severity()).isIn("page", "ticket", "info");
            assertThat(rule.summary()).isNotBlank();
            assertThat(rule.description()).endsWith(".");
            assertThat(PAGE.matcher(rule.description()).results().map(page -> Path.of("..", page.group())))
                    .allSatisfy(page -> assertThat(page).exists());
        });
    }

    @Test
    void everyAlertHasATestInWhichItFires() throws IOException {
        String tests = Files.readString(TESTS);

        assertThat(rules())
                .extracting(Rule::name)
                .allSatisfy(name -> assertThat(tests).contains("alertname=\"" + name + "\""));
    }

    @Test
    @FullTier("needs promtool")
    void promtoolAcceptsTheRulesAndTheirTestsPass() throws Exception {
        assertThat(promtool("check", "rules", RULES)).contains("SUCCESS");
        assertThat(promtool("check", "config", EXAMPLE)).contains("SUCCESS");
        assertThat(promtool("test", "rules", TESTS)).contains("SUCCESS");
    }

    /** Output of a successful run of promtool. */
    private String promtool(String verb, String what, Path file) throws IOException, InterruptedException {
        Path output = folder.resolve("promtool.txt");
        ProcessBuilder builder = new ProcessBuilder(
                        InstalledTools.require("promtool").toString(), verb, what, file.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("GOGC", "800"); // Otherwise it mostly collects garbage.
        Process process = builder.start();
        if (!process.waitFor(5, TimeUnit.MINUTES)) {
            process.destroyForcibly().waitFor();
        }
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        return Files.readString(output);
    }

    static List<Rule> rules() throws IOException {
        Object file = new Load(LoadSettings.builder().build()).loadFromString(Files.readString(RULES));
        return list(file, "groups").stream()
                .flatMap(group -> list(group, "rules").stream())
                .map(Rule::of)
                .toList();
    }

    private static List<?> list(Object map, String key) {
        return (List<?>) Objects.requireNonNull(((Map<?, ?>) map).get(key));
    }

    private static String text(Object map, String key) {
        return String.valueOf(((Map<?, ?>) map).get(key));
    }

    record Rule(String name, String expression, String severity, String summary, String description) {

        static Rule of(Object rule) {
            Object annotations = Objects.requireNonNull(((Map<?, ?>) rule).get("annotations"));
            return new Rule(
                    text(rule, "alert"),
                    text(rule, "expr"),
                    text(Objects.requireNonNull(((Map<?, ?>) rule).get("labels")), "severity"),
                    text(annotations, "summary"),
                    text(annotations, "description"));
        }
    }
}
