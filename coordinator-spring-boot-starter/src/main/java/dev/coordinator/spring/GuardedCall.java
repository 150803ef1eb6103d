package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Work of a primary on one thread: a {@link PrimaryOnly} method, or a start or stop in a term.
 *
 * @param method empty for a start or stop
 * @param wasInterrupted whether Coordinator has interrupted it
 */
record GuardedCall(
        ApplicationMembership pool, Epoch epoch, Optional<MethodSettings> method, BooleanSupplier wasInterrupted) {

    private static final ScopedValue<List<GuardedCall>> ON_THREAD = ScopedValue.newInstance();

    /** A transaction can outlast an interrupted call. */
    private static final ThreadLocal<Long> ENDED_INTERRUPTS = ThreadLocal.withInitial(() -> 0L);

    <T extends @Nullable Object, X extends Throwable> T call(ScopedValue.CallableOp<T, X> work) throws X {
        try {
            return ScopedValue.where(
                            ON_THREAD,
                            Stream.concat(Stream.of(this), onThread()).toList())
                    .call(work);
        } finally {
            if (wasInterrupted.getAsBoolean()) {
                ENDED_INTERRUPTS.set(ENDED_INTERRUPTS.get() + 1);
            }
        }
    }

    void run(Runnable work) {
        call(() -> {
            work.run();
            return true;
        });
    }

    /** Returns the calls in progress on this thread, the innermost first. */
    static Stream<GuardedCall> onThread() {
        return ON_THREAD.orElse(List.of()).stream();
    }

    static long interruptedOnThread() {
        return onThread().filter(call -> call.wasInterrupted.getAsBoolean()).count();
    }

    /** Returns a number that rises whenever Coordinator interrupts this thread. */
    static long interruptsOfThread() {
        return ENDED_INTERRUPTS.get() + interruptedOnThread();
    }

    static Epoch currentEpoch() {
        return onThread()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("there is no current epoch, because no @PrimaryOnly method"
                        + " runs in this thread. Read the epoch in that method, and pass it on to other threads"))
                .epoch();
    }
}
