package dev.coordinator.spring;

import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryTask;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.StartQueue;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;

/**
 * The bean {@link Membership}. The application joins only after it has started, so each call is passed on to the membership
 * that exists then: that of the pool with the epoch of the call, or else that of the application's own pool.
 */
record MembershipBean(JobPools pools, MethodGuard guard) implements MethodInterceptor {

    static Membership of(JobPools pools, MethodGuard guard) {
        return ProxyFactory.getProxy(Membership.class, new MembershipBean(pools, guard));
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        @Nullable Object first = call.getArguments().length > 0 ? call.getArguments()[0] : null;
        ApplicationMembership pool = first instanceof Epoch epoch ? poolOf(epoch) : pools.application();
        String method = call.getMethod().getName();
        if (method.endsWith("IfPrimary") && JobCalls.ofThisThread().isEmpty()) {
            // The client queues such calls itself.
            pools.latestStart()
                    .awaitTurn(call.getMethod(), true, () -> pool.isBefore(ApplicationTerm.Stage.ADMITTED))
                    .ifPresent(StartQueue.Place::close);
        }
        Membership joined = pool.joined()
                .orElseThrow(() -> new IllegalStateException("the application joins its pool when it has started;"
                        + " use the membership after that, such as in an ApplicationRunner"));
        // Without a cluster, no other instance could take over.
        if (pool.isLocal() && method.startsWith("release")) {
            return null;
        }
        if (pool.isLocal() && method.equals("whilePrimaryThenHandOver")) {
            return joined.whilePrimary((PrimaryTask) Objects.requireNonNull(first));
        }
        if (method.equals("unelectable") || method.equals("electable")) {
            pools.declareUnelectable(
                    method.equals("electable") ? Optional.empty() : Optional.of(Objects.toString(first, "")));
            return null;
        }
        Object result = AopUtils.invokeJoinpointUsingReflection(joined, call.getMethod(), call.getArguments());
        if (method.startsWith("writeCheckpoints")) {
            pool.jobs().applicationWrote();
        } else if (result instanceof Checkpoints checkpoints) {
            return pool.jobs().asSeenByApplication(checkpoints);
        } else if (method.equals("stopReason") && pool.runs().isClosed()) {
            // The client learns of a shutdown only after the runs.
            return Optional.empty().equals(result) ? Optional.of(StandbyReason.CLOSED) : result;
        }
        return result;
    }

    /** Without a cluster, each pool begins with the same epoch, so the pool of the running method comes first. */
    private ApplicationMembership poolOf(Epoch epoch) {
        return Stream.concat(Stream.of(guard.currentPool()), pools.all().stream())
                .filter(pool -> pool.hasEpoch(epoch))
                .findFirst()
                .orElse(pools.application());
    }
}
