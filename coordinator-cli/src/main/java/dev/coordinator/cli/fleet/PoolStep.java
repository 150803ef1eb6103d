package dev.coordinator.cli.fleet;

import com.google.protobuf.Struct;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.v1.Instance;
import java.util.List;

/**
 * What a command does, or did, in one pool.
 *
 * @param from the old primary; empty if the primary stays
 * @param to the new primary; empty if the primary stays
 * @param host the host of the new primary; may be empty
 * @param instances those that are cordoned, or uncordoned
 * @param note why the pool is left, or what else the operator should know; may be empty
 */
record PoolStep(
        String pool, StepResult result, String from, String to, String host, List<String> instances, String note) {

    /** State of a step. The names are part of the JSON output. */
    enum StepResult {
        PLANNED,
        DONE,
        /** Nothing to do, but there is a note. */
        UNCHANGED,
        /** The pool needs a change that isn't possible. */
        LEFT
    }

    static PoolStep of(String pool, StepResult result, String note) {
        return new PoolStep(pool, result, "", "", "", List.of(), note);
    }

    PoolStep with(StepResult newResult, String newNote) {
        return new PoolStep(pool, newResult, from, to, host, instances, newNote);
    }

    PoolStep withMove(String oldPrimary, Instance newPrimary, String label) {
        String newHost = PoolMembers.host(newPrimary, label);
        return new PoolStep(pool, result, oldPrimary, newPrimary.getInstanceId(), newHost, instances, note);
    }

    PoolStep withInstances(List<String> ids) {
        return new PoolStep(pool, result, from, to, host, ids, note);
    }

    Struct json() {
        return new JsonObjectBuilder()
                .with("pool", pool)
                .with("result", result.name())
                .with("from", from)
                .with("to", to)
                .withTexts("instances", instances)
                .with("note", note)
                .build();
    }
}
