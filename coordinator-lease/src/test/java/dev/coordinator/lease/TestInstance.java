package dev.coordinator.lease;

import dev.coordinator.lease.Command.ReportedEpoch;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Test client of one process of an instance. Its attributes stay until they are changed; release, nonce and predecessors
 * are sent once.
 */
final class TestInstance {

    private final PoolScenario scenario;
    private final InstanceId id;
    private final IncarnationId incarnation;
    private InstanceAttributes instanceAttributes = InstanceAttributes.DEFAULT;
    private ReportedEpoch reportedEpoch = ReportedEpoch.UNSPECIFIED;
    private List<IncarnationId> supersedes = List.of();
    private RenewalHandle renewalHandle = RenewalHandle.NONE;
    private boolean release;
    private boolean mayCreatePool = true;
    private long nonce;
    private long seq;

    TestInstance(PoolScenario scenario, String id, long incarnation) {
        this.scenario = scenario;
        this.id = new InstanceId(id);
        this.incarnation = new IncarnationId(incarnation);
    }

    InstanceId id() {
        return id;
    }

    /** Another incarnation of the same instance. */
    TestInstance incarnation(long other) {
        return new TestInstance(scenario, id.value(), other);
    }

    /** Client of the same instance that sends no incarnation. */
    TestInstance bare() {
        return incarnation(0);
    }

    TestInstance electable(boolean electable) {
        instanceAttributes = instanceAttributes.withElectable(electable, "");
        return this;
    }

    TestInstance address(String address) {
        instanceAttributes = instanceAttributes.withAddress(address);
        return this;
    }

    TestInstance priority(int priority) {
        instanceAttributes = instanceAttributes.withPriority(priority);
        return this;
    }

    TestInstance stating(long leaseTtlMillis) {
        instanceAttributes = instanceAttributes.withLeaseTtl(leaseTtlMillis);
        return this;
    }

    TestInstance failing(WorkFacts.BrokenPart... parts) {
        instanceAttributes =
                instanceAttributes.withWork(new WorkFacts(OptionalLong.empty(), Optional.empty(), List.of(parts)));
        return this;
    }

    TestInstance holding(long epoch) {
        reportedEpoch = ReportedEpoch.of(epoch);
        return this;
    }

    TestInstance releasing() {
        release = true;
        return this;
    }

    TestInstance naming(TestInstance... predecessors) {
        supersedes = Arrays.stream(predecessors).map(each -> each.incarnation).toList();
        return this;
    }

    TestInstance echoing(long newNonce) {
        nonce = newNonce;
        return this;
    }

    TestInstance onlyKnownPools() {
        mayCreatePool = false;
        return this;
    }

    /** Sets the number of the next attempt. */
    TestInstance seq(long next) {
        seq = next - 1;
        return this;
    }

    ReceivedResponse checksIn() {
        ReceivedResponse receivedResponse = scenario.does(checkIn());
        if (receivedResponse.commandResult() instanceof CommandResult.CheckInResult checkInResult
                && !checkInResult.renewalHandle().isNone()) {
            renewalHandle = checkInResult.renewalHandle();
        }
        return receivedResponse;
    }

    ReceivedResponse renews() {
        Command.Renewal renewal = new Command.Renewal(renewalHandle, nextSeq(), reportedEpoch);
        reportedEpoch = ReportedEpoch.UNSPECIFIED;
        return scenario.does(renewal);
    }

    ReceivedResponse leaves() {
        return scenario.does(TestCommands.leave(PoolScenario.POOL, id, incarnation, nextSeq()));
    }

    ReceivedResponse leavesAfterCrash() {
        return scenario.does(new Command.Leave(
                PoolScenario.POOL, id, incarnation, nextSeq(), true, Optional.of(new WorkFacts.TermFailure(0, ""))));
    }

    Command.CheckIn checkIn() {
        Command.CheckIn checkIn = new Command.CheckIn(
                PoolScenario.POOL,
                id,
                incarnation,
                supersedes,
                nonce,
                nextSeq(),
                instanceAttributes,
                reportedEpoch,
                release,
                mayCreatePool);
        reportedEpoch = ReportedEpoch.UNSPECIFIED;
        supersedes = List.of();
        release = false;
        nonce = 0;
        return checkIn;
    }

    private long nextSeq() {
        seq = incarnation.isBare() ? 0 : seq + 1;
        return seq;
    }
}
