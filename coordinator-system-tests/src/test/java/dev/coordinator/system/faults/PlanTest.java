package dev.coordinator.system.faults;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PlanTest {

    private static final List<Plan> CAMPAIGN = LongStream.rangeClosed(1, 100)
            .mapToObj(seed -> Plan.seeded(seed, Plan.SECONDS))
            .toList();

    @Test
    void seedAndTextRepeatAPlan() {
        for (Plan plan : CAMPAIGN) {
            assertThat(Plan.seeded(plan.seed(), Plan.SECONDS)).isEqualTo(plan);
            assertThat(Plan.parse(plan.toString())).isEqualTo(plan);
        }
    }

    @Test
    void campaignHasEveryFaultAndBothSizesOfClustersWithAndWithoutTls() {
        assertThat(CAMPAIGN.stream()
                        .flatMap(plan -> plan.steps().stream())
                        .flatMap(step -> step.faults().stream())
                        .collect(toSet()))
                .isEqualTo(Stream.of(Fault.values())
                        .filter(fault -> fault.kind != Fault.Kind.ON_REQUEST && fault.kind != Fault.Kind.AGENT)
                        .collect(toSet()));
        assertThat(CAMPAIGN)
                .extracting(Plan::nodes, plan -> plan.has(Plan.Option.TLS))
                .contains(tuple(3, false), tuple(3, true), tuple(5, false), tuple(5, true));
    }

    @Test
    void campaignWithAgentsHasEveryFaultOfPrimariesAndAgents() {
        List<Plan> plans = LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> Plan.seededWithAgents(seed, Plan.SECONDS))
                .toList();

        assertThat(plans).allMatch(plan -> Plan.parse(plan.toString()).equals(plan));
        assertThat(plans.stream().flatMap(plan -> plan.steps().stream()).flatMap(step -> step.faults().stream()))
                .contains(Fault.KILL_LEADER)
                .containsAll(Stream.of(Fault.values())
                        .filter(fault -> fault.kind == Fault.Kind.CLIENT || fault.kind == Fault.Kind.AGENT)
                        .toList());
    }

    @Test
    void faultsOfAgentsNeedAgents() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Plan.parse("seed=1 nodes=3 KILL_AGENT:1"))
                .withMessageContaining("option AGENTS");
    }

    @Test
    void faultsThatTheMachineCannotMakeAreLeftOut() {
        Plan plan = Plan.parse("seed=1 nodes=3 TLS DELAY+KILL_LEADER:2 POWER_CUT:1 CLOCK_JUMP:1");

        assertThat(plan.within(Set.of(Ability.CLOCKS))).hasToString("seed=1 nodes=3 TLS KILL_LEADER:2 CLOCK_JUMP:1");
    }
}
