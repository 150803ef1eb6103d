package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.InstalledTools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The fixed runs of every build. {@link FaultCampaign} has the long ones. */
@Tag("alone")
final class FaultsIT {

    /**
     * Three steps are from seeds that have failed:
     *
     * <ul>
     *   <li>98, a hung disk before the followers have connected to each other: the former leader prevented an election
     *   <li>12, a grey leader and delay: the other two nodes split the vote again and again
     *   <li>11, a change of membership: no node could connect after a removal
     * </ul>
     */
    @Test
    void guaranteesHoldThroughFaultsOfEachKind() throws Exception {
        passes("tour", """
            seed=1 nodes=3 TLS
            HUNG_DISK:4
            CERTIFICATE_RELOAD+FREEZE_PRIMARY+FREEZE_LEADER:2
            CLOCK_DRIFT+ISOLATE_PRIMARY+SPLIT:3
            CLOCK_JUMP+LEADERSHIP_TRANSFER:0
            DELAY+BRIDGE:2
            CONNECTION_STORM+MUTE_LEADER:2
            DELAY+GREY_LEADER:2
            SLOW_ELECTION:0
            BLOCKED_OUTPUT:0
            MEMBERSHIP_CHANGE:0
            KILL_PRIMARY+KILL_LEADER:1
            POWER_CUT:0
            """);
    }

    /** A lease of the probes expires every second, so each election has one that must not end early. */
    @Test
    @Tag("mixed-releases")
    @Tag("stress")
    void noLeaseEndsEarlyThroughElectionsOfBothReleases() throws Exception {
        InstalledTools.require(
                System.getProperty("upgrade.from") != null, "an earlier release (-Dupgrade.from, .ci/build-release)");

        passes("elections", """
            seed=1 nodes=3 UPGRADE
            UPGRADE_LEADER:0
            CLOCK_DRIFT+ELECTIONS_IN_A_ROW:0
            ROLLING_RESTART:0
            CLOCK_DRIFT+ELECTIONS_IN_A_ROW:0
            RESTARTED_NODE_LEADS:8
            """);
    }

    /** A short form of the long runs {@code upgrade} and {@code agent-tour}, so that these can't break unnoticed. */
    @Test
    @Tag("mixed-releases")
    @Tag("stress")
    void guaranteesHoldThroughAnUpgradeAndTheFaultsOfAgents() throws Exception {
        InstalledTools.require(
                System.getProperty("upgrade.from") != null, "an earlier release (-Dupgrade.from, .ci/build-release)");

        passes("upgrade-with-agents", """
            seed=1 nodes=3 TLS UPGRADE AGENTS
            CRASH_PRIMARY+ROLLING_RESTART:1
            FINALIZE_UPGRADE:1
            FORK_EXITS:1
            FORK_OUTLIVES_PRIMARY:1
            CLOSE_SOCKETS:1
            KILL_AGENT_AND_PRIMARY:1
            """);
    }

    private static void passes(String name, String plan) throws Exception {
        FaultRun run = FaultRun.of(name, Plan.parse(plan));

        assertThat(run.violated()).as("%s", run).isEmpty();
    }
}
