package dev.coordinator.cli.pool;

import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The check-in interval for a TTL that is too short for the pool's present one. It is the interval that
 * {@code run --lease-ttl} would give, unless an operator has chosen one.
 */
public final class FittingInterval {

    private static final int INTERVALS_PER_TTL = 4;
    private static final int MIN_INTERVALS_PER_TTL = 3;
    private static final long MIN_INTERVAL_MILLIS = 100;

    private FittingInterval() {}

    /**
     * Returns the rejected settings with that interval. Empty if the rejection has another reason.
     *
     * @param pool reads the pool; empty for a new one
     * @param defaults reads the settings of a new pool
     */
    public static Optional<PoolSettings> addTo(
            PoolSettings settings,
            StatusRuntimeException rejection,
            Supplier<Optional<Pool>> pool,
            Supplier<PoolSettings> defaults) {
        long interval = settings.getLeaseTtlMs() / INTERVALS_PER_TTL;
        if (rejection.getStatus().getCode() != Status.Code.INVALID_ARGUMENT
                || settings.hasCheckInIntervalMs()
                || interval < MIN_INTERVAL_MILLIS) {
            return Optional.empty();
        }
        try {
            Optional<Pool> before = pool.get();
            if (before.isPresent() && before.get().getOwnSettings().hasCheckInIntervalMs()) {
                return Optional.empty();
            }
            long present = before.map(Pool::getSettings).orElseGet(defaults).getCheckInIntervalMs();
            return settings.getLeaseTtlMs() < MIN_INTERVALS_PER_TTL * present
                    ? Optional.of(
                            settings.toBuilder().setCheckInIntervalMs(interval).build())
                    : Optional.empty();
        } catch (StatusRuntimeException unreadable) {
            return Optional.empty(); // The first rejection tells the caller more.
        }
    }
}
