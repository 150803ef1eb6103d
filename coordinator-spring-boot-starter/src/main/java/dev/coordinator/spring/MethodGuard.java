package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.internal.job.GuardedRun;
import dev.coordinator.spring.ApplicationStart.StartStep;
import dev.coordinator.spring.ApplicationTerm.Stage;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;

/** Guard of the {@link PrimaryOnly} methods: decides whether a call waits, runs, is skipped or throws. Thread-safe. */
final class MethodGuard {

    /** How long a call waits for the beans of a new primary. A bean may wait for the caller. */
    static final Duration BEANS_LIMIT = Duration.ofSeconds(20);

    /** The thread that creates the beans may wait for the caller. */
    private static final Duration START_LIMIT = Duration.ofMinutes(1);

    private static final Log LOG = LogFactory.getLog(MethodGuard.class);

    private final JobPools pools;
    private final ApplicationStart start;
    private final Waits waits;
    private final DatabaseFence fence;
    private final PrimaryOnlyPostProcessor wrappers;
    private final boolean hasOtherScheduling;
    private final Set<String> refused = ConcurrentHashMap.newKeySet();

    MethodGuard(
            JobPools pools,
            ApplicationStart start,
            Waits waits,
            DatabaseFence fence,
            PrimaryOnlyPostProcessor wrappers) {
        this.pools = pools;
        this.start = start;
        this.waits = waits;
        this.fence = fence;
        this.wrappers = wrappers;
        this.hasOtherScheduling = wrappers.hasOtherScheduling();
    }

    @Nullable
    Object invoke(MethodInvocation call) throws Throwable {
        MethodSettings method =
                wrappers.settingsOf(call.getMethod(), AopUtils.getTargetClass(Objects.requireNonNull(call.getThis())));
        ApplicationMembership pool = pools.get(method.pool());
        Optional<GuardedCall> enclosing = GuardedCall.onThread()
                .filter(outer -> outer.pool().equals(pool))
                .findFirst();
        if (enclosing.isPresent()) {
            return invokeWithin(enclosing.get(), call, method);
        }
        boolean precedesBeans = start.isCallerBefore(StartStep.REFRESHED);
        if (start.isCallerBefore(StartStep.JOINED) || !start.await(StartStep.JOINED, START_LIMIT)) {
            throw new NotPrimaryException(method.name() + " was not run, because the application joins its pool only"
                    + " at the end of its start. Call it from an @EventListener for LeaseGrantedEvent");
        }
        Stage needed = precedesBeans ? Stage.BEGUN : Stage.ADMITTED;
        waits.awaitWhile(BEANS_LIMIT, () -> pool.isBefore(needed));
        Optional<GuardedRun> run = pool.admit(method, needed);
        boolean isPoll = method.isScheduled() && hasOtherScheduling;
        if (run.isEmpty()) {
            return refuse(call, method, isPoll && !method.handlesRequests());
        }
        if (precedesBeans && pools.hasBeans()) {
            LOG.warn(method.name() + " runs before the PrimaryLifecycle beans have started, because a listener of"
                    + " ContextRefreshedEvent calls it. If it needs them, listen to LeaseGrantedEvent instead");
        }
        Epoch epoch = run.get().epoch();
        return this.<@Nullable Object, Throwable>perform(
                run.get(), pool, method, isPoll, () -> proceed(call, method, pool, epoch));
    }

    /** An inner call is part of the enclosing work, which a move lets finish. It needs a run only for its own time limit. */
    private @Nullable Object invokeWithin(GuardedCall outer, MethodInvocation call, MethodSettings method)
            throws Throwable {
        ApplicationMembership pool = outer.pool();
        if (!pool.holds(outer.epoch())) {
            return refuse(call, method, false);
        }
        ScopedValue.CallableOp<@Nullable Object, Throwable> work = () -> proceed(call, method, pool, outer.epoch());
        Optional<GuardedRun> run =
                method.maxDuration().isEmpty() || outer.method().equals(Optional.of(method))
                        ? Optional.empty()
                        : pool.admit(method, Stage.BEGUN);
        if (run.isPresent()) {
            return perform(run.get(), pool, method, false, work);
        }
        try {
            return new GuardedCall(pool, outer.epoch(), outer.method(), () -> false).call(work);
        } catch (Throwable e) {
            if (outer.method().isEmpty() && outer.wasInterrupted().getAsBoolean()) {
                pool.letLeaseExpire(method.name(), e); // The client does that for a run, but a start is none.
            }
            throw e;
        }
    }

    /**
     * Runs a scheduled method that has no record, or skips it on a standby.
     *
     * @param awaitsStart whether the run waits while a new primary starts
     */
    void poll(MethodSettings method, boolean awaitsStart, Runnable work) {
        ApplicationMembership pool = pools.get(method.pool());
        if (awaitsStart) {
            waits.awaitWhile(START_LIMIT, () -> pool.isBefore(Stage.PREPARED));
        }
        pool.admit(method, Stage.PREPARED)
                .ifPresent(run -> perform(run, pool, method, true, () -> {
                    work.run();
                    return true;
                }));
    }

    /** @param isPoll whether the result shows if the method keeps failing */
    private <T extends @Nullable Object, X extends Throwable> T perform(
            GuardedRun run,
            ApplicationMembership pool,
            MethodSettings method,
            boolean isPoll,
            ScopedValue.CallableOp<T, X> work)
            throws X {
        Optional<Throwable> failure = Optional.empty();
        try {
            T result = new GuardedCall(pool, run.epoch(), Optional.of(method), run::wasInterrupted).call(work);
            if (result instanceof Future<?> future && future.state() == Future.State.FAILED) {
                failure = Optional.of(future.exceptionNow());
            }
            return result;
        } catch (Throwable e) {
            failure = Optional.of(e);
            throw e;
        } finally {
            if (isPoll && pool.holds(run.epoch())) {
                failure.ifPresentOrElse(
                        error -> pool.failingParts().failed(method.jobName(), error),
                        () -> pool.failingParts().succeeded(method.jobName()));
            }
            run.end(failure);
            if (run.wasInterrupted() && GuardedCall.interruptedOnThread() > 0) {
                Thread.currentThread().interrupt(); // The end has cleared it, but the enclosing work must stop too.
            }
        }
    }

    private @Nullable Object proceed(
            MethodInvocation call, MethodSettings method, ApplicationMembership pool, Epoch epoch) throws Throwable {
        Class<?>[] types = call.getMethod().getParameterTypes();
        for (int i = 0; i < types.length; i++) {
            if (types[i] == Epoch.class && call.getArguments()[i] == null) {
                call.getArguments()[i] = epoch;
            }
        }
        // Without a cluster, the epoch is taken from the clock. Its claim would lock a real primary out.
        Object result = method.isFenced() && !pools.isLocal() ? fence.call(pool.name(), epoch, call) : call.proceed();
        if (result instanceof Future<?> future) {
            waits.await(future, () -> true); // The method is @Async. Spring waits too, but only after the run.
        }
        return result;
    }

    /** Skips a {@code void} call that each instance makes. Any other caller receives an exception. */
    private @Nullable Object refuse(MethodInvocation call, MethodSettings method, boolean isPoll) {
        String text = method.name() + " was not run: this instance doesn't work as the primary of "
                + pools.get(method.pool()).name();
        boolean isVoid = call.getMethod().getReturnType() == void.class;
        if (isVoid && isPoll) {
            return null;
        }
        if (isVoid && start.isCaller() && GuardedCall.onThread().findAny().isEmpty()) {
            LOG.info(text);
            return null;
        }
        if (refused.add(method.name())) {
            LOG.warn(text + ". Its caller receives a NotPrimaryException. Send requests to the primary, and add"
                    + " @PrimaryOnly to a @Scheduled caller. A timer of your own must catch the exception, or it ends."
                    + " This is logged once");
        }
        NotPrimaryException refusal = new NotPrimaryException(text);
        throw method.handlesRequests() ? WebRequests.unavailable(refusal, call.getMethod()) : refusal;
    }
}
