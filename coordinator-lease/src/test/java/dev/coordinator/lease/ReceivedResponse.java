package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.LeaseValidity;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import java.util.Optional;

/** Response to a command, with the assertions of the tests. */
record ReceivedResponse(CommandResult commandResult) {

    CommandResult.CheckInResult answer() {
        assertThat(commandResult).isInstanceOf(CommandResult.CheckInResult.class);
        return (CommandResult.CheckInResult) commandResult;
    }

    ReceivedResponse isPrimary(long epoch) {
        return isPrimary(epoch, PoolScenario.VALID);
    }

    ReceivedResponse isPrimary(long epoch, long validMillis) {
        return has(Role.PRIMARY, Optional.of(new LeaseEpoch(epoch)), validMillis);
    }

    ReceivedResponse isDraining(long epoch, long validMillis, long withinMillis) {
        assertThat(answer().stepDownWithinMillis()).hasValue(withinMillis);
        return has(Role.DRAINING, Optional.of(new LeaseEpoch(epoch)), validMillis);
    }

    ReceivedResponse isStandby(RoleReason reason) {
        return has(Role.STANDBY, Optional.empty(), 0).because(reason);
    }

    ReceivedResponse isUnelectable() {
        return isUnelectable(RoleReason.REPORTED_UNELECTABLE);
    }

    ReceivedResponse isUnelectable(RoleReason reason) {
        return has(Role.UNELECTABLE, Optional.empty(), 0).because(reason);
    }

    /** The operation was accepted; the response names the primary and its successor. */
    ReceivedResponse isAccepted(String primary, String successor) {
        assertThat(commandResult).isInstanceOf(CommandResult.OperationAccepted.class);
        CommandResult.OperationAccepted operationAccepted = (CommandResult.OperationAccepted) commandResult;
        assertThat(operationAccepted.primary().map(InstanceId::value).orElse("-"))
                .isEqualTo(primary);
        assertThat(operationAccepted.successor().map(InstanceId::value).orElse("-"))
                .isEqualTo(successor);
        return this;
    }

    ReceivedResponse isSuperseded(RoleReason reason) {
        assertThat(answer().renewalHandle()).isEqualTo(RenewalHandle.NONE);
        assertThat(answer().supersededBy()).isPresent();
        return has(Role.SUPERSEDED, Optional.empty(), 0).because(reason);
    }

    private ReceivedResponse has(Role role, Optional<LeaseEpoch> leaseEpoch, long validMillis) {
        assertThat(answer().role()).as("%s", answer()).isEqualTo(role);
        assertThat(answer().validity()).isEqualTo(new LeaseValidity(leaseEpoch, validMillis));
        return this;
    }

    ReceivedResponse because(RoleReason reason) {
        assertThat(answer().reason()).isEqualTo(reason);
        return this;
    }

    /** Time of the next check-in, without jitter. */
    ReceivedResponse checksInExactlyIn(long millis) {
        assertThat(answer().next()).isEqualTo(new NextCheckIn(millis, true));
        return this;
    }

    /** Time of the next check-in, with jitter. */
    ReceivedResponse checksInIn(long millis) {
        assertThat(answer().next()).isEqualTo(new NextCheckIn(millis, false));
        return this;
    }

    ReceivedResponse seesInLine(String... ids) {
        assertThat(answer().nextInLine()).extracting(InstanceId::value).containsExactly(ids);
        return this;
    }

    /** {@link PoolScenario} checks that a rejection changed nothing. */
    ReceivedResponse isRejected(RejectionReason rejectionReason) {
        assertThat(commandResult).isInstanceOf(CommandResult.Rejected.class);
        assertThat(((CommandResult.Rejected) commandResult).reason()).isEqualTo(rejectionReason);
        assertThat(((CommandResult.Rejected) commandResult).violations()).isNotEmpty();
        return this;
    }

    ReceivedResponse isRejected(RejectionReason rejectionReason, String... fields) {
        isRejected(rejectionReason);
        assertThat(((CommandResult.Rejected) commandResult).violations())
                .extracting(Violation::field)
                .containsExactly(fields);
        return this;
    }

    void hasLeft(Optional<Long> ended) {
        assertThat(commandResult).isEqualTo(new CommandResult.Left(ended.map(LeaseEpoch::new)));
    }

    long nonce() {
        isStandby(RoleReason.PROVE_INCARNATION);
        assertThat(answer().nonce()).isPositive();
        return answer().nonce();
    }
}
