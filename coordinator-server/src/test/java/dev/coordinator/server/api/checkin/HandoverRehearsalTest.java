package dev.coordinator.server.api.checkin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import org.junit.jupiter.api.Test;

/** A node ignores a failure of its rehearsal, so only this test notices one. */
final class HandoverRehearsalTest {

    @Test
    void rehearsalMovesALease() {
        assertThat(HandoverRehearsal.run())
                .extracting(Change::kind)
                .endsWith(ChangeKind.GRANTED, ChangeKind.VACATED, ChangeKind.DESIGNATED, ChangeKind.GRANTED);
    }
}
