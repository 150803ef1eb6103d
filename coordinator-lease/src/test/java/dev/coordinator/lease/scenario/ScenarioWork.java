package dev.coordinator.lease.scenario;

import dev.coordinator.lease.WorkFacts;
import dev.coordinator.lease.WorkFacts.BrokenPart;
import dev.coordinator.lease.WorkFacts.TermFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Parser of the clauses that begin with "work". */
final class ScenarioWork {

    private ScenarioWork() {}

    static WorkFacts changed(WorkFacts work, TokenReader clause) {
        if (clause.accept("started", "in")) {
            return new WorkFacts(OptionalLong.of(clause.number("an epoch")), work.failure(), work.failingParts());
        }
        if (clause.accept("failed")) {
            return new WorkFacts(work.startedEpoch(), Optional.of(failure(clause)), work.failingParts());
        }
        if (clause.accept("without")) {
            List<BrokenPart> parts = new ArrayList<>(work.failingParts());
            parts.add(new BrokenPart(clause.accept("job"), clause.take("a name"), ""));
            return new WorkFacts(work.startedEpoch(), work.failure(), parts);
        }
        if (clause.accept("waits", "for")) {
            return new WorkFacts(
                    work.startedEpoch(),
                    work.failure(),
                    work.failingParts(),
                    clause.take("a job"),
                    work.installed(),
                    work.host());
        }
        if (clause.accept("installed")) {
            return work.withInstalled(true);
        }
        if (clause.accept("is", "well")) {
            return WorkFacts.NONE;
        }
        throw clause.unknown();
    }

    static TermFailure failure(TokenReader clause) {
        long epoch = clause.accept("in") ? clause.number("an epoch") : 0;
        return new TermFailure(epoch, clause.accept("because") ? clause.rest() : "");
    }
}
