package dev.coordinator.server.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ChangeTextTest {

    private static final Requester ALICE = new Requester("alice@laptop from 10.0.0.9", "deploy 42");

    /** The lease of a killed primary continues while no instance works: users notice a longer gap than the cluster. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EXPIRED     | 73 | 5873 | lease expired after 4 missed check-ins; no working primary for 5.8s
            EXPIRED     | 73 | 73   | lease expired after 4 missed check-ins; no working primary for 73ms
            SWITCHOVER  | 73 | 9000 | switchover; the handover took 73ms
            SWITCHOVER  | 90000 | 90000 | switchover; no working primary for 1m 30s
            LEFT        | 90000 | 99000 | left; no primary for 1m 30s
            PROCESS_DIED | 80 | 9000 | the process has died; no working primary for 80ms
            SUPERSEDED  | 0  | 9000 | the process was restarted; no working primary for 9s
            SWITCHOVER  | 0  | 0    | switchover
            FIRST       | 50 | 0    | the pool's first primary
            UNSAFE_NOW  | 0  | 0    | unsafe now
            """)
    void aGrantSaysWhyAndHowLongThereWasNoPrimary(ChangeCause cause, long vacant, long silent, String reason) {
        Trigger trigger = new Trigger(cause, Requester.NONE, cause == ChangeCause.EXPIRED ? 4 : 0);

        assertThat(ChangeText.of(change(ChangeKind.GRANTED, trigger, vacant, silent, 0)))
                .isEqualTo("b is primary, epoch 18, after a: " + reason);
    }

    @Test
    void aSwitchoverFromADeadPrimaryIsAnOutage() {
        Trigger trigger = new Trigger(ChangeCause.SWITCHOVER, Requester.NONE, 4);

        assertThat(ChangeText.of(change(ChangeKind.GRANTED, trigger, 73, 40_000, 0)))
                .endsWith("switchover; no working primary for 40s");
    }

    @Test
    void aRestartIsToldWithoutTheNumbersOfItsIncarnations() {
        Trigger trigger = new Trigger(
                ChangeCause.NONE, new Requester("", "18446744073709551615 replaces 9223372036854775807"), 0);

        assertThat(ChangeText.of(change(ChangeKind.SEAT_TAKEN, trigger, 0, 0, 0)))
                .isEqualTo("b has restarted, or another process has taken its id");
    }

    @Test
    void aTtlOfTheApplicationIsADuration() {
        Trigger trigger = new Trigger(ChangeCause.NONE, new Requester("instance b", "states a lease of 40000 ms"), 0);

        assertThat(ChangeText.of(change(ChangeKind.SETTINGS_CHANGED, trigger, 0, 0, 0)))
                .isEqualTo("the lease TTL is 40s, as instance b asks");
    }

    @Test
    void aRequestForAJobNamesTheJobAndNoCheckpoint() {
        Requester alice = new Requester("alice", "set job-resume/backup; removed job-pause/backup; disk replaced");

        assertThat(ChangeText.of(
                        change(ChangeKind.CHECKPOINTS_CHANGED, new Trigger(ChangeCause.REQUESTED, alice, 0), 0, 0, 0)))
                .isEqualTo("job backup was resumed by alice: disk replaced");
    }

    @Test
    void theOperatorAndTheCommentAreLast() {
        Trigger trigger = new Trigger(ChangeCause.REQUESTED, ALICE, 0);

        assertThat(ChangeText.of(change(ChangeKind.SWITCHOVER_SCHEDULED, trigger, 0, 0, 1_772_366_400_123L)))
                .isEqualTo("a switchover to b is scheduled for 2026-03-01T12:00:00Z "
                        + "by alice@laptop from 10.0.0.9: deploy 42");
    }

    @Test
    void aCommentWithoutOperatorIsWhatTheInstanceReported() {
        Trigger trigger = new Trigger(ChangeCause.UNELECTABLE, new Requester("", "disk full"), 0);

        assertThat(ChangeText.of(change(ChangeKind.DRAINING, trigger, 0, 0, 0)))
                .isEqualTo(
                        "a is asked to stop, epoch 18, and b takes over next: unelectable; reported reason: disk full");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS_DIED | 0 | ''          | the process has died
            UNELECTABLE  | 0 | disk full   | unelectable; reported reason: disk full
            EXPIRED      | 0 | no progress | it had not stopped when its lease ended; reported reason: no progress
            EXPIRED      | 2 | no progress | lease expired after 2 missed check-ins; last seen 1s before; reported reason: no progress
            """)
    void theEndOfALeaseSaysWhatHasFailed(ChangeCause cause, int missed, String reported, String text) {
        Trigger trigger = new Trigger(cause, new Requester("", reported), missed);

        assertThat(ChangeText.of(change(ChangeKind.VACATED, trigger, 0, 1_000, 0)))
                .isEqualTo("a is no longer primary, epoch 18: " + text);
    }

    @ParameterizedTest
    @EnumSource
    void everyKindHasATextWithoutCause(ChangeKind kind) {
        assertThat(ChangeText.of(change(kind, Trigger.NONE, 0, 0, 0)))
                .isNotBlank()
                .doesNotContain(": ");
        assertThat(ChangeText.severity(kind)).isNotNull();
    }

    private static Change change(ChangeKind kind, Trigger trigger, long vacant, long silent, long scheduled) {
        return new Change(
                new PoolName("orders"),
                kind,
                trigger,
                Optional.of(InstanceId.of("a")),
                Optional.of(InstanceId.of("b")),
                18,
                1_772_366_400_000L,
                vacant,
                silent,
                scheduled,
                List.of(),
                Optional.empty());
    }
}
