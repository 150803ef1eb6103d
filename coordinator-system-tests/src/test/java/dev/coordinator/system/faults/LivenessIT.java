package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ServerProcess;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The cases of the liveness mode that the stage "stress" runs: one for each way in which a majority was found without a leader.
 * {@link LivenessCampaign} has the long run.
 */
@Tag("alone")
@Tag("stress")
final class LivenessIT {

    @BeforeAll
    static void requireNetwork() throws Exception {
        LivenessRun.requireNetwork();
    }

    @Test
    void twoOfThreeNodesServe() throws Exception {
        pass(
                "three",
                "3 DRAINED KILLED LEADER SUBJECT",
                "3 HEALTHY FIREWALLED LEADER ANY",
                "3 LAGGING HUNG_DISK LEADER ANY");
    }

    @Test
    void aMajorityServesWhileTheVotersChange() throws Exception {
        pass("voters", "3 JOINED CUT_OFF LEADER SUBJECT", "3 LEAVING MUTE LEADER SUBJECT");
    }

    @Test
    void threeOfFiveNodesServe() throws Exception {
        pass("five", "5 TRANSFER DEAF LEADER_AND_SUBJECT ANY", "5 DRAINED FROZEN LEADER SUBJECT");
    }

    private static void pass(String name, String... texts) throws Exception {
        List<LivenessCase> cases = Stream.of(texts).map(LivenessCase::parse).toList();

        assertThat(LivenessRun.of(name, cases, ServerProcess.THIS_RELEASE)).allMatch(LivenessResult::hasPassed);
    }
}
