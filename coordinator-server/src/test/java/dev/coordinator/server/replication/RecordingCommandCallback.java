package dev.coordinator.server.replication;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.ArrayList;
import java.util.List;

/** Callback that keeps every call, so that a second one is detected. */
final class RecordingCommandCallback implements CommandCallback {

    final List<Object> calls = new ArrayList<>();
    long logIndex;

    @Override
    public synchronized void completed(long logIndex, CommandResult commandResult) {
        this.logIndex = logIndex;
        calls.add(commandResult);
    }

    @Override
    public synchronized void failed(CommandFailure commandFailure) {
        calls.add(commandFailure);
    }
}
