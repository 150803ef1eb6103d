package dev.coordinator.client;

import dev.coordinator.client.internal.StateProof;
import dev.coordinator.client.internal.StateStore;
import dev.coordinator.client.internal.StateStore.LockedIncarnations;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Incarnation of an instance with its record in the {@linkplain Member#stateDirectory(java.nio.file.Path) state
 * directory}, if it has one. Only {@link #begin} waits for the disk, so the event loop may call the other methods.
 */
record RecordedIncarnation(Incarnation incarnation, LockedIncarnations locked, Executor diskThread) {

    /** Returns an incarnation that has no state directory. */
    static RecordedIncarnation unrecorded(Incarnation incarnation) {
        return new RecordedIncarnation(incarnation, LockedIncarnations.NONE, Runnable::run);
    }

    /**
     * Locks the member's state directory and records the incarnation, which then also supersedes the dead incarnations
     * in that record.
     */
    static RecordedIncarnation begin(Member member, Incarnation fresh, StateStore store, Executor diskThread) {
        if (member.stateDirectory().isEmpty()) {
            return unrecorded(fresh);
        }
        LockedIncarnations locked = store.lock(member.stateDirectory().get(), member.pool(), member.instanceId());
        try {
            List<Long> dead = StateProof.toSupersede(
                    Stream.concat(locked.deadIncarnations().stream(), fresh.supersedes().stream())
                            .filter(number -> number != fresh.number())
                            .distinct()
                            .toList());
            locked.record(
                    Stream.concat(dead.stream(), Stream.of(fresh.number())).toList());
            return new RecordedIncarnation(fresh.superseding(dead), locked, diskThread);
        } catch (RuntimeException e) {
            locked.unlock();
            throw e;
        }
    }

    /** The cluster has registered this incarnation, so the earlier ones need not be superseded again. */
    void registered() {
        if (incarnation.supersedes().isEmpty()) {
            return;
        }
        diskThread.execute(() -> locked.record(List.of(incarnation.number())));
    }

    /**
     * Lets the next incarnation supersede this one. Call it only when the application has stopped its work for good.
     */
    CompletableFuture<Void> end() {
        return CompletableFuture.runAsync(locked::unlock, diskThread);
    }
}
