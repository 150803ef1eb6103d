package dev.coordinator.server;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rules for the source of all modules. A failure names the file, the line and the rule. */
final class SourceRulesTest {

    private static final List<JavaSource> SOURCES = JavaSource.allBelow(root());

    @Test
    void everyModuleIsChecked() {
        assertThat(SOURCES)
                .extracting(source -> source.path().substring(0, source.path().indexOf('/')))
                .contains("coordinator-client", "coordinator-server", "coordinator-cli");
    }

    @Test
    void everyPackageIsDescribedAndNullMarked() {
        assertThat(SourceRules.describedPackages(SOURCES)).isEmpty();
    }

    /** So that a search for a class finds exactly one. */
    @Test
    void namesOfTypesAreUnique() {
        Pattern declaration = Pattern.compile("(?m)^ *(?:[a-z-]+ )*(?:class|record|enum|@?interface) ([A-Z]\\w*)");
        Map<String, Long> counts = SOURCES.stream()
                .filter(source -> !source.isTest())
                .flatMap(source -> declaration.matcher(source.text()).results())
                .collect(groupingBy(match -> match.group(1), counting()));

        // The glossary has one word for this case of CommandResult and of MembershipResult.
        assertThat(counts.entrySet()).filteredOn(name -> name.getValue() > 1).containsOnly(Map.entry("Rejected", 2L));
    }

    @Test
    void nothingIsLeftUnfinished() {
        inEachFile(SourceRules::finished);
    }

    @Test
    void noPathIsSpecificToOneMachine() {
        inEachFile(SourceRules::noAbsolutePath);
    }

    @Test
    void noTestSleeps() {
        inEachFile(SourceRules::noSleepInTests);
    }

    @Test
    void noTestIsDisabled() {
        inEachFile(SourceRules::noDisabledTest);
    }

    private static void inEachFile(Function<JavaSource, Stream<String>> rule) {
        assertThat(SOURCES.stream().flatMap(rule)).isEmpty();
    }

    private static Path root() {
        Path start = Path.of("").toAbsolutePath();
        return Stream.iterate(start, folder -> folder != null, Path::getParent)
                .filter(folder -> Files.isDirectory(folder.resolve(".mvn")))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no .mvn folder at or above " + start));
    }
}
