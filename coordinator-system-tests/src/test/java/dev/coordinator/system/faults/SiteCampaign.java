package dev.coordinator.system.faults;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The long run {@code site-layouts}; {@code contributing/fault-runs.md} lists the options.
 *
 * <p>In each layout of {@code SiteLayout}, it reads the verdict for each site, cuts that site off, and observes whether
 * a leader lasts and which pools have a primary. It also runs a drill there and back, and another in which the
 * preferred site fails.
 */
@Tag("site-layouts")
final class SiteCampaign {

    private static final Pattern CHOSEN = Pattern.compile(System.getProperty("site-layouts.only", ""));
    private static final Duration LIMIT_OF_A_LAYOUT = Duration.ofMinutes(6);

    @Test
    void verdictsOfDoctorComeTrueAndADrillTakesTwoCommands() throws Exception {
        Set<Ability> needed = Set.of(Ability.NETWORK, Ability.PYTHON, Ability.NODE, Ability.GO);
        assumeTrue(Ability.prepare(needed).containsAll(needed), "the layouts need root, Python, Node.js and Go");
        List<List<String>> groups = new ArrayList<>(Stream.of(SiteLayout.values())
                .filter(layout -> CHOSEN.matcher(layout.name()).find())
                .collect(groupingBy(layout -> layout.nodes, TreeMap::new, mapping(SiteLayout::name, toList())))
                .values());
        if (CHOSEN.matcher(SiteDriver.DRILL).find()) {
            groups.add(0, List.of(SiteDriver.DRILL));
        }
        assertThat(groups).as("-Dsite-layouts.only").isNotEmpty();

        List<String> lines = new ArrayList<>();
        for (List<String> group : groups) {
            lines.addAll(run(group));
        }

        assertThat(lines)
                .as("reports; the logs are in %s", FaultRun.RUNS)
                .containsAll(groups.stream()
                        .flatMap(List::stream)
                        .map(SiteDriver.PASSED::concat)
                        .toList());
    }

    private static List<String> run(List<String> group) throws IOException, InterruptedException {
        String name = "layouts-" + group.get(0);
        FaultRun.delete(name);
        Path folder = Files.createDirectory(FaultRun.RUNS.resolve(name));
        List<String> command = new ArrayList<>(FaultRun.NEW_NAMESPACES);
        command.addAll(FaultRun.java(SiteDriver.class));
        command.add(folder.toString());
        command.addAll(group);
        FaultRun.drive(command, folder.resolve("driver.log"), LIMIT_OF_A_LAYOUT.multipliedBy(group.size()));
        Path report = folder.resolve(SiteDriver.REPORT);
        List<String> lines = Files.exists(report) ? Files.readAllLines(report) : List.of();
        lines.forEach(line -> System.out.println("SITES " + line));
        return lines;
    }
}
