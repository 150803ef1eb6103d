package dev.coordinator.server.replication;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Version of the rules that the cluster uses, as far as this node knows. Safe for use by any thread.
 *
 * <p>A node of an older release stops at a log entry that it can't read, and rejects such a forwarded batch. So a command
 * or a field may be submitted only when the version that introduced it is active.
 */
public final class ActiveRules {

    private final StateReader state;

    /** Highest version that was read; 0: none. The version never falls, so it is read only until it is high enough. */
    private final AtomicInteger known = new AtomicInteger();

    public ActiveRules(StateReader state) {
        this.state = state;
    }

    /** Whether any read has succeeded. */
    public boolean isKnown() {
        return known.get() > 0;
    }

    public boolean isAtLeast(RulesVersion version) {
        return known.get() >= version.number();
    }

    /** Records that the cluster has committed this version. This node may have yet to apply it. */
    public void committed(RulesVersion version) {
        known.accumulateAndGet(version.number(), Math::max);
    }

    /**
     * Reads the version unless it is known to be at least {@code needed}, then runs {@code next}.
     *
     * @param isExact whether a node that lags must catch up first, so that it rejects nothing wrongly. An overloaded
     *     node trusts the version that it has applied, if any: reads are rejected long before the check-ins of primaries
     * @param onFailure called in place of {@code next} if an exact read fails
     */
    public void readVersion(RulesVersion needed, boolean isExact, Consumer<CommandFailure> onFailure, Runnable next) {
        if (isAtLeast(needed)) {
            next.run();
            return;
        }
        state.readStale(LeaseStateMachine::rules, storing(_ -> {
            if (isAtLeast(needed) || !isExact) {
                next.run();
                return;
            }
            state.readLinearizable(LeaseStateMachine::rules, storing(failure -> {
                if (failure.isEmpty() || (failure.get() == CommandFailure.OVERLOADED && isKnown())) {
                    next.run();
                } else {
                    onFailure.accept(failure.get());
                }
            }));
        }));
    }

    /** Stores the version that was read, and continues with the failure of the read, if any. */
    private ReadCallback<RulesVersion> storing(Consumer<Optional<CommandFailure>> next) {
        return ReadCallback.of(
                (_, active) -> {
                    committed(active);
                    next.accept(Optional.empty());
                },
                failure -> next.accept(Optional.of(failure)));
    }
}
