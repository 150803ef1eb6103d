package dev.coordinator.server.metrics;

import static java.util.stream.Collectors.joining;

import dev.coordinator.server.GeneratedPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the reference of metrics and alerts equals the one generated from exported metrics and alert rules. */
final class MetricsReferenceTest {

    @Test
    void pageHasEveryMetricWithItsHelp() {
        List<String> lines = new ArrayList<>(List.of("| metric | kind | meaning |", "|---|---|---|"));
        ExportedMetrics exported = new ExportedMetrics();
        exported.documented()
                .forEach((name, kind) -> lines.add(
                        "| `%s` | %s | %s |".formatted(name, kind, exported.help(name.replaceAll("\\{.*", "")))));
        GeneratedPart.of("metrics.md", "metrics").check(String.join("\n", lines));
    }

    @Test
    void pageHasEveryAlert() throws IOException {
        List<AlertRulesTest.Rule> rules = AlertRulesTest.rules();
        List<String> lines = new ArrayList<>(List.of("| severity | alerts |", "|---|---|"));
        for (String severity :
                rules.stream().map(AlertRulesTest.Rule::severity).distinct().toList()) {
            String names = rules.stream()
                    .filter(rule -> rule.severity().equals(severity))
                    .map(rule -> "`" + rule.name() + "`")
                    .collect(joining(", "));
            lines.add("| `%s` | %s |".formatted(severity, names));
        }
        GeneratedPart.of("metrics.md", "alerts").check(String.join("\n", lines));
    }
}
