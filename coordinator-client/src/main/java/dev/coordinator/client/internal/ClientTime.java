package dev.coordinator.client.internal;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.time.Time;

/** Replacement of a client's time, which the public classes don't offer to applications. */
public final class ClientTime {

    private ClientTime() {}

    /** Lets the clients of this builder use this time for their leases, timers and waits. Returns the builder. */
    public static CoordinatorBuilder set(CoordinatorBuilder builder, Time time) {
        return BuilderMethods.get().time().apply(builder, time);
    }

    /** Returns the builder of a {@link Coordinator#standalone} client with this time. */
    public static CoordinatorBuilder standaloneBuilder(Time time) {
        return set(BuilderMethods.get().standalone().get(), time);
    }
}
