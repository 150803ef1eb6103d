package dev.coordinator.system.faults;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.InstalledRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The long run of the liveness mode; {@code contributing/fault-runs.md} lists the options.
 *
 * <p>The run also plants a bug, a drained node that never stands for election, and must find it.
 */
@Tag("liveness")
final class LivenessCampaign {

    private static final String CASES = System.getProperty("liveness.cases", "");
    private static final int PARALLEL = Integer.getInteger("liveness.parallel", 2);

    @BeforeAll
    static void requireNetwork() throws Exception {
        LivenessRun.requireNetwork();
    }

    @Test
    void aConnectedMajorityServes() throws Exception {
        assertThat(PARALLEL).as("-Dliveness.parallel").isPositive();
        List<LivenessCase> cases = chosenCases();
        long began = System.nanoTime();
        List<LivenessResult> results = runAll(cases);

        printSilences(results, result -> result.tested().state());
        printSilences(results, result -> result.tested().failure());
        List<LivenessResult> failed =
                results.stream().filter(LivenessResult::hasFailed).toList();
        long passed = results.stream().filter(LivenessResult::hasPassed).count();
        System.out.printf(
                "LIVENESS %d of %d cases passed, and %d more had no effect, after %d s%n",
                passed,
                cases.size(),
                cases.size() - passed - failed.size(),
                Duration.ofNanos(System.nanoTime() - began).toSeconds());
        assertThat(failed).as("failed cases, in target/faults").isEmpty();
    }

    @Test
    void drainedNodeThatNeverStandsIsFound(@TempDir Path folder) throws Exception {
        Path release = PlantedDefect.install(List.of(PlantedDefect.DRAINED_NODE_NEVER_STANDS), folder);

        List<LivenessResult> results =
                LivenessRun.of("planted", List.of(LivenessCase.parse("3 DRAINED KILLED LEADER SUBJECT")), release);

        assertThat(results.get(0).verdict()).startsWith(LivenessResult.NO_SERVICE);
    }

    private static List<LivenessCase> chosenCases() {
        Pattern chosen = Pattern.compile(CASES);
        List<LivenessCase> cases = new ArrayList<>(LivenessCase.all());
        cases.removeIf(each -> CASES.isEmpty()
                ? !each.isInDefaultRun()
                : !chosen.matcher(each.toString()).find());
        if (System.getProperty("upgrade.from", "").isEmpty()
                && cases.removeIf(tested -> tested.state().needsEarlierRelease())) {
            System.out.println("LIVENESS without mixed releases: they need -Dupgrade.from=CHECKOUT");
        }
        assertThat(cases).as("cases that match -Dliveness.cases=%s", CASES).isNotEmpty();
        return cases;
    }

    /** Each size and state gets its own nodes. */
    private static List<LivenessResult> runAll(List<LivenessCase> cases) throws Exception {
        Map<String, List<LivenessCase>> groups =
                cases.stream().collect(groupingBy(each -> each.state() + "-" + each.nodes(), TreeMap::new, toList()));
        ExecutorService runners = Executors.newFixedThreadPool(PARALLEL);
        try {
            List<Future<List<LivenessResult>>> runs = new ArrayList<>();
            groups.forEach((name, group) ->
                    runs.add(runners.submit(() -> LivenessRun.of(name, group, InstalledRelease.underTest()))));
            List<LivenessResult> results = new ArrayList<>();
            for (Future<List<LivenessResult>> run : runs) {
                results.addAll(run.get());
            }
            return results;
        } finally {
            runners.shutdownNow();
        }
    }

    private static void printSilences(List<LivenessResult> results, Function<LivenessResult, Enum<?>> by) {
        results.stream()
                .filter(LivenessResult::hasPassed)
                .collect(groupingBy(result -> by.apply(result).name(), TreeMap::new, toList()))
                .forEach((name, group) -> System.out.println("LIVENESS silence with " + name + ": "
                        + FaultDriver.percentiles(group.stream()
                                .map(LivenessResult::silence)
                                .sorted(Comparator.naturalOrder())
                                .toList())));
    }
}
