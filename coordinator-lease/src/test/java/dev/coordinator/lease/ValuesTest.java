package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.Instance.LossHistory;
import dev.coordinator.lease.InstanceAttributes.Info;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Value types of the lease rules: accepted and rejected values. */
final class ValuesTest {

    @ParameterizedTest
    @ValueSource(strings = {"a", "z", "A", "Z", "0", "9", ".", "_", ":", "-", "a/b", "app.x_Y:1/z-9"})
    void nameOfAllowedCharactersIsAccepted(String name) {
        assertThat(new PoolName(name).value()).isEqualTo(name);
        assertThat(new InstanceId(name).value()).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"`", "{", "@", "[", ";", "a b", "ä", "a\n", "a,b", "a\\b"})
    void nameWithAnotherCharacterIsRejectedWithItsPosition(String name) {
        int place = name.length() > 1 ? 2 : 1;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PoolName(name))
                .withMessageContaining("character " + place + " ");
        assertThatIllegalArgumentException().isThrownBy(() -> new InstanceId(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/a", "a/"})
    void nameHasNoSlashAtEitherEnd(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> new PoolName(name));
    }

    @Test
    void namesAreNeitherEmptyNorTooLong() {
        assertThat(new PoolName("p".repeat(253)).value()).hasSize(253);
        assertThat(new InstanceId("i".repeat(128)).value()).hasSize(128);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PoolName("p".repeat(254)))
                .withMessageContaining("not 254");
        assertThatIllegalArgumentException().isThrownBy(() -> new InstanceId("i".repeat(129)));
        assertThatIllegalArgumentException().isThrownBy(() -> new PoolName(""));
    }

    @Test
    void differentNamesHaveDifferentHashes() {
        assertThat(new PoolName("a").hashCode()).isNotEqualTo(new PoolName("b").hashCode());
        assertThat(new InstanceId("a").hashCode()).isNotEqualTo(new InstanceId("b").hashCode());
    }

    @Test
    void epochIsPositiveAndExactInJson() {
        assertThat(new LeaseEpoch(1)).isLessThan(new LeaseEpoch(2)).hasToString("1");
        assertThat(new LeaseEpoch(LeaseEpoch.LIMIT - 1)).isGreaterThan(new LeaseEpoch(2));
        assertThat(new LeaseEpoch(2)).isEqualByComparingTo(new LeaseEpoch(2));
        assertThatIllegalArgumentException().isThrownBy(() -> new LeaseEpoch(0));
        assertThatIllegalArgumentException().isThrownBy(() -> new LeaseEpoch(LeaseEpoch.LIMIT));
    }

    @Test
    void reportedEpochHandleAndTimeHaveBounds() {
        assertThat(new ReportedEpoch.Claimed(1)).isEqualTo(ReportedEpoch.of(1));
        assertThatIllegalArgumentException().isThrownBy(() -> new ReportedEpoch.Claimed(0));
        assertThat(new RenewalHandle(0)).isEqualTo(RenewalHandle.NONE);
        assertThatIllegalArgumentException().isThrownBy(() -> new RenewalHandle(-1));
        assertThat(new ClusterTime(7)).hasToString("7ms");
    }

    @Test
    void infoCopiesItsBytes() {
        byte[] bytes = {1, 2, 3};
        Info info = Info.of(bytes);
        bytes[0] = 9;
        info.toBytes()[1] = 9;

        assertThat(info.toBytes()).containsExactly(1, 2, 3);
        assertThat(info.size()).isEqualTo(3);
        assertThat(info).hasToString("3 bytes").isNotEqualTo(Info.NONE).isNotEqualTo("3 bytes");
        assertThat(info).isEqualTo(Info.of(new byte[] {1, 2, 3})).hasSameHashCodeAs(Info.of(new byte[] {1, 2, 3}));
        assertThat(info.hashCode()).isNotEqualTo(Info.of(new byte[] {1, 2, 4}).hashCode());
        assertThat(Info.of(new byte[0])).isSameAs(Info.NONE);
    }

    @Test
    void incarnationAndSequenceNumberAreRequiredTogether() {
        assertThat(checkIn(1, 1).seq()).isOne();
        assertThat(checkIn(0, 0).incarnation()).isEqualTo(IncarnationId.BARE);
        assertThatIllegalArgumentException().isThrownBy(() -> checkIn(1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> checkIn(0, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> checkIn(1, -1));
        assertThatIllegalArgumentException().isThrownBy(() -> leave(1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> leave(0, 1));
    }

    private static Command.Leave leave(long incarnation, long seq) {
        return TestCommands.leave(PoolScenario.POOL, new InstanceId("a"), new IncarnationId(incarnation), seq);
    }

    private static Command.CheckIn checkIn(long incarnation, long seq) {
        return new Command.CheckIn(
                PoolScenario.POOL,
                new InstanceId("a"),
                new IncarnationId(incarnation),
                List.of(),
                0,
                seq,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }

    @Test
    void lossesAreCountedWithinTheWindowAndTheLatestAreKept() {
        LossHistory lossHistory = LossHistory.NONE.withLoss(new ClusterTime(100), 50);
        assertThat(lossHistory.countWithin(new ClusterTime(149), 50)).isOne();
        assertThat(lossHistory.countWithin(new ClusterTime(150), 50)).isZero();
        lossHistory = lossHistory.withLoss(new ClusterTime(150), 50);
        assertThat(lossHistory.timesMillis()).containsExactly(150L);
        for (int i = 1; i <= LossHistory.MAX; i++) {
            lossHistory = lossHistory.withLoss(new ClusterTime(150 + i), 1_000);
        }
        assertThat(lossHistory.timesMillis()).hasSize(LossHistory.MAX).startsWith(151L);
    }
}
