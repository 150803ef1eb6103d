package dev.coordinator.client.internal;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.time.Time;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Replacement of a client's time, which the public classes don't offer to applications. */
public final class ClientTime {

    private ClientTime() {}

    /**
     * Lets the clients of this builder use this time for their leases, timers and waits. They get no shutdown hook, because
     * the caller also decides when they end. Returns the builder.
     */
    public static CoordinatorBuilder set(CoordinatorBuilder builder, Time time) {
        return BuilderMethods.get().time().apply(builder, time).closeAtExit(false);
    }

    /**
     * Returns the builder of a {@link Coordinator#standalone} client with this time. Its epochs begin at the wall clock in
     * microseconds, so that the fence of an earlier process accepts them.
     */
    public static CoordinatorBuilder standaloneBuilder(Time time) {
        long micros = Instant.EPOCH.until(time.instant(), ChronoUnit.MICROS);
        return set(BuilderMethods.get().standalone().apply(Math.max(1, micros)), time);
    }
}
