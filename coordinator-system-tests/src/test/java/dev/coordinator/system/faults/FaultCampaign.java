package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.faults.check.Property;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The long runs of the profile {@code faults}; {@code contributing/fault-runs.md} lists their options. */
@Tag("faults")
final class FaultCampaign {

    private static final String RUN = System.getProperty("faults.run", "seeded");
    private static final long FIRST_SEED = Long.getLong("faults.seed", 1);
    private static final int PARALLEL = Integer.getInteger("faults.parallel", 1);
    private static final boolean RESUMES = Boolean.getBoolean("faults.resume");

    /** No run begins later. */
    private static final Duration LAST_START = Duration.ofMinutes(Integer.getInteger("faults.minutes", 100_000));

    private final List<FaultRun> passed = new CopyOnWriteArrayList<>();
    private final List<String> failed = new CopyOnWriteArrayList<>();

    @Test
    void noViolation() throws IOException, InterruptedException {
        assertThat(PARALLEL).as("-Dfaults.parallel").isPositive();
        List<Plan> plans = plans();
        long began = System.nanoTime();
        Semaphore places = new Semaphore(PARALLEL);
        for (Plan plan : plans) {
            String name = (RUN.contains("=") ? "plan" : RUN) + "-" + plan.seed();
            Optional<FaultRun> earlier = RESUMES ? FaultRun.passedEarlier(name, plan) : Optional.empty();
            earlier.ifPresent(passed::add);
            if (earlier.isPresent() || System.nanoTime() - began > LAST_START.toNanos()) {
                continue;
            }
            places.acquire();
            FaultRun.delete(name);
            Thread runner = Threads.start(name, () -> {
                try {
                    run(name, plan);
                } finally {
                    places.release();
                }
            });
            // The start of a run needs the most processor time, so only one starts at a time.
            while (runner.isAlive() && !FaultRun.hasBegun(name)) {
                runner.join(500);
            }
        }
        places.acquire(PARALLEL);

        System.out.printf(
                "FAULTS %d of %d runs passed, with %d s of faults in all; failed: %s; after %d s%n",
                passed.size(),
                plans.size(),
                passed.stream().mapToLong(FaultRun::secondsOfFaults).sum(),
                failed,
                Duration.ofNanos(System.nanoTime() - began).toSeconds());
        assertThat(failed).as("failed runs, in target/faults").isEmpty();
        assertThat(passed).as("passed runs").isNotEmpty();
    }

    @Test
    @EnabledIfSystemProperty(named = "faults.run", matches = "agent-tour")
    void agentThatTrustsAClosedConnectionIsFound(@TempDir Path folder) throws IOException, InterruptedException {
        PlantedDefect defect = PlantedDefect.TRUSTED_CLOSE;
        Path release = PlantedDefect.install(List.of(defect), folder);

        FaultRun run = FaultRun.of("planted-agent", Plan.parse("seed=1 nodes=1 AGENTS CLOSE_SOCKETS:1"), release);

        assertThat(run.violated()).as("%s", run).contains(defect.breaks);
    }

    @Test
    @EnabledIfSystemProperty(named = "faults.run", matches = "planted")
    void defectsThatArePlantedInTheNodesAreFound(@TempDir Path folder) throws Exception {
        List<PlantedDefect> defects = Stream.of(PlantedDefect.values())
                .filter(defect -> !defect.isInAgent() && defect != PlantedDefect.DRAINED_NODE_NEVER_STANDS)
                .toList();
        Path release = PlantedDefect.install(defects, folder);
        List<Property> missed =
                new ArrayList<>(defects.stream().map(defect -> defect.breaks).toList());

        // A defect shows only if a request meets it, and a loaded machine sends few.
        for (int turn = 0; turn < 3 && !missed.isEmpty(); turn++) {
            Plan plan = Plan.parse("seed=2 nodes=3" + " ISOLATE_LEADER:2 FREEZE_LEADER:2".repeat(1 + turn)
                    + (missed.contains(Property.CHECK_INS_SUCCEED) ? " BLOCKED_APPLY_THREAD:1" : ""));
            missed.removeAll(FaultRun.of("planted", plan, release).violated());
        }

        assertThat(missed).as("properties whose defect was not found").isEmpty();
    }

    private void run(String name, Plan plan) {
        try {
            FaultRun run = FaultRun.of(name, plan);
            if (run.violated().isEmpty()) {
                passed.add(run);
                return;
            }
            run.evidence().forEach(line -> System.out.println("FAULTS " + name + " " + line));
        } catch (IOException | InterruptedException | RuntimeException | AssertionError broken) {
            System.out.println("FAULTS " + name + " could not run: " + broken);
        }
        failed.add(name);
    }

    private static List<Plan> plans() {
        return switch (RUN) {
            // The faults that reveal the planted defects must reveal nothing without them.
            case "planted" -> List.of(Plan.parse("seed=2 nodes=3 ISOLATE_LEADER:2 FREEZE_LEADER:2"));
            case "seeded" ->
                LongStream.range(FIRST_SEED, FIRST_SEED + count(100))
                        .mapToObj(seed -> Plan.seeded(seed, seconds(Plan.SECONDS)))
                        .toList();
            case "agents" ->
                LongStream.range(FIRST_SEED, FIRST_SEED + count(20))
                        .mapToObj(seed -> Plan.seededWithAgents(seed, seconds(Plan.SECONDS)))
                        .toList();
            // The victims take turns. With seven faults in a round, four rounds hit each of four clients with each.
            case "agent-tour" ->
                plans("nodes=3 TLS AGENTS FORK_EXITS:1 FORK_OUTLIVES_PRIMARY:1" + " FREEZE_PRIMARY:1".repeat(count(4))
                        + (" CLOSE_SOCKETS:1 CRASH_PRIMARY:1 KILL_AGENT:1 RESTART_PRIMARY:1 FREEZE_AGENT:1"
                                        + " REUSE_PROCESS_ID:1 KILL_AGENT_AND_PRIMARY:1")
                                .repeat(count(4)));
            case "upgrade" ->
                plans("nodes=3 TLS UPGRADE ROLLING_RESTART:1 DELAY+ROLLING_DOWNGRADE:1 ROLLING_RESTART:1"
                        + " FINALIZE_UPGRADE:1 FREEZE_PRIMARY+KILL_LEADER:1");
            case "overload" -> plans("nodes=3 OVERLOAD:" + seconds(600));
            case "recovery" ->
                plans(
                        "nodes=3 MEASURED" + " KILL_LEADER:0".repeat(count(100)),
                        "nodes=5 MEASURED" + " SILENT_MINORITY:0".repeat(count(100)),
                        "nodes=3 MEASURED" + " FREEZE_LEADER:0".repeat(count(100)));
            // Three seeds in a row lose each site once.
            case "sites" ->
                plans(Collections.nCopies(3, "nodes=3 TLS MEASURED DISTANT_SITES SITE_LOSS:" + seconds(600))
                        .toArray(String[]::new));
            case "site-latency" ->
                plans("nodes=3 MEASURED THREE_SITES LEADER_AT_EACH_NODE:" + seconds(15)
                        + " SILENT_MINORITY:0".repeat(count(20)));
            default -> List.of(Plan.parse(RUN));
        };
    }

    private static List<Plan> plans(String... texts) {
        List<Plan> plans = new ArrayList<>();
        for (String text : texts) {
            plans.add(Plan.parse("seed=" + (FIRST_SEED + plans.size()) + " " + text));
        }
        return plans;
    }

    private static int count(int byDefault) {
        return Integer.getInteger("faults.count", byDefault);
    }

    private static int seconds(int byDefault) {
        return Integer.getInteger("faults.seconds", byDefault);
    }
}
