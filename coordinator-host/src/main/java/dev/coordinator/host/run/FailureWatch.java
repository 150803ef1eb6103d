package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.host.guard.SupervisedWork;
import dev.coordinator.host.liveness.ProgramFailure;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Watch over one start of the work, which keeps its first failure. Safe for use by any thread. */
final class FailureWatch implements AutoCloseable {

    private final AtomicReference<@Nullable ProgramFailure> failure = new AtomicReference<>();
    private final Registration registration;

    FailureWatch(SupervisedWork work, Epoch epoch, Runnable onFailure) {
        registration = work.run(epoch, reason -> {
            failure.compareAndSet(null, new ProgramFailure(reason));
            onFailure.run();
        });
    }

    Optional<ProgramFailure> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Safe to repeat. */
    @Override
    public void close() {
        registration.close();
    }
}
