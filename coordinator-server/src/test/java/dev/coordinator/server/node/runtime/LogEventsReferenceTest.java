package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.server.GeneratedPart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the reference of log events equals the source, and that every log line has an event. */
final class LogEventsReferenceTest {

    /** Sources of the node, and of the gateway that serves HTTP for it. */
    private static final List<Path> SOURCES = List.of(
            Path.of("src", "main", "java"),
            Path.of("..", "coordinator-common", "src", "main", "java"),
            Path.of("..", "coordinator-gateway", "src", "main", "java"));

    private static final Pattern EVENT = Pattern.compile("\"event=([a-z][a-z-]*)");
    private static final Pattern CALL = Pattern.compile("LOG\\s*\\.(trace|debug|info|warn|error)\\(\\s*(\"event=)?");
    private static final Pattern CALL_OF_ONE = Pattern.compile("LOG\\s*\\.([a-z]+)\\(\\s*\"event=([a-z][a-z-]*)[ \"]");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| ([a-z]*) \\| (.+) \\|$");

    /** Classes that log an event from a variable. */
    private static final Set<String> WITH_VARIABLE_EVENTS = Set.of(
            "ChangeLogger.java", "ClusterOperationEndpoint.java", "ClusterMembershipService.java", "RaftNode.java");

    /** Levels come from the source; meanings are written in the page. */
    @Test
    void pageHasEveryEventWithItsLevelAndMeaning() {
        GeneratedPart table = GeneratedPart.of("log-events.md", "events");
        Map<String, String> levels = new TreeMap<>();
        Map<String, String> meanings = new TreeMap<>();
        ROW.matcher(table.text()).results().forEach(row -> {
            levels.put(row.group(1), row.group(2));
            meanings.put(row.group(1), row.group(3));
        });
        Map<String, String> logged = logged(levels);

        assertThat(logged).hasSizeGreaterThan(60);
        assertThat(logged.keySet()).as("write a meaning for each event").isEqualTo(meanings.keySet());
        table.check(logged.entrySet().stream()
                .map(event ->
                        "| `%s` | %s | %s |".formatted(event.getKey(), event.getValue(), meanings.get(event.getKey())))
                .collect(Collectors.joining("\n", "| event | level | meaning |\n|---|---|---|\n", "")));
    }

    /** Event → level in the source; events that are logged from a variable keep the level of the page. */
    private static Map<String, String> logged(Map<String, String> documented) {
        Map<String, String> logged = new TreeMap<>();
        sources()
                .flatMap(source -> EVENT.matcher(source.text()).results())
                .map(found -> found.group(1))
                .forEach(event -> logged.put(event, documented.getOrDefault(event, "")));
        sources()
                .flatMap(source -> CALL_OF_ONE.matcher(source.text()).results())
                .forEach(call -> logged.put(call.group(2), call.group(1)));
        for (ChangeKind kind : ChangeKind.values()) {
            logged.put(ChangeLogger.toLogText(kind), ChangeLogger.isLoggedAtInfo(kind) ? "info" : "debug");
        }
        return logged;
    }

    /** So that lines can be looked up and filtered by event. */
    @Test
    void everyLineBeginsWithItsEvent() {
        assertThat(sources()
                        .filter(source -> !WITH_VARIABLE_EVENTS.contains(source.name()))
                        .flatMap(Source::linesWithoutEvent))
                .isEmpty();
    }

    private record Source(String name, String text) {

        Stream<String> linesWithoutEvent() {
            return CALL.matcher(text)
                    .results()
                    .filter(call -> call.group(2) == null)
                    .map(call -> name + ": " + text.substring(call.start(), text.indexOf('\n', call.end())));
        }
    }

    private static Stream<Source> sources() {
        return SOURCES.stream().flatMap(LogEventsReferenceTest::sources);
    }

    private static Stream<Source> sources(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files
                    .filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .map(LogEventsReferenceTest::read)
                    .toList()
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Source read(Path file) {
        try {
            return new Source(file.getFileName().toString(), Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
