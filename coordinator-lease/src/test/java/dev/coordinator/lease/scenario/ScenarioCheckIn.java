package dev.coordinator.lease.scenario;

import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.HostLabels;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.PoolShare;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.SitePreference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Parser of a check-in, clause by clause. */
final class ScenarioCheckIn {

    private final ScenarioInstance sender;
    private final List<IncarnationId> supersedes = new ArrayList<>();
    private ReportedEpoch reportedEpoch = ReportedEpoch.UNSPECIFIED;
    private RenewalHandle renewalHandle;
    private Optional<CheckpointWrite> write = Optional.empty();
    private final ScenarioJobs jobs;
    private boolean release;
    private boolean answerLost;
    private boolean mayCreatePool = true;
    private boolean isPartial = true;
    private long nonce;
    private long seq = -1;

    ScenarioCheckIn(ScenarioInstance sender) {
        this.sender = sender;
        this.jobs = new ScenarioJobs(sender.id);
        this.renewalHandle = sender.handle();
    }

    void byHandle(long number) {
        renewalHandle = new RenewalHandle(number);
    }

    void parseClause(TokenReader clause) {
        if (!parseAttempt(clause) && !parseAttributes(clause)) {
            throw clause.unknown();
        }
        clause.end();
    }

    private boolean parseAttempt(TokenReader clause) {
        if (clause.accept("holding")) {
            reportedEpoch = ScenarioRoles.holding(clause);
        } else if (clause.accept("seq")) {
            seq = sender.seq(clause.number("a sequence number"));
        } else if (clause.accept("answer", "lost")) {
            answerLost = true;
        } else {
            return false;
        }
        return true;
    }

    private boolean parseAttributes(TokenReader clause) {
        isPartial = false;
        if (clause.accept("releasing")) {
            release = true;
        } else if (clause.accept("electable")) {
            sender.instanceAttributes = sender.instanceAttributes.withElectable(true, "");
        } else if (clause.accept("unelectable")) {
            sender.instanceAttributes =
                    sender.instanceAttributes.withElectable(false, clause.accept("because") ? clause.rest() : "");
        } else if (clause.accept("priority")) {
            sender.instanceAttributes = sender.instanceAttributes.withPriority((int) clause.number("a priority"));
        } else if (clause.accept("site")) {
            sender.instanceAttributes = sender.instanceAttributes.withLabels(
                    new TreeMap<>(Map.of(SitePreference.LABEL, clause.take("a site"))));
        } else if (clause.accept("started")) {
            addLabel("coordinator/started-epoch", Long.toString(clause.number("an epoch")));
        } else if (clause.accept("passed")) {
            addLabel("coordinator/passed-epoch", Long.toString(clause.number("an epoch")));
        } else if (clause.accept("down")) {
            addLabel("coordinator/part-down", clause.rest());
        } else if (clause.accept("failed", "because")) {
            addLabel("coordinator/failure", clause.rest());
        } else if (clause.accept("work")) {
            sender.instanceAttributes =
                    sender.instanceAttributes.withWork(ScenarioWork.changed(sender.instanceAttributes.work(), clause));
        } else if (clause.accept("address")) {
            sender.instanceAttributes = sender.instanceAttributes.withAddress(clause.take("an address"));
        } else if (clause.accept("superseding")) {
            do {
                supersedes.add(ScenarioRoles.incarnation(clause, clause.take("an incarnation")));
            } while (!clause.isAtEnd());
        } else if (clause.accept("writing", "as")) {
            write = Optional.of(new CheckpointWrite(clause.number("an epoch"), checkpoints(clause)));
        } else if (clause.accept("stating", "nothing")) {
            sender.instanceAttributes = sender.instanceAttributes.withLeaseTtl(0);
        } else if (clause.accept("stating")) {
            sender.instanceAttributes = sender.instanceAttributes.withLeaseTtl(clause.span("a lease"));
        } else if (clause.accept("echoing")) {
            nonce = clause.accept("its", "nonce") ? sender.nonce() : clause.number("a nonce");
        } else if (clause.accept("making", "no", "pool")) {
            mayCreatePool = false;
        } else {
            return jobs.parse(clause);
        }
        return true;
    }

    /** Also reports what the labels say about the work, so that a scenario means the same under all rules. */
    private void addLabel(String key, String value) {
        SortedMap<String, String> labels = new TreeMap<>(sender.instanceAttributes.labels());
        labels.put(key, value);
        sender.instanceAttributes =
                sender.instanceAttributes.withLabels(labels).withWork(HostLabels.asWorkFacts(labels));
    }

    /** Parses the rest of a clause: {@code name=value} each, where {@code x*9} stands for nine times x. */
    static SortedMap<String, String> checkpoints(TokenReader clause) {
        SortedMap<String, String> values = new TreeMap<>();
        while (!clause.isAtEnd()) {
            String[] parts = clause.take("a checkpoint").split("=", 2);
            if (parts.length != 2) {
                throw clause.complaint("a checkpoint is name=value");
            }
            values.put(
                    parts[0],
                    parts[1].startsWith("x*") ? "x".repeat(Integer.parseInt(parts[1].substring(2))) : parts[1]);
        }
        return values;
    }

    boolean isAnswerLost() {
        return answerLost;
    }

    Command checkIn() {
        return new Command.CheckIn(
                sender.pool,
                sender.id,
                sender.incarnation,
                supersedes,
                nonce,
                seq < 0 ? sender.nextSeq() : seq,
                sender.instanceAttributes,
                reportedEpoch,
                release,
                mayCreatePool,
                write,
                0,
                jobs.report(),
                PoolShare.NO_ACCOUNT);
    }

    Command renewal(TokenReader tokenReader) {
        if (!isPartial) {
            throw tokenReader.complaint("a renewal says what it holds and its number only");
        }
        return new Command.Renewal(renewalHandle, seq < 0 ? sender.nextSeq() : seq, reportedEpoch);
    }
}
