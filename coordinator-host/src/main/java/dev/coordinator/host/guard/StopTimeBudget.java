package dev.coordinator.host.guard;

import static com.google.common.collect.Comparators.max;
import static com.google.common.collect.Comparators.min;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.TimingSource;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;

/**
 * Time that a program has to stop. It is asked to stop early enough to be killed, and gone, before the lease ends.
 *
 * @param stop from TERM to KILL after a failure, if the lease lasts that long; at least 0
 * @param beforeLeaseEnd the same if the program is stopped because the lease ends; at most {@code stop}
 * @param planned the same for a planned move or a shutdown. It may exceed the lease, which is renewed meanwhile
 * @param provisional whether the settings of the pool were unknown, so that its lease may be too short for this time
 */
public record StopTimeBudget(Duration stop, Duration beforeLeaseEnd, Duration planned, boolean provisional) {

    /**
     * Time from KILL to the end of the lease: for waking up, sending the signal, and the kernel to end the processes.
     */
    public static final Duration RESERVE = Duration.ofMillis(250);

    public static final Duration DEFAULT = Duration.ofSeconds(10);

    /** Lower limit for pools with a very short safety margin, and for a first lease. */
    private static final Duration MIN_BEFORE_LEASE_END = Duration.ofSeconds(1);

    /** What the default lease allows. No shorter lease takes that away from a planned stop. */
    private static final Duration USUAL_MAX =
            LeaseSettings.ofNewPool(Optional.empty()).maxStopTime();

    private static final int HUNDREDTH_MILLIS = 10;

    /** Uses the same time for each kind of stop. */
    public StopTimeBudget(Duration stop) {
        this(stop, stop, stop, false);
    }

    /** Settings of a pool on which the duration and renewal of a lease depend. */
    public record LeaseSettings(Duration ttl, Duration margin, Duration interval) {

        /**
         * The settings that the pool has, or the longer lease that it will have when all its instances state this TTL.
         *
         * @return empty if no node responds, or the pool does not exist yet
         */
        public static Optional<LeaseSettings> expected(
                CommandContext context, String pool, Optional<Duration> statedTtl) {
            return read(context, pool, Consistency.CONSISTENCY_STALE).map(found -> expected(found, statedTtl));
        }

        static LeaseSettings expected(Pool pool, Optional<Duration> statedTtl) {
            LeaseSettings current = of(pool);
            boolean willGrow = pool.getTimingSource() != TimingSource.TIMING_SOURCE_OPERATOR
                    && statedTtl
                            .filter(stated -> stated.compareTo(current.ttl()) > 0)
                            .isPresent();
            return willGrow ? ofNewPool(statedTtl) : current;
        }

        /** The settings that the pool has now. */
        public static Optional<LeaseSettings> current(CommandContext context, String pool) {
            return read(context, pool, Consistency.CONSISTENCY_LINEARIZABLE).map(LeaseSettings::of);
        }

        private static Optional<Pool> read(CommandContext context, String pool, Consistency consistency) {
            try (ClusterClient cluster = context.clusterClient()) {
                return Optional.of(PoolQueries.fetch(cluster, pool, consistency));
            } catch (StatusRuntimeException | ClusterUnavailableException unknown) {
                return Optional.empty();
            }
        }

        private static LeaseSettings of(Pool pool) {
            PoolSettings settings = pool.getSettings();
            return new LeaseSettings(
                    Duration.ofMillis(settings.getLeaseTtlMs()),
                    Duration.ofMillis(settings.getSafetyMarginMs()),
                    Duration.ofMillis(settings.getCheckInIntervalMs()));
        }

        /** How long a renewal lasts for the primary. */
        Duration length() {
            return ttl.minus(margin);
        }

        /** The longest time of a planned stop. */
        Duration maxPlannedTime() {
            return max(maxStopTime(), USUAL_MAX);
        }

        /**
         * Maximum time to stop: half of what remains of the lease when the next check-in is due. The other half is for
         * late check-ins, each of which would otherwise stop the program.
         */
        Duration maxStopTime() {
            return length().minus(interval).dividedBy(2).minus(RESERVE);
        }

        /** The settings that a new pool gets: the defaults, or those of a stated lease. */
        public static LeaseSettings ofNewPool(Optional<Duration> statedTtl) {
            Duration ttl = statedTtl.orElse(Duration.ofMinutes(2));
            return new LeaseSettings(ttl, ttl.dividedBy(10), ttl.dividedBy(4));
        }

        String describe() {
            return "lease_ttl " + exact(ttl) + ", safety_margin " + exact(margin) + ", check_in_interval "
                    + exact(interval);
        }
    }

    /**
     * Returns the requested time, or the default, or less if the lease is shorter. By default, a program whose lease
     * ends gets at most the safety margin to stop: otherwise a short interruption of the cluster would cost half of a
     * short lease.
     *
     * @param usual the default, such as the time that a service has of its own
     * @param leaseSettings empty if they are not known yet
     * @throws IllegalArgumentException when the requested time or any time is too long for the lease; the message is
     *     for people
     */
    public static StopTimeBudget of(Optional<Duration> asked, Duration usual, Optional<LeaseSettings> leaseSettings) {
        if (leaseSettings.isEmpty()) {
            return new StopTimeBudget(
                    asked.orElse(usual), asked.orElse(min(usual, DEFAULT)), asked.orElse(min(usual, USUAL_MAX)), true);
        }
        Duration max = leaseSettings.get().maxStopTime();
        if (!max.isPositive()) {
            throw new IllegalArgumentException("the pool's lease is too short to run a program: half of lease_ttl -"
                    + " safety_margin - check_in_interval must be above " + exact(RESERVE) + ", with "
                    + leaseSettings.get().describe());
        }
        if (asked.filter(stop -> stop.compareTo(max) > 0).isPresent()) {
            throw new IllegalArgumentException("--stop-timeout must be at most " + exact(max) + ", was "
                    + exact(asked.get()) + ": half of lease_ttl - safety_margin - check_in_interval, less "
                    + exact(RESERVE) + " for KILL; the pool has "
                    + leaseSettings.get().describe());
        }
        if (asked.isPresent()) {
            return new StopTimeBudget(asked.get());
        }
        Duration stop = min(usual, max);
        Duration margin = leaseSettings.get().margin();
        return new StopTimeBudget(
                stop,
                min(stop, max(margin, MIN_BEFORE_LEASE_END)),
                min(usual, leaseSettings.get().maxPlannedTime()),
                false);
    }

    /** Reduces the time to a third of a lease, if settings were unknown or have changed. */
    public StopTimeBudget cappedFor(Duration lease) {
        Duration third = lease.dividedBy(3).minus(RESERVE);
        Duration max = third.isNegative() ? Duration.ZERO : third;
        return stop.compareTo(max) <= 0
                ? this
                : new StopTimeBudget(max, min(beforeLeaseEnd, max), planned, provisional);
    }

    /** Reduces the time only if the program would not start with a lease of this length. */
    public StopTimeBudget fittedTo(Duration lease) {
        return fitsInto(lease) ? this : cappedFor(lease);
    }

    /**
     * Returns the time of a planned stop. It leaves a third of a handover's limit for the kill, the hook and the release, because the
     * cluster cancels a handover that takes longer.
     */
    public Duration plannedWithin(Optional<Duration> handoverLimit) {
        return max(
                stop,
                handoverLimit
                        .map(limit -> min(planned, limit.multipliedBy(2).dividedBy(3)))
                        .orElse(planned));
    }

    /** Lets a program that has started with a provisional time run as far into its lease as the known settings allow.
     * The time of a planned stop needn't fit the lease, so it is always the latest. */
    public StopTimeBudget correctedBy(StopTimeBudget known) {
        return new StopTimeBudget(stop, min(beforeLeaseEnd, known.beforeLeaseEnd), known.planned, provisional);
    }

    /**
     * Whether the first lease of an epoch may reduce the time, so that the program starts without waiting for a renewal.
     *
     * <p>If the settings are known, a first lease that is too short is one whose response was late: the next renewal
     * leaves the full time. If they are unknown, the lease itself may be short. It must leave a useful time to stop,
     * because the program keeps that time.
     */
    public boolean mayBeCappedFor(Duration firstLease) {
        return provisional && cappedFor(firstLease).stop().compareTo(MIN_BEFORE_LEASE_END) >= 0;
    }

    /**
     * Returns the deadlines for a lease.
     *
     * @param now read before {@code remaining}, so that a pause between the two can't make the deadlines too late
     */
    public StopDeadlines deadlines(long now, Duration remaining) {
        long kill = Math.max(now, now + hundredths(remaining.minus(RESERVE)));
        return new StopDeadlines(Math.max(now, kill - hundredths(beforeLeaseEnd)), kill);
    }

    /** Whether the lease lasts twice as long as the program may need to stop, so that it is worth starting. */
    public boolean fitsInto(Duration remaining) {
        return remaining.compareTo(stop.plus(RESERVE).multipliedBy(2)) >= 0;
    }

    /** Rounded down. */
    public static long hundredths(Duration duration) {
        return Math.floorDiv(duration.toMillis(), HUNDREDTH_MILLIS);
    }

    private static String exact(Duration duration) {
        return DurationText.exact(duration.toMillis());
    }

    /**
     * Deadlines at which a program is asked to stop, and killed, unless its lease is renewed before.
     *
     * @param stopAt in hundredths of a second of {@link UptimeClock}
     * @param killAt in the same unit; not before {@code stopAt}
     * @param addressEnd when the kernel removes a floating address at the latest, if the guard has not done that
     */
    public record StopDeadlines(long stopAt, long killAt, long addressEnd) {

        public StopDeadlines(long stopAt, long killAt) {
            this(stopAt, killAt, killAt);
        }

        public StopDeadlines {
            if (killAt < stopAt) {
                throw new IllegalArgumentException("killed before it is asked to stop");
            }
        }

        public boolean isTimeToStop(long now) {
            return now >= stopAt;
        }
    }
}
