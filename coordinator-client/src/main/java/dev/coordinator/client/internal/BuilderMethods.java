package dev.coordinator.client.internal;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.client.internal.SimulatedClient.SimulationContext;
import dev.coordinator.time.Time;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Methods of the {@link CoordinatorBuilder} that aren't public, for {@link ClientTime} and {@link SimulatedClient}. */
public record BuilderMethods(
        BiFunction<CoordinatorBuilder, Time, CoordinatorBuilder> time,
        LongFunction<CoordinatorBuilder> standalone,
        Function<SimulationContext, Coordinator> simulated) {

    private static volatile @Nullable BuilderMethods registered;

    /** Called by the builder when its class is loaded. */
    public static void register(BuilderMethods methods) {
        registered = methods;
    }

    static BuilderMethods get() {
        try {
            MethodHandles.lookup().ensureInitialized(CoordinatorBuilder.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return Objects.requireNonNull(registered, "set by the builder");
    }
}
