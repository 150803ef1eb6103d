package dev.coordinator.server.simulation;

import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.SettingsOverrides;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Parameters of a run, drawn from its seed: how many nodes and instances, how fast, and how many faults.
 *
 * @param intervalMillis approximate check-in interval
 * @param choices the settings among which operators choose; the first are active from the start
 * @param maxDriftPpm largest clock error: as large as S1 allows for every one of the choices
 * @param delayMillis the longest delay of a message without a fault
 * @param lossPerMille share of lost messages
 * @param duplicatePerMille share of duplicated messages
 * @param faultsPerMille probability of each kind of fault, per mille
 * @param electionMillis how long followers wait for a leader before an election
 * @param faultyMillis how long faults occur; then the stable phase begins
 * @param loss whether all nodes are lost during the run, and what happens then
 */
record RunPlan(
        int nodes,
        int pools,
        int instances,
        long intervalMillis,
        List<SettingsOverrides> choices,
        long maxDriftPpm,
        long delayMillis,
        int lossPerMille,
        int duplicatePerMille,
        int faultsPerMille,
        long electionMillis,
        long faultyMillis,
        Loss loss) {

    /** What the widest margin in use, 20 %, allows, rounded up. */
    static final double MAX_DRIFT = 0.11;

    /** Whether and how the cluster is lost. */
    enum Loss {
        /** The cluster is not lost. */
        NONE,
        /** It is recovered, and the run ends during the quiet time. */
        QUIET,
        /** It is recovered, and the run continues after the quiet time. */
        WAITED,
        /** All instances are stopped before the recovery, so there is no quiet time. */
        UNSAFE
    }

    static RunPlan drawn(SeededRandom seededRandom) {
        long interval = seededRandom.oneOf(100L, 100L, 150L, 200L, 300L, 500L, 1_000L, 3_000L);
        Loss loss = loss(seededRandom);
        List<SettingsOverrides> choices = choices(seededRandom, interval, loss != Loss.NONE);
        return new RunPlan(
                seededRandom.percent(80) ? 3 : 5,
                1 + seededRandom.below(2),
                2 + seededRandom.below(4),
                interval,
                choices,
                maxDrift(choices),
                Math.min(seededRandom.oneOf(2L, 5L, 20L, 60L), interval / 20),
                seededRandom.oneOf(0, 5, 30, 100),
                seededRandom.oneOf(0, 10, 50),
                seededRandom.oneOf(0, 100, 300, 600),
                seededRandom.between(150, 900),
                Math.max(8_000, 40 * interval),
                loss);
    }

    private static Loss loss(SeededRandom seededRandom) {
        int roll = seededRandom.below(1_000);
        if (roll < 6) {
            return Loss.WAITED;
        }
        if (roll < 40) {
            return Loss.QUIET;
        }
        return roll < 80 ? Loss.UNSAFE : Loss.NONE;
    }

    /** @param lengthened leases of another length are set in between, and their margin must not remain */
    private static List<SettingsOverrides> choices(SeededRandom seededRandom, long interval, boolean lengthened) {
        List<SettingsOverrides> choices = new ArrayList<>();
        int marginPercent = seededRandom.oneOf(2, 5, 10, 10, 20);
        // Set all or none: a field that one choice omits keeps the value of the previous choice, which may be too
        // small.
        boolean bySetting = lengthened || marginPercent != 10 || seededRandom.percent(20);
        for (int i = 0; i < 3; i++) {
            long ownInterval =
                    i == 0 ? interval : Math.max(100, seededRandom.oneOf(interval, interval * 2, interval / 2));
            long ttl = ownInterval * seededRandom.between(3, 5) + seededRandom.below(3);
            choices.add(SettingsOverrides.NONE
                    .with(PoolSetting.CHECK_IN_INTERVAL, ownInterval)
                    .with(PoolSetting.LEASE_TTL, ttl)
                    .with(
                            PoolSetting.SAFETY_MARGIN,
                            bySetting ? OptionalLong.of(ttl * marginPercent / 100 + 1) : OptionalLong.empty())
                    .with(PoolSetting.RETENTION, ttl * seededRandom.between(2, 8))
                    .with(PoolSetting.FLAP_WINDOW, ttl * seededRandom.between(0, 8))
                    .with(
                            PoolSetting.MIN_CANDIDATES,
                            seededRandom.percent(15) ? OptionalLong.of(2) : OptionalLong.empty())
                    .with(
                            PoolSetting.BOOTSTRAP_WAIT,
                            seededRandom.percent(50) ? OptionalLong.of(ttl * 2) : OptionalLong.empty())
                    .with(PoolSetting.DRAIN_TIMEOUT, seededRandom.between(1_000, 1_000 + 2 * ttl))
                    .with(PoolSetting.FAILBACK, seededRandom.percent(30) ? 1 : 0)
                    .with(PoolSetting.HOLD_DOWN, seededRandom.between(0, 2 * ttl)));
        }
        return choices;
    }

    /**
     * (TTL − margin)·(1 + x) < (TTL − 1 ms)·(1 − x) for every choice; timestamps are rounded by up to 1 ms. The result
     * is a little lower.
     */
    private static long maxDrift(List<SettingsOverrides> choices) {
        double min = MAX_DRIFT;
        for (SettingsOverrides choice : choices) {
            PoolSettings settings = choice.effective();
            double valid = settings.leaseTtlMillis() - settings.safetyMarginMillis();
            double lasts = settings.leaseTtlMillis() - 1.0;
            min = Math.min(min, 0.98 * (lasts - valid) / (lasts + valid));
        }
        return (long) (Math.max(0, min) * 1_000_000);
    }

    /** The longest possible lease, with an unchanged check-in interval and a margin of the same proportion. */
    SettingsOverrides longestLease() {
        long ttl = ClusterLimits.MAX_LEASE_MILLIS;
        SettingsOverrides first = choices.get(0);
        PoolSettings before = first.effective();
        return first.with(PoolSetting.LEASE_TTL, ttl)
                .with(PoolSetting.SAFETY_MARGIN, ttl * before.safetyMarginMillis() / before.leaseTtlMillis())
                .with(PoolSetting.RETENTION, 2 * ttl);
    }

    /** The longest time until a dead primary's lease has ended and another instance checks in, for any choice. */
    long longestTtlMillis() {
        return choices.stream()
                .mapToLong(choice -> choice.effective().leaseTtlMillis())
                .max()
                .orElseThrow();
    }

    long longestIntervalMillis() {
        return choices.stream()
                .mapToLong(choice -> choice.effective().checkInIntervalMillis())
                .max()
                .orElseThrow();
    }
}
