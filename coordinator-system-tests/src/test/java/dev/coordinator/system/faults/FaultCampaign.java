package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The long runs of the profile {@code faults}; {@code docs/operate/reliability.md} lists their options. */
final class FaultCampaign {

    private static final String RUN = System.getProperty("faults.run", "seeded");
    private static final long FIRST_SEED = Long.getLong("faults.seed", 1);

    @TestFactory
    Stream<DynamicTest> noViolation() {
        List<Plan> plans = plans();
        List<DynamicTest> tests = new ArrayList<>();
        for (Plan plan : plans) {
            String name = (RUN.contains("=") ? "plan" : RUN) + "-" + plan.seed();
            tests.add(DynamicTest.dynamicTest(name, () -> {
                FaultRun run = FaultRun.of(name, plan);
                assertThat(run.violated()).as("%s", run).isEmpty();
            }));
        }
        return tests.stream();
    }

    private static List<Plan> plans() {
        return switch (RUN) {
            case "seeded" ->
                LongStream.range(FIRST_SEED, FIRST_SEED + count(100))
                        .mapToObj(seed -> Plan.seeded(seed, seconds(100)))
                        .toList();
            case "upgrade" ->
                plans("nodes=3 TLS UPGRADE ROLLING_RESTART:1 DELAY+ROLLING_DOWNGRADE:1 ROLLING_RESTART:1"
                        + " FINALIZE_UPGRADE:1 FREEZE_PRIMARY+KILL_LEADER:1");
            case "overload" -> plans("nodes=3 OVERLOAD:" + seconds(600));
            case "recovery" ->
                plans(
                        "nodes=3 MEASURED" + " KILL_LEADER:1 FREEZE_LEADER:1".repeat(count(100)),
                        "nodes=5 MEASURED" + " SILENT_MINORITY:1".repeat(count(100)));
            case "sites" ->
                plans("nodes=3 MEASURED THREE_SITES LEADER_AT_EACH_NODE:" + seconds(20)
                        + " SILENT_MINORITY:1".repeat(count(20)));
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
