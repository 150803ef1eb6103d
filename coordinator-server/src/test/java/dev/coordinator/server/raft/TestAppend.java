package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;

import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One append and its outcome. */
final class TestAppend implements Proposal {

    private final CompletableFuture<String> end = new CompletableFuture<>();

    void applied() {
        settle("applied");
    }

    @Override
    public void failed(AppendFailure failure) {
        settle(failure.name());
    }

    private void settle(String how) {
        if (!end.complete(how)) {
            throw new IllegalStateException("settled twice: " + end.join() + ", " + how);
        }
    }

    String outcome() {
        return end.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }
}
