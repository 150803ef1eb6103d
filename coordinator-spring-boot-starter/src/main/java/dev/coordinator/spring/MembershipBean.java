package dev.coordinator.spring;

import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryTask;
import dev.coordinator.job.internal.JobNames;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The bean {@link Membership}. The application joins only after it has started, so each call is passed on to the membership
 * that exists then: that of the pool with the epoch of the call, or else that of the application's own pool.
 */
record MembershipBean(JobPools pools) implements MethodInterceptor {

    static final String NAME = "coordinatorMembership";

    static Membership of(JobPools pools) {
        return ProxyFactory.getProxy(Membership.class, new MembershipBean(pools));
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        if (ReflectionUtils.isObjectMethod(call.getMethod())) {
            return AopUtils.invokeJoinpointUsingReflection(this, call.getMethod(), call.getArguments());
        }
        @Nullable Object first = call.getArguments().length > 0 ? call.getArguments()[0] : null;
        ApplicationMembership pool = first instanceof Epoch epoch ? poolOf(epoch) : pools.get(Optional.empty());
        String method = call.getMethod().getName();
        Membership joined = pool.joined()
                .orElseThrow(() -> new IllegalStateException("the application joins its pool when it has started;"
                        + " use the membership after that, such as in an ApplicationRunner"));
        // Without a cluster, no other instance could take over.
        if (pools.isLocal() && (method.startsWith("release") || method.endsWith("electable"))) {
            return null;
        }
        if (pools.isLocal() && method.equals("whilePrimaryThenHandOver")) {
            return joined.whilePrimary((PrimaryTask) Objects.requireNonNull(first));
        }
        if (method.endsWith("electable")) {
            pools.declareUnelectable(
                    method.equals("electable") ? Optional.empty() : Optional.of(Objects.toString(first, "")));
            return null;
        }
        Object result = AopUtils.invokeJoinpointUsingReflection(joined, call.getMethod(), call.getArguments());
        if (method.startsWith("writeCheckpoints")) {
            pool.applicationWroteCheckpoints();
        }
        return result instanceof Checkpoints checkpoints ? withoutRecords(checkpoints, pool) : result;
    }

    /** Hides the records that the application has not asked for, because it may take each checkpoint for its own. */
    private static Checkpoints withoutRecords(Checkpoints checkpoints, ApplicationMembership pool) {
        Map<String, String> values = new HashMap<>(checkpoints.values());
        values.remove(JobNames.SHARED_TIMES);
        values.keySet().removeIf(name -> name.startsWith(JobNames.RECORD) && MethodSettings.isDefaultJobName(name));
        return new Checkpoints(values, pool.wasRestored() || checkpoints.mayBeOld());
    }

    /** Without a cluster, each pool begins with the same epoch, so the pool of the running method comes first. */
    private ApplicationMembership poolOf(Epoch epoch) {
        return Stream.of(
                        GuardedCall.onThread().map(GuardedCall::pool),
                        Stream.of(pools.application()),
                        pools.all().stream())
                .flatMap(candidates -> candidates)
                .filter(pool -> pool.hasEpoch(epoch))
                .findFirst()
                .orElseGet(() -> pools.get(Optional.empty()));
    }
}
