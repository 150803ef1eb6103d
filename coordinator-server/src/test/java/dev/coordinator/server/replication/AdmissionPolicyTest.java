package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Load shedding: reads are rejected first, then full check-ins, then renewals of standbys; renewals of primaries come
 * last.
 */
final class AdmissionPolicyTest {

    private static final Command READ = new Command.Barrier();
    private static final Command IN_FULL = PipelineFixture.checkIn("p", "a");
    private static final Command STANDBY = PipelineFixture.renewal(ReportedEpoch.NONE);
    private static final Command PRIMARY = PipelineFixture.renewal(new ReportedEpoch.Claimed(1));
    private static final Command OPERATOR =
            new Command.SetPoolSettings(new PoolName("p"), SettingsOverrides.NONE, Requester.NONE);
    private static final List<Command> IN_ORDER = List.of(READ, IN_FULL, STANDBY, PRIMARY);

    private static final CommandQueue.QueueUsage NOTHING = waiting(0, 0);

    private final AdmissionPolicy admissionPolicy = new AdmissionPolicy(1_000, 100_000);

    @Test
    void fillingQueueRejectsOneKindOfCommandAfterTheOther() {
        int[] full = {500, 750, 900, 1_000};
        for (int i = 0; i < full.length; i++) {
            Command command = IN_ORDER.get(i);
            assertThat(admissionPolicy.admits(command, waiting(full[i] - 1, 0), NOTHING))
                    .as("%s", command)
                    .isTrue();
            assertThat(admissionPolicy.admits(command, waiting(full[i], 0), NOTHING))
                    .as("%s", command)
                    .isFalse();
            assertThat(admissionPolicy.admits(command, waiting(0, full[i] * 100L - 1), NOTHING))
                    .as("%s", command)
                    .isTrue();
            assertThat(admissionPolicy.admits(command, waiting(0, full[i] * 100L), NOTHING))
                    .as("%s", command)
                    .isFalse();
        }
    }

    @Test
    void checkInOfAPrimaryCountsAsItsRenewal() {
        Command.CheckIn plain = PipelineFixture.checkIn("p", "a");
        Command holds = withHolding(plain, new ReportedEpoch.Claimed(3), false);
        Command releases = withHolding(plain, ReportedEpoch.UNSPECIFIED, true);

        assertThat(admissionPolicy.admits(holds, waiting(999, 0), NOTHING)).isTrue();
        assertThat(admissionPolicy.admits(releases, waiting(999, 0), NOTHING)).isTrue();
        assertThat(admissionPolicy.admits(OPERATOR, waiting(999, 0), NOTHING)).isTrue();
    }

    @Test
    void smallestQueueAcceptsAnythingWhenEmpty() {
        for (long bytes : new long[] {1, 50, 99, 101}) {
            AdmissionPolicy small = new AdmissionPolicy(1, bytes);
            IN_ORDER.forEach(command -> assertThat(small.admits(command, waiting(0, 0), NOTHING))
                    .as("%s", command)
                    .isTrue());
        }
    }

    @Test
    void hugeQueueDoesNotOverflow() {
        AdmissionPolicy huge = new AdmissionPolicy(Integer.MAX_VALUE, Long.MAX_VALUE);

        assertThat(huge.admits(PRIMARY, waiting(Integer.MAX_VALUE - 1, Long.MAX_VALUE - 1), NOTHING))
                .isTrue();
        assertThat(huge.admits(READ, waiting(Integer.MAX_VALUE - 1, 0), NOTHING))
                .isFalse();
    }

    @Test
    void queueWithoutCapacityIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> new AdmissionPolicy(0, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> new AdmissionPolicy(1, 0));
    }

    private static CommandQueue.QueueUsage waiting(int commands, long bytes) {
        return new CommandQueue.QueueUsage(commands, bytes);
    }

    private static Command withHolding(Command.CheckIn of, ReportedEpoch reportedEpoch, boolean release) {
        return new Command.CheckIn(
                of.pool(),
                of.instance(),
                of.incarnation(),
                of.supersedes(),
                of.nonce(),
                of.seq(),
                of.attributes(),
                reportedEpoch,
                release,
                of.mayCreatePool());
    }
}
