package dev.coordinator.system.faults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Run of cases of the liveness mode, by a {@link LivenessDriver} in namespaces of its own, like a {@link FaultRun}. */
final class LivenessRun {

    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final Duration CASE_LIMIT = Duration.ofMinutes(3);

    private LivenessRun() {}

    /** Skips the test on a machine that can't create the hosts. */
    static void requireNetwork() throws IOException, InterruptedException {
        assumeTrue(Ability.prepare(Set.of(Ability.NETWORK)).contains(Ability.NETWORK), "the liveness mode needs root");
    }

    /**
     * Returns the result of each case, and prints it. After a case that fails, the others continue on new nodes. The
     * logs of the former nodes stay in {@code target/faults}.
     *
     * @param cases with the same layout
     */
    static List<LivenessResult> of(String name, List<LivenessCase> cases, Path release)
            throws IOException, InterruptedException {
        List<LivenessResult> results = new ArrayList<>();
        while (results.size() < cases.size()) {
            String part = "liveness-" + name + "-" + results.size();
            List<LivenessResult> more = untilOneFails(part, cases.subList(results.size(), cases.size()), release);
            more.forEach(result -> System.out.println(
                    "LIVENESS " + result + (result.hasFailed() ? "; logs: " + FaultRun.RUNS.resolve(part) : "")));
            results.addAll(more);
        }
        return results;
    }

    private static List<LivenessResult> untilOneFails(String name, List<LivenessCase> cases, Path release)
            throws IOException, InterruptedException {
        FaultRun.delete(name);
        Path folder = Files.createDirectory(FaultRun.RUNS.resolve(name));
        List<String> command = new ArrayList<>(FaultRun.NEW_NAMESPACES);
        command.addAll(FaultRun.java(LivenessDriver.class, "-Dupgrade.from=" + System.getProperty("upgrade.from", "")));
        command.addAll(List.of(folder.toString(), release.toString()));
        cases.forEach(tested -> command.add(tested.toString()));
        FaultRun.drive(command, folder.resolve("driver.log"), START_LIMIT.plus(CASE_LIMIT.multipliedBy(cases.size())));

        Path report = folder.resolve(LivenessDriver.REPORT);
        List<LivenessResult> results = new ArrayList<>();
        if (Files.exists(report)) {
            Files.readAllLines(report).forEach(line -> results.add(LivenessResult.parse(line)));
        }
        if (results.stream().noneMatch(LivenessResult::hasFailed)) {
            if (results.size() < cases.size()) {
                results.add(new LivenessResult(cases.get(results.size()), Duration.ZERO, "NOT COMPLETED"));
            } else {
                Shell.run(folder, "rm -rf n?");
            }
        }
        return results;
    }
}
