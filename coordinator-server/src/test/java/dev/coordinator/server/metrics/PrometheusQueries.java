package dev.coordinator.server.metrics;

import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Series that Prometheus queries use, as far as nodes export them. */
final class PrometheusQueries {

    /** A name that is neither a function nor a label, with its label matchers. */
    private static final Pattern SERIES =
            Pattern.compile("\\b((?:coordinator|jvm|process)_[a-z_0-9]+)(?:\\{([^}]*)})?");

    private static final Pattern LABEL = Pattern.compile("([a-z_]+)\\s*(?:=~|!~|!=|=)");

    /** Labels that Prometheus or histograms add. */
    private static final Set<String> EVERYWHERE = Set.of("job", "instance", "le");

    private PrometheusQueries() {}

    /** Series and labels that a query uses and no node exports. */
    static List<String> unknown(String query, ExportedMetrics exported) {
        return SERIES.matcher(query)
                .results()
                .flatMap(series -> unknown(series, exported))
                .toList();
    }

    private static Stream<String> unknown(MatchResult series, ExportedMetrics exported) {
        String name = series.group(1);
        if (!exported.has(name)) {
            return Stream.of(name);
        }
        String labels = series.group(2) == null ? "" : series.group(2);
        return LABEL.matcher(labels)
                .results()
                .map(label -> label.group(1))
                .filter(label -> !EVERYWHERE.contains(label) && !exported.has(name, label))
                .map(label -> name + "{" + label + "}");
    }
}
