package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.coordinator.journal.v1.Entry;
import dev.coordinator.journal.v1.RaiseRules;
import dev.coordinator.journal.v1.Run;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import org.junit.jupiter.api.Test;

final class ProcessFailStopTest {

    @Test
    void aNodeThatIsTooOldForTheRulesIsNotRestarted() {
        byte[] finalized = Entry.newBuilder()
                .setFormat(1)
                .addRuns(Run.newBuilder()
                        .setRaiseRules(RaiseRules.newBuilder().setVersion(RulesVersion.latestNumber() + 1)))
                .build()
                .toByteArray();

        assertThat(exitStatusAfter(finalized)).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(exitStatusAfter(new byte[] {-1})).isEqualTo(ServerExitStatus.FAIL_STOP);
    }

    private static int exitStatusAfter(byte[] entry) {
        return ProcessFailStop.exitStatus(catchThrowable(() -> LogEntryCodec.decode(entry)));
    }
}
