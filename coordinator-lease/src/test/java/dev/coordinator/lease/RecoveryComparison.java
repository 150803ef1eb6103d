package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Comparison of a recovered state with the stored one. They are equal except for what the contract changes: nothing is
 * granted for the longest possible lease; epochs, handles and nonces continue above the wall clock's microseconds; the
 * epochs that may be lost are noted; handles are void; the history records the recovery; scheduled switchovers, and
 * holds and stops of jobs, are dropped; no work runs; evicted processes have ended; deleted names are unknown.
 */
public final class RecoveryComparison {

    private static final String OWN =
            "(newestWallMillis|quietUntil|policy\\.predecessorEnd|lastEpoch|lastHandle|lastNonce|possiblyGrantedEpochs)(\\..*)?";
    private static final String OF_A_POOL =
            "pools\\.POOL\\.(leaseState.*|primaryLastCheckIn.*|scheduledSwitchover.*|jobState.*|failedTerms.*|history\\.\\d+)";
    private static final String OF_AN_INSTANCE =
            "pools\\.POOL\\.instances\\.INSTANCE\\.(renewalHandle(\\..*)?|liveness)";

    private final StateSnapshot stored;
    private final StateSnapshot recovered;
    private final long wallMillis;

    private RecoveryComparison(StateSnapshot stored, StateSnapshot recovered, long wallMillis) {
        this.stored = stored;
        this.recovered = recovered;
        this.wallMillis = wallMillis;
    }

    /** Fails with every path that differs and must not; {@code recovered} was made without {@code unsafe-now}. */
    public static void check(StateSnapshot stored, StateSnapshot recovered, long wallMillis) {
        RecoveryComparison check = new RecoveryComparison(stored, recovered, wallMillis);
        check.nothingElseDiffers();
        check.numbersAreRaised();
        check.stored.pools().forEach(check::isQuietWithItsHistory);
    }

    private void nothingElseDiffers() {
        Map<String, String> differences = RecordDifferences.between(stored, recovered);
        differences.keySet().removeIf(this::mayDiffer);
        assertThat(differences).as("what a recovery may not change").isEmpty();
    }

    private boolean mayDiffer(String place) {
        return place.matches(OWN) || stored.pools().stream().anyMatch(pool -> mayDiffer(place, pool));
    }

    private boolean mayDiffer(String place, PoolSnapshot pool) {
        String name = "\\Q" + pool.name() + "\\E";
        return place.matches(OF_A_POOL.replace("POOL", name))
                || (place.matches("pools\\." + name) && isForgotten(pool))
                || pool.instances().stream()
                        .anyMatch(instance -> place.matches(OF_AN_INSTANCE
                                .replace("POOL", name)
                                .replace("INSTANCE", "\\Q" + instance.id() + "\\E")));
    }

    /** Only the end of a lease was left of this pool, and the quiet time is longer. */
    private static boolean isForgotten(PoolSnapshot pool) {
        return pool.leaseState() instanceof LeaseState.Deleted
                && pool.instances().isEmpty()
                && pool.settingsOverrides().equals(SettingsOverrides.NONE);
    }

    private long raised(long last) {
        long micros = 1_000 * wallMillis;
        return micros > last ? micros : last + (1L << 40) + wallMillis;
    }

    private void numbersAreRaised() {
        TtlCap cap = stored.policy().ttlCap();
        assertThat(recovered.quietUntil())
                .isEqualTo(ClusterTime.later(stored.time().plusMillis(cap.confirmedMillis()), cap.earlierLeasesEnd()));
        assertThat(recovered.newestWallMillis()).isEqualTo(wallMillis);
        assertThat(recovered.lastEpoch()).isEqualTo(raised(stored.lastEpoch()));
        List<PossiblyGrantedEpochs> lost = new ArrayList<>(stored.possiblyGrantedEpochs());
        if (recovered.lastEpoch() > stored.lastEpoch()) {
            long max = stored.lastEpoch() + (1L << 40);
            lost.add(new PossiblyGrantedEpochs(stored.lastEpoch(), Math.min(recovered.lastEpoch(), max)));
        }
        assertThat(recovered.possiblyGrantedEpochs()).isEqualTo(lost);
        assertThat(recovered.lastHandle()).isEqualTo(raised(stored.lastHandle()));
        assertThat(recovered.lastNonce()).isEqualTo(raised(stored.lastNonce()));
    }

    private void isQuietWithItsHistory(PoolSnapshot before) {
        Optional<PoolSnapshot> found = Optional.ofNullable(
                byName(recovered.pools(), PoolSnapshot::name).get(before.name()));
        assertThat(found.isPresent()).as("%s is there", before.name()).isEqualTo(!isForgotten(before));
        found.ifPresent(after -> {
            assertThat(after.leaseState())
                    .isInstanceOfSatisfying(
                            LeaseState.Quiet.class,
                            quiet -> assertThat(quiet.until()).isEqualTo(recovered.quietUntil()));
            List<Change> history = new ArrayList<>(after.history());
            before.scheduledSwitchover()
                    .ifPresent(
                            scheduledSwitchover -> isDropped(scheduledSwitchover, history.remove(history.size() - 1)));
            assertThat(after.scheduledSwitchover()).isEmpty();
            assertThat(after.jobState())
                    .isEqualTo(new PoolJobState(
                            before.jobState().reporters(), ClusterTime.ZERO, List.of(), ClusterTime.ZERO));
            assertThat(after.failedTerms()).isEqualTo(before.failedTerms().withoutWork());
            assertThat(after.giveWayMoves()).isEqualTo(before.giveWayMoves());
            assertThat(history.remove(history.size() - 1)).satisfies(last -> recordsTheRecovery(before, last));
            assertThat(history).isEqualTo(before.history());
            assertThat(after.instances()).hasSameSizeAs(before.instances());
            for (int i = 0; i < after.instances().size(); i++) {
                hasEndedIfEvicted(before.instances().get(i), after.instances().get(i));
            }
        });
    }

    private void isDropped(ScheduledSwitchover scheduledSwitchover, Change last) {
        assertThat(last.kind()).isEqualTo(ChangeKind.SWITCHOVER_DROPPED);
        assertThat(last.trigger().cause()).isEqualTo(ChangeCause.RECOVERED);
        assertThat(last.to()).isEqualTo(scheduledSwitchover.to());
        assertThat(last.wallMillis()).isEqualTo(wallMillis);
    }

    private static void hasEndedIfEvicted(InstanceSnapshot before, InstanceSnapshot after) {
        boolean evicted = before.eviction()
                .filter(eviction -> eviction.incarnation().equals(before.incarnation()))
                .isPresent();
        assertThat(after.renewalHandle()).isEqualTo(RenewalHandle.NONE);
        assertThat(after.liveness()).isEqualTo(evicted ? Liveness.LEFT : before.liveness());
    }

    private void recordsTheRecovery(PoolSnapshot before, Change last) {
        assertThat(last.kind()).isEqualTo(ChangeKind.QUIETED);
        assertThat(last.trigger().cause()).isEqualTo(ChangeCause.RECOVERED);
        assertThat(last.wallMillis()).isEqualTo(wallMillis);
        Optional<LeaseGrant> ended = Optional.empty();
        if (before.leaseState() instanceof LeaseState.Held held) {
            ended = Optional.of(held.grant());
        } else if (before.leaseState() instanceof LeaseState.Draining draining) {
            ended = Optional.of(draining.held().grant());
        }
        assertThat(last.from()).isEqualTo(ended.map(LeaseGrant::primary));
        assertThat(last.epoch())
                .isEqualTo(ended.map(leaseGrant -> leaseGrant.epoch().number()).orElse(0L));
    }

    private static <K, V> Map<K, V> byName(List<V> list, Function<V, K> name) {
        return list.stream().collect(Collectors.toMap(name, Function.identity()));
    }
}
