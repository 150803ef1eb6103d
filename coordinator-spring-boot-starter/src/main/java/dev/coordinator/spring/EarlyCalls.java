package dev.coordinator.spring;

import dev.coordinator.client.internal.LateCalls;
import dev.coordinator.client.internal.LateCalls.LateCall;
import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Calls of {@link PrimaryOnly} methods that come during a {@link StartWait}. They wait for its end, and keep their distance
 * after it. Thread-safe.
 */
final class EarlyCalls {

    private final Time time;
    private final Map<Method, LateCalls> queues = new ConcurrentHashMap<>();

    EarlyCalls(Time time) {
        this.time = time;
    }

    /**
     * Returns when it is the turn of this call, or when it would be skipped anyway. A web request keeps no distance:
     * requests overlap all the time, so each would pass the delay on to the next ones.
     *
     * @param waits those that delay the caller
     * @return the place of a call that has waited; pass it to {@link #leave} after the call
     */
    Optional<LateCall> enter(Method method, boolean isRequest, List<StartWait> waits, PrimaryRuns runs) {
        Optional<LateCalls> queue = waits.isEmpty()
                ? Optional.ofNullable(queues.get(method)).filter(calls -> calls.delays(time.nanoTime()))
                : Optional.of(queues.computeIfAbsent(method, key -> new LateCalls()));
        if (queue.isEmpty()) {
            return Optional.empty();
        }
        if (isRequest || WebRequests.isCalledInRequest()) {
            waits.forEach(StartWait::awaitHeldBeans);
            return Optional.empty();
        }
        LateCall place = queue.get().add(time.nanoTime());
        waits.forEach(StartWait::awaitEnd);
        awaitTurn(place, runs);
        return Optional.of(place);
    }

    private synchronized void awaitTurn(LateCall call, PrimaryRuns runs) {
        try {
            for (Duration wait = call.remainingWait(time.nanoTime());
                    !wait.isZero() && runs.isAdmitted();
                    wait = call.remainingWait(time.nanoTime())) {
                time.waitOn(this, Collections.min(List.of(wait, PrimaryRuns.LEASE_CHECK_INTERVAL)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        notifyAll(); // The next calls may be due with this one.
    }

    synchronized void leave(LateCall call) {
        call.close();
        notifyAll();
    }

    /** A context that restarts has new waits. */
    void clear() {
        queues.clear();
    }
}
