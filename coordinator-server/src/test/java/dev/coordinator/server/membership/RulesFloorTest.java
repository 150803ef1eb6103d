package dev.coordinator.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.ImmediateLog;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Node n1 of three, in a cluster that uses version 9 of the rules. It makes no difference which node leads. */
final class RulesFloorTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final QuotaKey CALLER = new QuotaKey("test");
    private static final Command RAISE = new Command.RaiseRules(RulesVersion.V10);
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final ImmediateLog log = new ImmediateLog();
    private final Map<NodeId, Integer> newestRules = new HashMap<>(Map.of(N2, 10, N3, 10));
    private final List<Object> outcomes = new ArrayList<>();
    private final CommandCallback recorder = new CommandCallback() {
        @Override
        public void completed(long logIndex, CommandResult result) {
            outcomes.add(result instanceof CommandResult.CheckInResult checkedIn ? checkedIn.role() : result);
        }

        @Override
        public void failed(CommandFailure failure) {
            outcomes.add(failure);
        }
    };

    private Roster roster = new Roster(1, List.of(member(1), member(2), member(3)));
    private CommandSubmitter leader = log;
    private final RulesFloor floor = new RulesFloor(
            N1,
            (key, command, urgency, callback) -> leader.submit(key, command, urgency, callback),
            log,
            () -> roster,
            () -> newestRules,
            log.time);

    @BeforeEach
    void useOldRules() {
        log.raiseRules(RulesVersion.V9);
    }

    @Test
    void rulesAreRaisedOnceWithoutARequest() {
        floor.tick();
        floor.tick();

        assertThat(appended()).containsExactly(RAISE);
        assertThat(floor.isBlocked()).isFalse();
    }

    @Test
    void commandsWaitForOneRaiseAndFollowIt() {
        log.holdBack();
        floor.submit(CALLER, checkIn("a"), recorder);
        floor.tick();
        floor.submit(CALLER, checkIn("b"), recorder);
        assertThat(log.heldBack()).isOne();

        log.letGo();

        assertThat(appended()).containsExactly(RAISE, checkIn("a"), checkIn("b"));
        assertThat(outcomes).containsExactly(Role.PRIMARY, Role.STANDBY);
    }

    @Test
    void aPrimaryKeepsItsLease() {
        log.submit(CALLER, checkIn("a"), CommandCallback.IGNORED);
        var before = log.copyState().snapshot().lastEpoch();

        floor.submit(CALLER, checkIn("b"), recorder);
        floor.submit(CALLER, checkIn("a"), recorder);

        assertThat(outcomes).containsExactly(Role.STANDBY, Role.PRIMARY);
        assertThat(log.copyState().snapshot().lastEpoch()).isEqualTo(before);
    }

    @Test
    void aNodeThatLagsDoesNotRaiseThemAgain() {
        log.fallBehind();
        log.raiseRules(RulesVersion.V10);
        newestRules.clear();

        floor.tick();
        floor.submit(CALLER, checkIn("a"), recorder);

        assertThat(appended()).containsExactly(RAISE, checkIn("a"));
    }

    @Test
    void aNodeOfAnOlderReleaseBlocksThisOneUntilItIsUpgraded() {
        newestRules.put(N3, 9);
        log.time.advance(Duration.ofDays(30));

        floor.submit(CALLER, checkIn("a"), recorder);
        assertThat(outcomes).containsExactly(CommandFailure.NODE_STALLED);
        assertThat(appended()).isEmpty();
        assertThat(floor.isBlocked()).isTrue();

        newestRules.put(N3, 10);
        floor.tick();
        assertThat(appended()).containsExactly(RAISE);
        assertThat(floor.isBlocked()).isFalse();
    }

    @Test
    void aBlockedNodeServesWhenAnotherHasRaisedThem() {
        newestRules.clear();
        floor.tick();
        assertThat(floor.isBlocked()).isTrue();

        log.raiseRules(RulesVersion.V10);
        floor.tick();

        assertThat(floor.isBlocked()).isFalse();
    }

    @Test
    void aNodeThatIsDownDelaysTheRaiseOnlyBriefly() {
        newestRules.remove(N3);

        pass(RulesFloor.WAIT_FOR_SILENT_NODES.minus(MOMENT));
        assertThat(appended()).isEmpty();

        pass(MOMENT);
        assertThat(appended()).containsExactly(RAISE);
    }

    @Test
    void anOlderNodeThatMissesOneRequestIsNotLeftBehind() {
        newestRules.put(N3, 9);
        pass(Duration.ofHours(1));
        newestRules.remove(N3);

        pass(RulesFloor.WAIT_FOR_SILENT_NODES.minus(MOMENT));

        assertThat(appended()).isEmpty();
    }

    @Test
    void aMajorityOfTheVotersMustSupportTheRules() {
        ClusterMember joining = member(4).withState(MemberState.JOINING);
        roster = roster.with(joining);
        newestRules.clear();
        newestRules.put(joining.id(), 10);
        pass(Duration.ofHours(1));
        assertThat(appended()).isEmpty();

        newestRules.clear();
        newestRules.put(N2, 10);
        floor.tick();
        assertThat(appended()).containsExactly(RAISE);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "OUTCOME_UNKNOWN"})
    void theRaiseIsRepeatedIfTheLeaderIsReplacedBeforeItIsCommitted(CommandFailure failure) {
        leader = (_, _, _, callback) -> callback.failed(failure);
        floor.submit(CALLER, checkIn("a"), recorder);
        assertThat(outcomes).as("the check-in was not sent").containsExactly(CommandFailure.NO_LEADER);

        leader = log;
        floor.submit(CALLER, checkIn("a"), recorder);

        assertThat(appended()).containsExactly(RAISE, checkIn("a"));
    }

    @Test
    void aRaiseWhoseResponseIsLostWithTheLeaderIsFoundInTheLog() {
        leader = (key, command, urgency, callback) -> {
            log.submit(key, command, urgency, CommandCallback.IGNORED);
            callback.failed(CommandFailure.OUTCOME_UNKNOWN);
        };
        floor.tick();

        leader = log;
        floor.submit(CALLER, checkIn("a"), recorder);

        assertThat(appended()).containsExactly(RAISE, checkIn("a"));
    }

    @Test
    void nothingIsSentWithoutALeader() {
        log.fail(CommandFailure.NO_LEADER);
        leader = (_, command, _, _) -> outcomes.add(command);

        floor.submit(CALLER, checkIn("a"), recorder);

        assertThat(outcomes).containsExactly(CommandFailure.NO_LEADER);
    }

    private void pass(Duration duration) {
        log.time.advance(duration);
        floor.tick();
    }

    /** Without the command that has set the old rules. */
    private List<Command> appended() {
        return log.commands().stream().skip(1).toList();
    }

    private static ClusterMember member(int number) {
        return new ClusterMember(
                new NodeId("n" + number),
                StorageId.FIRST,
                new HostPort("n" + number, 7400),
                new HostPort("n" + number, 7401),
                MemberState.MEMBER);
    }

    private static Command checkIn(String instance) {
        return new Command.CheckIn(
                new PoolName("orders"),
                InstanceId.of(instance),
                IncarnationId.BARE,
                List.of(),
                0,
                0,
                InstanceAttributes.DEFAULT,
                Command.ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }
}
