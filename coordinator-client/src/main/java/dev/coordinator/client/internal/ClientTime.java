package dev.coordinator.client.internal;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.time.Time;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Replacement of a client's time, which the public classes don't offer to applications. */
public final class ClientTime {

    private static volatile @Nullable BuilderMethods methods;

    private ClientTime() {}

    /** Lets the clients of this builder use this time for their leases, timers and waits. Returns the builder. */
    public static CoordinatorBuilder set(CoordinatorBuilder builder, Time time) {
        return methods().time().apply(builder, time);
    }

    /** Like {@link Coordinator#standalone}, with this time. */
    public static Coordinator standalone(Time time) {
        return standaloneBuilder(time).connect();
    }

    /** Returns the builder of such a client, for other timeouts. */
    public static CoordinatorBuilder standaloneBuilder(Time time) {
        return set(methods().standalone().get(), time);
    }

    /** Called by the builder when its class is loaded. */
    public static void register(BuilderMethods builderMethods) {
        methods = builderMethods;
    }

    private static BuilderMethods methods() {
        try {
            MethodHandles.lookup().ensureInitialized(CoordinatorBuilder.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return Objects.requireNonNull(methods, "set by the builder");
    }

    /** Methods of the builder that aren't public. */
    public record BuilderMethods(
            BiFunction<CoordinatorBuilder, Time, CoordinatorBuilder> time, Supplier<CoordinatorBuilder> standalone) {}
}
