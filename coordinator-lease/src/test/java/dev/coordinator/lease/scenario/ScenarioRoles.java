package dev.coordinator.lease.scenario;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.WorkFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Clients and operators of a scenario, and the parser of their requests: each part of a step is one command. */
final class ScenarioRoles {

    static final PoolName POOL = new PoolName("orders");

    private final Map<String, ScenarioInstance> processes = new TreeMap<>();

    /**
     * A command of a scenario.
     *
     * @param senderName the sender
     * @param receiver the receiver of the response, if there is one
     */
    record Line(String senderName, Command command, Optional<ScenarioInstance> receiver) {}

    Line line(LinePosition linePosition, String text) {
        List<TokenReader> clauses = new ArrayList<>();
        for (String clause : text.split(",", -1)) {
            clauses.add(new TokenReader(linePosition, clause));
        }
        TokenReader first = clauses.get(0);
        if (first.accept("operator")) {
            return new Line(
                    "operator",
                    ScenarioOperation.command(pool(first), first, clauses.subList(1, clauses.size())),
                    Optional.empty());
        }
        ScenarioInstance sender = process(first);
        if (first.accept("leaves")) {
            return new Line(
                    sender.toString(), leave(sender, first, clauses.subList(1, clauses.size())), Optional.of(sender));
        }
        if (first.accept("is", "reported", "dead")) {
            first.end();
            if (clauses.size() > 1) {
                throw clauses.get(1).unknown();
            }
            long seq = sender.incarnation.isBare() ? 0 : Long.MAX_VALUE;
            return new Line(
                    sender.toString(),
                    new Command.Leave(sender.pool, sender.id, sender.incarnation, seq, true, Optional.empty()),
                    Optional.empty());
        }
        boolean inFull = first.accept("checks", "in");
        if (!inFull && !first.accept("renews")) {
            throw first.unknown();
        }
        ScenarioCheckIn scenarioCheckIn = new ScenarioCheckIn(sender);
        if (!inFull && first.accept("by", "handle")) {
            scenarioCheckIn.byHandle(first.number("a handle"));
        }
        first.end();
        clauses.subList(1, clauses.size()).forEach(scenarioCheckIn::parseClause);
        Command command = inFull ? scenarioCheckIn.checkIn() : scenarioCheckIn.renewal(first);
        return new Line(
                sender.toString(), command, scenarioCheckIn.isAnswerLost() ? Optional.empty() : Optional.of(sender));
    }

    private static Command leave(ScenarioInstance sender, TokenReader first, List<TokenReader> clauses) {
        first.end();
        long seq = sender.incarnation.isBare() ? 0 : -1;
        Optional<WorkFacts.TermFailure> failure = Optional.empty();
        for (TokenReader clause : clauses) {
            if (clause.accept("seq")) {
                seq = sender.seq(clause.number("a sequence number"));
            } else if (clause.accept("work", "failed")) {
                failure = Optional.of(ScenarioWork.failure(clause));
            } else {
                throw clause.unknown();
            }
            clause.end();
        }
        return new Command.Leave(
                sender.pool, sender.id, sender.incarnation, seq < 0 ? sender.nextSeq() : seq, false, failure);
    }

    private ScenarioInstance process(TokenReader tokenReader) {
        boolean bare = tokenReader.accept("bare");
        String name = tokenReader.take("an instance");
        int mark = name.indexOf('#');
        if (bare && mark >= 0) {
            throw tokenReader.complaint("a bare client has no incarnations: " + name);
        }
        InstanceId id = id(tokenReader, mark < 0 ? name : name.substring(0, mark));
        IncarnationId incarnation =
                bare ? IncarnationId.BARE : incarnation(tokenReader, mark < 0 ? "#1" : name.substring(mark));
        PoolName pool = pool(tokenReader);
        return processes.computeIfAbsent(
                pool + " " + id + " " + incarnation.bits(), key -> new ScenarioInstance(pool, id, incarnation));
    }

    private static PoolName pool(TokenReader tokenReader) {
        return tokenReader.accept("in") ? new PoolName(tokenReader.take("a pool")) : POOL;
    }

    static InstanceId id(TokenReader tokenReader, String name) {
        if (!name.matches("[a-z][a-z0-9-]*")) {
            throw tokenReader.complaint("\"" + name + "\" is no instance of a story, such as a or a#2");
        }
        return new InstanceId(name);
    }

    static IncarnationId incarnation(TokenReader tokenReader, String name) {
        if (!name.matches("#[1-9]\\d*")) {
            throw tokenReader.complaint("\"" + name + "\" is no incarnation, such as #2");
        }
        return new IncarnationId(Long.parseLong(name.substring(1)));
    }

    static ReportedEpoch holding(TokenReader tokenReader) {
        return tokenReader.accept("nothing") ? ReportedEpoch.NONE : ReportedEpoch.of(tokenReader.number("an epoch"));
    }
}
