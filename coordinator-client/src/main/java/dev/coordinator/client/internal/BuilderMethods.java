package dev.coordinator.client.internal;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.internal.SimulatedClient.SimulationContext;
import dev.coordinator.time.Time;
import dev.coordinator.v1.WorkReport;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Methods of the client and its builder that aren't public, for {@link ClientTime}, {@link SimulatedClient} and {@link WorkReporter}. */
public record BuilderMethods(
        BiFunction<CoordinatorBuilder, Time, CoordinatorBuilder> time,
        LongFunction<CoordinatorBuilder> standalone,
        Function<SimulationContext, Coordinator> simulated,
        Join join) {

    /** Joins with a report that is part of the first check-in. */
    @FunctionalInterface
    public interface Join {
        Membership apply(
                Coordinator client, Member member, Incarnation incarnation, PrimaryListener listener, WorkReport work);
    }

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
