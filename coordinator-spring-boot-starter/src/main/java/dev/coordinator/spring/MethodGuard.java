package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.client.internal.StartQueue;
import dev.coordinator.client.internal.job.SkippedRuns;
import dev.coordinator.spring.ApplicationTerm.Stage;
import dev.coordinator.spring.MethodCaller.EnclosingRun;
import dev.coordinator.spring.MethodCaller.OtherCaller;
import dev.coordinator.spring.MethodCaller.PublishedEvent;
import dev.coordinator.spring.MethodCaller.SchedulerTick;
import dev.coordinator.spring.MethodCaller.StartupStep;
import dev.coordinator.time.Time;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodClassKey;
import org.springframework.core.env.Environment;

/** Guard of the {@link PrimaryOnly} methods: decides whether a call waits, runs, is skipped or throws. Thread-safe. */
final class MethodGuard {

    private static final Log LOG = LogFactory.getLog(MethodGuard.class);

    private final JobPools pools;
    private final CallOrigins origins;
    private final DatabaseFence fence;
    private final Environment environment;
    private final Time time;
    private final Map<MethodClassKey, MethodSettings> settings = new ConcurrentHashMap<>();

    /** Not static, because another application context in this process has pools of its own. */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable ApplicationMembership> innermost = new ThreadLocal<>();

    MethodGuard(JobPools pools, CallOrigins origins, DatabaseFence fence, Environment environment, Time time) {
        this.pools = pools;
        this.origins = origins;
        this.fence = fence;
        this.environment = environment;
        this.time = time;
    }

    /** Returns the epoch of the innermost method that runs in this thread. */
    Epoch currentEpoch() {
        return currentPool().runs().get();
    }

    /** Returns the pool of the innermost method that runs in this thread, or else that of the application. */
    ApplicationMembership currentPool() {
        return Objects.requireNonNullElse(innermost.get(), pools.application());
    }

    @Nullable
    Object invoke(MethodInvocation call) throws Throwable {
        MethodSettings method = settingsOf(call);
        ApplicationMembership pool = pools.get(method.pool());
        boolean isTick = origins.isTick(method);
        MethodCaller caller = callerOf(method, isTick);
        // Only the scheduler's own runs show whether a job keeps failing.
        boolean isJob =
                method.isScheduled() && (method.isAsync() ? pool.failingJobs().takeTick(method.jobName()) : isTick);
        Optional<StartQueue.Place> place = Optional.empty();
        try {
            place = awaitTurn(caller, call, method, pool);
            boolean isPartOfRun = pool.runs().currentEpoch().isPresent();
            Optional<JobCall> run =
                    pool.runs().begin(method.name(), pools.latestStart().isCallerBeforeBeans());
            if (run.isEmpty()) {
                skipOrThrow(caller, call, method, pool);
                return null;
            }
            if (caller instanceof StartupStep step && step.precedesBeans() && pools.hasBeans()) {
                LOG.warn(method.name() + " runs before the PrimaryLifecycle beans have started, because a listener of"
                        + " ContextRefreshedEvent calls it. If it needs them, listen to LeaseGrantedEvent instead");
            }
            return run(call, method, pool, run.get(), isPartOfRun, isJob);
        } catch (NotPrimaryException e) {
            throw forCaller(e, call, method.handlesRequests() && !isTick);
        } finally {
            place.ifPresent(StartQueue.Place::close);
        }
    }

    private MethodCaller callerOf(MethodSettings method, boolean isTick) {
        if (!JobCalls.ofThisThread().isEmpty()) {
            return new EnclosingRun();
        }
        if (isTick) {
            return new SchedulerTick();
        }
        boolean precedesBeans = pools.latestStart().isCallerBeforeBeans();
        if (precedesBeans || origins.isStart()) {
            return new StartupStep(precedesBeans);
        }
        return origins.isEvent(method) ? new PublishedEvent() : new OtherCaller();
    }

    /** Delays the call while the primary starts what it may need. Returns its place, if it had to queue. */
    private Optional<StartQueue.Place> awaitTurn(
            MethodCaller caller, MethodInvocation call, MethodSettings method, ApplicationMembership pool) {
        ApplicationStart start = pools.latestStart();
        return switch (caller) {
            case EnclosingRun _ -> Optional.empty();
            // A listener of the grant may wait for the call of another thread, so only ticks wait for it.
            case SchedulerTick _ -> start.awaitTurn(call.getMethod(), true, () -> pools.isBefore(Stage.PREPARED, pool));
            case StartupStep _, PublishedEvent _, OtherCaller _ -> {
                Optional<StartQueue.Place> place = start.awaitTurn(
                        call.getMethod(), !method.handlesRequests(), () -> pools.isBefore(Stage.ADMITTED, pool));
                if (method.isAsync() && isVoid(call)) {
                    start.awaitBeansOf(pool); // Its caller has returned, and can't learn of a refusal.
                }
                yield place;
            }
        };
    }

    /** Runs on the caller's thread, because a {@code void} method can't throw to its caller from that of an executor. */
    @Nullable
    Object invokeAsync(MethodInvocation call) throws Throwable {
        MethodSettings method = settingsOf(call);
        ApplicationMembership pool = pools.get(method.pool());
        ApplicationStart start = pools.latestStart();
        boolean isOwnTick = method.isScheduled() && CallOrigins.isTick();
        // Each instance gets such a call, so its caller needn't learn the role.
        boolean isEverywhere = CallOrigins.isTick() || origins.isEvent(method) || start.isCallerBeforeBeans();
        if (isOwnTick || (isEverywhere && start.delays(() -> false))) {
            return call.proceed();
        }
        try {
            start.awaitTurn(call.getMethod(), false, () -> false).ifPresent(StartQueue.Place::close);
            // A call that waits takes a thread, which a bean may need. So in a later term, only the beans' own calls
            // wait.
            boolean mayWait = pool.runs().currentEpoch().isPresent() || start.delays(() -> true);
            if (!(mayWait && pool.isStartingBeans()) && !pool.runs().admits()) {
                skipOrThrow(callerOf(method, CallOrigins.isTick()), call, method, pool);
                return null;
            }
        } catch (NotPrimaryException e) {
            throw forCaller(e, call, method.handlesRequests());
        }
        return call.proceed();
    }

    private static RuntimeException forCaller(NotPrimaryException refusal, MethodInvocation call, boolean isRequest) {
        return isRequest ? WebRequests.unavailable(refusal, call.getMethod()) : refusal;
    }

    private MethodSettings settingsOf(MethodInvocation call) {
        Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(call.getThis()));
        return settings.computeIfAbsent(
                new MethodClassKey(call.getMethod(), type),
                key -> MethodSettings.of(AopUtils.getMostSpecificMethod(call.getMethod(), type), type, environment));
    }

    /** Handles a call that can't run. A method that has to return a value is never skipped. */
    private void skipOrThrow(
            MethodCaller caller, MethodInvocation call, MethodSettings method, ApplicationMembership pool) {
        String text = method.name() + " was not run: "
                + pool.runs()
                        .currentEpoch()
                        .map(epoch -> pool.runs().holds(epoch)
                                ? "the primary of epoch " + epoch + " is stopping, and begins no @Async call"
                                : "the lease of epoch " + epoch + " has ended")
                        .orElse("this instance doesn't work as the primary of " + pool.name());
        // Such a call may come from a schedule that the starter doesn't know, whose run no instance makes in a
        // failover.
        if ((caller instanceof SchedulerTick || caller instanceof OtherCaller)
                && !method.isScheduled()
                && !method.isListener()
                && !method.handlesRequests()) {
            pool.joined().ifPresent(membership -> SkippedRuns.report(membership, method.name()));
        }
        if (!isVoid(call)) {
            throw new NotPrimaryException(text);
        }
        switch (caller) {
            case EnclosingRun _, OtherCaller _ -> throw new NotPrimaryException(text);
            case StartupStep _ -> LOG.info(text);
            case SchedulerTick _, PublishedEvent _ -> LOG.debug(text);
        }
    }

    private static boolean isVoid(MethodInvocation call) {
        return call.getMethod().getReturnType() == void.class;
    }

    private @Nullable Object run(
            MethodInvocation call,
            MethodSettings method,
            ApplicationMembership pool,
            JobCall run,
            boolean isPartOfRun,
            boolean isJob)
            throws Throwable {
        ApplicationMembership outer = innermost.get();
        Optional<DurationLimit> limit = Optional.empty();
        try {
            innermost.set(pool);
            limit = method.maxDuration().map(duration -> DurationLimit.start(method.name(), duration, pool, time));
            passEpoch(run.epoch(), call);
            Object result = method.isFenced() ? fence.call(pool.name(), run.epoch(), call) : call.proceed();
            if (!isPartOfRun && result instanceof Future<?> future) {
                awaitAsync(future);
            }
            if (isJob) {
                pool.failingJobs().succeeded(method.jobName());
            }
            return result;
        } catch (Throwable e) {
            if (isJob && pool.runs().holds(run.epoch())) {
                pool.failingJobs().failed(method.jobName(), run.epoch(), e);
            }
            throw e;
        } finally {
            innermost.set(outer);
            boolean isExceeded = limit.isPresent() && limit.get().end();
            pool.runs().end(run);
            if (isExceeded && !JobCalls.ofThisThread().isEmpty()) {
                Thread.currentThread().interrupt(); // The enclosing run must end too.
            }
        }
    }

    /** Replaces null, which Spring's scheduler and other callers pass for the epoch. */
    private static void passEpoch(Epoch epoch, MethodInvocation call) {
        Class<?>[] types = call.getMethod().getParameterTypes();
        for (int i = 0; i < types.length; i++) {
            if (types[i] == Epoch.class && call.getArguments()[i] == null) {
                call.getArguments()[i] = epoch;
            }
        }
    }

    /**
     * Only {@code @Async} methods return futures. Spring waits for them too, but only after the run. Isn't interruptible,
     * because the lease is released at the end of the run.
     */
    private static void awaitAsync(Future<?> future) {
        boolean interrupted = false;
        while (!future.isDone()) {
            try {
                future.get();
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException | CancellationException e) {
                LOG.debug("the caller receives this exception", e);
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
