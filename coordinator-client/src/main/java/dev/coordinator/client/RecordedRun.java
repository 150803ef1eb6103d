package dev.coordinator.client;

import dev.coordinator.client.internal.StateProof;
import dev.coordinator.client.internal.StateStore;
import dev.coordinator.client.internal.StateStore.LockedRuns;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Run of an instance with its record in the {@linkplain Member#stateDirectory(java.nio.file.Path) state directory}, if it
 * has one. Only {@link #begin} waits for the disk, so the event loop may call the other methods.
 */
final class RecordedRun {

    private final Incarnation incarnation;
    private final LockedRuns runs;
    private final Executor diskThread;

    private RecordedRun(Incarnation incarnation, LockedRuns runs, Executor diskThread) {
        this.incarnation = incarnation;
        this.runs = runs;
        this.diskThread = diskThread;
    }

    /** Returns a run that has no state directory. */
    static RecordedRun unrecorded(Incarnation incarnation) {
        return new RecordedRun(incarnation, LockedRuns.NONE, Runnable::run);
    }

    /** Locks the member's state directory and records the run, which then also supersedes the dead runs in that record. */
    static RecordedRun begin(Member member, Incarnation run, StateStore store, Executor diskThread) {
        if (member.stateDirectory().isEmpty()) {
            return unrecorded(run);
        }
        LockedRuns runs = store.lock(member.stateDirectory().get(), member.pool(), member.instanceId());
        try {
            List<Long> dead = StateProof.toSupersede(Stream.concat(runs.deadRuns().stream(), run.supersedes().stream())
                    .filter(number -> number != run.number())
                    .distinct()
                    .toList());
            runs.record(Stream.concat(dead.stream(), Stream.of(run.number())).toList());
            return new RecordedRun(run.superseding(dead), runs, diskThread);
        } catch (RuntimeException e) {
            runs.unlock();
            throw e;
        }
    }

    Incarnation incarnation() {
        return incarnation;
    }

    /** The cluster has registered this run, so the earlier ones need not be superseded again. */
    void registered() {
        if (incarnation.supersedes().isEmpty()) {
            return;
        }
        diskThread.execute(() -> runs.record(List.of(incarnation.number())));
    }

    /** Lets the next run supersede this one. Call it only when the application has stopped its work for good. */
    CompletableFuture<Void> end() {
        return CompletableFuture.runAsync(runs::unlock, diskThread);
    }
}
