package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.CheckInResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.TestCommands;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A handover is one commit if the successor responds at once, and otherwise costs only a bounded wait. */
final class HeldHandoversTest {

    private static final int WAIT_MILLIS = (int) HeldHandovers.RESPONSE_TIME.toMillis();
    private static final IncarnationId PROCESS = new IncarnationId(1);
    private static final InstanceAttributes UNELECTABLE = InstanceAttributes.DEFAULT.withElectable(false, "sick");

    private final PipelineFixture leader = PipelineFixture.leading();
    private long seq;
    private CheckInResult primary;
    private int entriesBefore;

    /** In pool {@code p}, {@code a} is primary, and {@code b} ranks before {@code c}. */
    @BeforeEach
    void startPool() {
        primary = startPool("p");
    }

    @Test
    void shutdownIsOneCommit() {
        assertOneCommit(leave("p", "a"));
    }

    @Test
    void reportOfACrashIsOneCommit() {
        assertOneCommit(
                new Command.Leave(new PoolName("p"), new InstanceId("a"), PROCESS, ++seq, true, Optional.empty()));
    }

    @Test
    void releaseIsOneCommit() {
        assertOneCommit(report("p", "a", InstanceAttributes.DEFAULT, claimed(0), true));
    }

    @Test
    void stopOfAnUnelectablePrimaryIsOneCommit() {
        assertOneCommit(report("p", "a", UNELECTABLE, ReportedEpoch.NONE, false));
    }

    @Test
    void stopInASwitchoverIsOneCommitAndCallsTheSelectedInstance() {
        beginSwitchoverTo("c");
        Command stopped = new Command.Renewal(primary.renewalHandle(), ++seq, ReportedEpoch.NONE);

        leader.submit(stopped);
        assertThat(called()).containsExactly("p/c");
        Command checkIn = checkIn("p", "c");
        RecordingCommandCallback successor = leader.submit(checkIn);

        assertThat(commit()).containsExactly(List.of(stopped, checkIn));
        assertThat(roleOf(successor)).isEqualTo(Role.PRIMARY);
    }

    private void assertOneCommit(Command ending) {
        RecordingCommandCallback old = leader.submit(ending);
        assertThat(leader.log.waiting()).isZero();
        assertThat(called()).containsExactly("p/b");
        Command checkIn = checkIn("p", "b");
        RecordingCommandCallback successor = leader.submit(checkIn);

        assertThat(commit()).containsExactly(List.of(ending, checkIn));
        assertThat(old.calls).singleElement().isInstanceOfAny(CommandResult.Left.class, CheckInResult.class);
        assertThat(roleOf(successor)).isEqualTo(Role.PRIMARY);
        assertThat(called()).as("calls of the new primary").isEmpty();
        pass(WAIT_MILLIS);
        assertThat(commit()).hasSize(1);
        assertThat(leader.commandPipeline.pendingCommands()).isZero();
    }

    @Test
    void successorAtTheLeaderIsCalledToo() {
        leader.submit(leave("p", "a"));
        leader.callbackExecutor.drain();

        assertThat(leader.announced).extracting(Change::to).containsExactly(Optional.of(new InstanceId("b")));
        assertThat(leader.changes).isEmpty();
    }

    @Test
    void frozenSuccessorCostsOnlyTheWaitAndGetsNoLease() {
        RecordingCommandCallback old = leader.submit(leave("p", "a"));

        pass(WAIT_MILLIS - 1);
        assertThat(leader.log.waiting()).isZero();
        pass(1);
        commit();

        assertThat(old.calls).singleElement().isInstanceOf(CommandResult.Left.class);
        assertThat(leader.changes).extracting(Change::kind).containsExactly(ChangeKind.VACATED, ChangeKind.DESIGNATED);
        assertThat(called()).as("the expected and the real designation").containsExactly("p/b", "p/b");
    }

    @Test
    void waitGrowsWithTheSlowestLinkUpToALimit() {
        startPool("q");
        leader.commandPipeline.followLinks(Duration.ofMillis(30));
        assertThat(millisUntilAppended(leave("p", "a"))).isEqualTo(WAIT_MILLIS + 30);
        commit();

        leader.commandPipeline.followLinks(Duration.ofSeconds(1));
        assertThat(millisUntilAppended(leave("q", "a"))).isEqualTo(HeldHandovers.LONGEST_WAIT.toMillis());
    }

    private long millisUntilAppended(Command command) {
        leader.submit(command);
        int millis = 0;
        for (; millis < 1_000 && waitingCommands().isEmpty(); millis++) {
            pass(1);
        }
        return millis;
    }

    @Test
    void commandsThatEndNoLeaseAreNotHeld() {
        for (Command command : List.of(
                TestCommands.leave(new PoolName("p"), new InstanceId("a"), PROCESS, 1),
                TestCommands.leave(new PoolName("p"), new InstanceId("a"), new IncarnationId(2), ++seq),
                new Command.Renewal(primary.renewalHandle(), ++seq, claimed(0)),
                new Command.Renewal(new RenewalHandle(999), ++seq, ReportedEpoch.NONE),
                report("p", "a", InstanceAttributes.DEFAULT, claimed(1), true),
                new Command.Renewal(primary.renewalHandle(), ++seq, ReportedEpoch.NONE),
                report("p", "a", UNELECTABLE, claimed(1), false),
                leave("p", "c"),
                leave("unknown", "a"))) {
            leader.submit(command);

            assertThat(waitingCommands()).containsExactly(command);
            commit();
        }
    }

    @Test
    void primaryWithoutASuccessorLeavesAtOnce() {
        leader.submit(leave("p", "b"));
        leader.submit(report("p", "c", UNELECTABLE, ReportedEpoch.NONE, false));
        commit();

        assertThat(millisUntilAppended(leave("p", "a"))).isZero();
    }

    /** The wait would turn an orderly stop into an expiry, or cancel a switchover whose primary has stopped in time. */
    @Test
    void nothingIsHeldJustBeforeADeadline() {
        for (int second = 1; second < 120; second++) {
            leader.time.advance(Duration.ofSeconds(1));
            leader.submit(checkIn("p", "b"));
            commit();
        }
        leader.time.advance(Duration.ofMillis(990 - WAIT_MILLIS));

        assertThat(millisUntilAppended(leave("p", "a"))).isZero();
        commit();
        assertThat(leader.changes)
                .filteredOn(change -> change.kind() == ChangeKind.VACATED)
                .extracting(Change::cause)
                .containsExactly(Change.ChangeCause.LEFT);
    }

    @Test
    void successorThatLeavesInsteadGetsNoLease() {
        assertNextOneIsDesignatedAfter(leave("p", "a"), leave("p", "b"));
    }

    @Test
    void successorThatHasTurnedUnelectableGetsNoLease() {
        assertNextOneIsDesignatedAfter(leave("p", "a"), report("p", "b", UNELECTABLE, ReportedEpoch.NONE, false));
    }

    @Test
    void operatorDoesNotOvertakeTheHeldCommand() {
        assertNextOneIsDesignatedAfter(
                leave("p", "a"), operate(new Operation.Cordon(new InstanceId("b"), OptionalLong.empty())));
    }

    private void assertNextOneIsDesignatedAfter(Command ending, Command next) {
        leader.submit(ending);
        assertThat(called()).containsExactly("p/b");

        leader.submit(next);

        assertThat(commit()).containsExactly(List.of(ending, next));
        assertThat(leader.changes).extracting(Change::kind).doesNotContain(ChangeKind.GRANTED);
        assertThat(called()).endsWith("p/c");
    }

    @Test
    void laterCommandOfTheSameInstanceStaysBehind() {
        Command release = report("p", "a", InstanceAttributes.DEFAULT, claimed(0), true);
        Command renewal = new Command.Renewal(primary.renewalHandle(), ++seq, ReportedEpoch.NONE);
        leader.submit(release);

        leader.submit(renewal);

        assertThat(commit()).containsExactly(List.of(release, renewal));
    }

    @Test
    void repeatedLeaveIsNotHeldAgain() {
        Command first = leave("p", "a");
        Command repeated = leave("p", "a");
        leader.submit(first);

        leader.submit(repeated);

        assertThat(commit()).containsExactly(List.of(first, repeated));
    }

    /** Its process may have frozen since it sent that check-in. */
    @Test
    void checkInFromBeforeTheLeaveGetsNoLease() {
        Command early = checkIn("p", "b");
        Command leave = leave("p", "a");
        RecordingCommandCallback successor = new RecordingCommandCallback();
        leader.commandPipeline.submit(new QuotaKey("b"), early, Urgency.SOON, successor);

        leader.submit(leave);

        assertThat(commit()).containsExactly(List.of(early, leave));
        assertThat(roleOf(successor)).isEqualTo(Role.STANDBY);
    }

    @Test
    void otherPoolsOfTheSameSenderAndReadsNeitherWaitNorEndTheWait() {
        QuotaKey agent = new QuotaKey("agent");
        Command leave = leave("p", "a");
        Command other = checkIn("other", "a");
        Command checkIn = checkIn("p", "b");
        leader.commandPipeline.submit(agent, leave, new RecordingCommandCallback());

        leader.commandPipeline.submit(agent, other, new RecordingCommandCallback());
        commit();
        leader.barrier();
        commit();
        leader.commandPipeline.appendTick();
        commit();
        leader.commandPipeline.submit(agent, checkIn, new RecordingCommandCallback());

        assertThat(commit()).containsExactly(List.of(other), List.of(new Command.Barrier()), List.of(leave, checkIn));
    }

    @Test
    void commandThatIsDueBehindABatchInFlightFollowsIt() {
        Command leave = leave("p", "a");
        leader.submit(leave);
        leader.barrier();

        pass(10 * WAIT_MILLIS);
        assertThat(leader.timer.pending()).isZero();

        assertThat(commit()).containsExactly(List.of(new Command.Barrier()), List.of(leave));
    }

    @Test
    void eachCommandHasItsOwnWait() {
        startPool("q");
        Command first = leave("p", "a");
        Command second = leave("q", "a");
        leader.submit(first);
        pass(WAIT_MILLIS / 2);
        leader.submit(second);

        pass(WAIT_MILLIS / 2);
        assertThat(commit()).containsExactly(List.of(first));
        pass(WAIT_MILLIS / 2);

        assertThat(commit()).containsExactly(List.of(first), List.of(second));
    }

    @Test
    void drainOfManyPoolsHoldsABoundedNumberAndLosesNone() {
        List<String> pools = IntStream.range(0, HeldHandovers.MAX_COMMANDS + 10)
                .mapToObj(number -> "pool-" + number)
                .toList();
        pools.forEach(this::startPool);
        leader.barrier();
        pools.forEach(pool -> leader.submit(leave(pool, "a")));

        leader.log.commit(leader.replica);
        assertThat(called()).hasSize(HeldHandovers.MAX_COMMANDS);
        assertThat(waitingCommands()).hasSize(10);
        List<RecordingCommandCallback> successors =
                pools.stream().map(pool -> leader.submit(checkIn(pool, "b"))).toList();

        assertThat(commit()).hasSize(3);
        assertThat(successors).extracting(HeldHandoversTest::roleOf).containsOnly(Role.PRIMARY);
        assertThat(leader.commandPipeline.pendingCommands()).isZero();
    }

    @Test
    void fullBatchTakesTheHeldCommandAlongAndHoldsNone() {
        startPool("q");
        Command held = leave("p", "a");
        Command amid = leave("q", "a");
        leader.submit(held);
        leader.barrier();
        leader.submit(amid);
        for (int i = 1; i < CommandQueue.MAX_BATCH_COMMANDS; i++) {
            leader.barrier();
        }

        leader.log.commit(leader.replica);

        assertThat(waitingCommands()).startsWith(held, amid).hasSize(CommandQueue.MAX_BATCH_COMMANDS + 1);
    }

    @Test
    void leaderDoesNotWaitForAReaderOfTheState() {
        startPool("q");
        Command held = leave("p", "a");
        Command next = leave("q", "a");
        leader.submit(held);

        leader.replica.query(state ->
                CompletableFuture.supplyAsync(() -> leader.submit(next)).join());

        assertThat(waitingCommands()).containsExactly(held, next);
    }

    @Test
    void changeOfLeaderFailsTheHeldCommandSoThatARetryIsSafe() {
        RecordingCommandCallback old = leader.submit(leave("p", "a"));

        leader.log.follows("other", 2);
        leader.replica.leadershipLost();
        leader.callbackExecutor.drain();
        leader.log.is(LogStatus.RaftRole.LEADER);
        leader.replica.leadershipGained(new Term(3));
        pass(WAIT_MILLIS);

        assertThat(old.calls).containsExactly(CommandFailure.NO_LEADER);
        assertThat(commit()).isEmpty();
        assertThat(leader.peers.sent).isEmpty();
        assertThat(leader.commandPipeline.pendingCommands()).isZero();
        RecordingCommandCallback called = leader.submit(checkIn("p", "b"));
        commit();
        assertThat(roleOf(called)).isEqualTo(Role.STANDBY);
    }

    @Test
    void stalledLeaderFailsTheHeldCommand() {
        RecordingCommandCallback old = leader.submit(leave("p", "a"));

        leader.commandPipeline.setStalled(true);
        pass(WAIT_MILLIS);

        assertThat(old.calls).containsExactly(CommandFailure.NODE_STALLED);
        assertThat(commit()).isEmpty();
        assertThat(leader.commandPipeline.pendingCommands()).isZero();
    }

    @Test
    void bothInstancesAtOneFollowerNeedOneCommit() {
        PipelineFixture follower = PipelineFixture.following();
        follower.log.follows("leader", 1);
        Command leave = leave("p", "a");
        Command checkIn = checkIn("p", "b");
        RecordingCommandCallback old = follower.submit(leave);
        forward(follower);

        follower.peers.ask(leader.peers.broadcasts.remove());
        RecordingCommandCallback successor = follower.submit(checkIn);
        forward(follower);

        assertThat(commit()).containsExactly(List.of(leave, checkIn));
        follower.callbackExecutor.drain();
        assertThat(old.calls).singleElement().isInstanceOf(CommandResult.Left.class);
        assertThat(roleOf(successor)).isEqualTo(Role.PRIMARY);
        follower.fillWindow();
        assertThat(follower.peers.sent).hasSize(CommandPipeline.MAX_IN_FLIGHT_BATCHES);
    }

    /** With a later index, the instance would miss a request to check in that its own entry has caused. */
    @Test
    void aCommandThatWasForwardedWithAHeldOneKeepsItsOwnEntry() {
        long entryOfCheckIn = leader.log.committed().size() + 1L;
        List<byte[]> responses = leader.peers.ask(FakePeers.passedOn(List.of(leave("p", "a"), checkIn("q", "a"))));
        commit();
        pass(WAIT_MILLIS);
        commit();

        ForwardResponse.Completed response = (ForwardResponse.Completed) ForwardResponseCodec.decode(responses.get(0));
        assertThat(response.logIndexes().get(1)).isEqualTo(entryOfCheckIn);
        assertThat(response.logIndexes().get(0)).isGreaterThan(entryOfCheckIn);
    }

    private void forward(PipelineFixture follower) {
        FakePeers.Sent sent = follower.peers.sent.remove();
        leader.peers.deliver(sent.request, sent.reply::responded);
    }

    private CheckInResult startPool(String pool) {
        RecordingCommandCallback first = leader.submit(checkIn(pool, "a"));
        leader.submit(checkIn(pool, "b"));
        leader.submit(checkIn(pool, "c"));
        forgetThePast();
        return (CheckInResult) first.calls.get(0);
    }

    private void beginSwitchoverTo(String instance) {
        leader.submit(operate(new Operation.Switchover(Optional.of(new InstanceId(instance)), false)));
        forgetThePast();
    }

    private void forgetThePast() {
        commit();
        pass(WAIT_MILLIS);
        commit();
        leader.peers.broadcasts.clear();
        leader.changes.clear();
        entriesBefore = leader.log.committed().size();
    }

    /** Commits all entries, and returns the commands of each one of this test that has any. */
    private List<List<Command>> commit() {
        leader.log.commitAll(leader.replica);
        return leader.log.committed().stream()
                .skip(entriesBefore)
                .map(entry -> LogEntryCodec.decode(entry).commands())
                .filter(commands -> !commands.isEmpty())
                .toList();
    }

    private List<Command> waitingCommands() {
        return leader.log.entries().stream()
                .flatMap(entry -> LogEntryCodec.decode(entry).commands().stream())
                .toList();
    }

    /** Returns the instances that the other nodes were asked to nudge as successors, since the last call. */
    private List<String> called() {
        List<String> instances = new ArrayList<>();
        for (byte[] message : leader.peers.broadcasts) {
            for (Change change : ((PeerMessage.Announcement) PeerMessageCodec.decode(message)).changes()) {
                assertThat(change.kind()).isEqualTo(ChangeKind.DESIGNATED);
                instances.add(
                        change.pool().value() + "/" + change.to().orElseThrow().value());
            }
        }
        leader.peers.broadcasts.clear();
        return instances;
    }

    private void pass(int millis) {
        leader.pass(millis);
    }

    private static Role roleOf(RecordingCommandCallback callback) {
        assertThat(callback.calls).hasSize(1);
        return ((CheckInResult) callback.calls.get(0)).role();
    }

    private ReportedEpoch claimed(int afterFirstEpoch) {
        return new ReportedEpoch.Claimed(
                primary.validity().epoch().orElseThrow().number() + afterFirstEpoch);
    }

    private Command leave(String pool, String instance) {
        return TestCommands.leave(new PoolName(pool), new InstanceId(instance), PROCESS, ++seq);
    }

    private Command checkIn(String pool, String instance) {
        return report(pool, instance, InstanceAttributes.DEFAULT, ReportedEpoch.NONE, false);
    }

    private Command report(
            String pool, String instance, InstanceAttributes attributes, ReportedEpoch epoch, boolean release) {
        return new Command.CheckIn(
                new PoolName(pool),
                new InstanceId(instance),
                PROCESS,
                List.of(),
                0,
                ++seq,
                attributes,
                epoch,
                release,
                true);
    }

    private static Command operate(Operation operation) {
        return new Command.Operate(new PoolName("p"), operation, new Requester("ann", ""));
    }
}
