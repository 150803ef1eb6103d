package dev.coordinator.server.metrics;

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
        List<String> lines = new ArrayList<>();
        for (AlertRulesTest.Rule rule : AlertRulesTest.rules()) {
            // An alert has one rule for each of its severities.
            if (!lines.contains("### " + rule.name())) {
                lines.addAll(List.of("### " + rule.name(), ""));
            }
            lines.addAll(List.of(rule.description() + " (`" + rule.severity() + "`)", ""));
        }
        GeneratedPart.of("metrics.md", "alerts").check(String.join("\n", lines).stripTrailing());
    }
}
