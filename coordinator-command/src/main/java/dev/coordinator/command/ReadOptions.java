package dev.coordinator.command;

import dev.coordinator.v1.Consistency;
import picocli.CommandLine.Option;

/** Options of commands that read state. */
public final class ReadOptions {

    @Option(
            names = "--stale",
            description = "Read the state of the responding node without asking a quorum: works without a leader, may "
                    + "be outdated.")
    private boolean stale;

    public Consistency consistency() {
        return stale ? Consistency.CONSISTENCY_STALE : Consistency.CONSISTENCY_LINEARIZABLE;
    }
}
