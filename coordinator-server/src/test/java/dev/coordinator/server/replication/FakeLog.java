package dev.coordinator.server.replication;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Replicated log that a test drives by hand: an appended entry waits until the test commits it to all consumers or
 * fails it.
 */
public final class FakeLog implements ReplicatedLog {

    /** An append that waits. */
    static final class Appended {
        final Term term;
        final byte[] entry;
        final Proposal proposal;

        Appended(Term term, byte[] entry, Proposal proposal) {
            this.term = term;
            this.entry = entry;
            this.proposal = proposal;
        }
    }

    private final Deque<Appended> waiting = new ArrayDeque<>();
    private final List<byte[]> committed = new ArrayList<>();
    private LogStatus status = LogStatus.UNKNOWN;

    @Override
    public synchronized void append(Term term, byte[] entry, Proposal proposal) {
        waiting.add(new Appended(term, entry, proposal));
    }

    @Override
    public synchronized LogStatus status() {
        return status;
    }

    @Override
    public void close() {}

    /** From now on this node follows {@code leader}. */
    public synchronized void follows(String leader, long term) {
        status = new LogStatus(
                LogStatus.RaftRole.FOLLOWER, term, Optional.of(new NodeId(leader)), 0, 0, 0, false, false);
    }

    /** From now on this node has this role, without a known leader unless it leads itself. */
    public synchronized void is(LogStatus.RaftRole role) {
        status = new LogStatus(role, 1, Optional.empty(), 0, 0, 0, false, false);
    }

    public synchronized int waiting() {
        return waiting.size();
    }

    public synchronized List<byte[]> committed() {
        return List.copyOf(committed);
    }

    /** Waiting entries, oldest first. */
    public synchronized List<byte[]> entries() {
        return waiting.stream().map(each -> each.entry).toList();
    }

    /** Removes and returns the oldest waiting entry. */
    synchronized Appended take() {
        return waiting.remove();
    }

    /** Commits the oldest waiting entry: to its proposer with its proposal, to others without. */
    public void commit(ReplicatedStateMachine proposer, ReplicatedStateMachine... others) {
        Appended oldest;
        long index;
        synchronized (this) {
            oldest = waiting.remove();
            committed.add(oldest.entry);
            index = committed.size();
        }
        proposer.apply(index, oldest.entry, Optional.of(oldest.proposal));
        for (ReplicatedStateMachine other : others) {
            other.apply(index, oldest.entry, Optional.empty());
        }
    }

    /** Commits until no entry waits. */
    public void commitAll(ReplicatedStateMachine proposer, ReplicatedStateMachine... others) {
        while (waiting() > 0) {
            commit(proposer, others);
        }
    }

    /** Fails the oldest waiting entry. */
    public void fail(AppendFailure failure) {
        take().proposal.failed(failure);
    }
}
