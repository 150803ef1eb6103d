package dev.coordinator.server.raft;

import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.ReplicatedStateMachine;
import dev.coordinator.server.replication.ReplicatedStateMachine.SnapshotSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Minimal state machine that keeps every entry in order. The entry {@value #POISON} can't be applied. */
final class RecordingStateMachine implements ReplicatedStateMachine {

    static final String POISON = "poison";

    private final List<String> entries = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final AtomicInteger requestedEntries = new AtomicInteger();
    private final AtomicInteger damagedSnapshots = new AtomicInteger();
    private final AtomicInteger arrivals = new AtomicInteger();
    private volatile boolean verifies = true;
    private volatile CompletableFuture<Boolean> mayApply = CompletableFuture.completedFuture(true);
    private volatile Duration delay = Duration.ZERO;
    private long lastIndex;
    private Optional<Term> leading = Optional.empty();

    @Override
    public void entriesArrived() {
        arrivals.incrementAndGet();
    }

    @Override
    public synchronized void leadershipGained(Term term) {
        leading = Optional.of(term);
        events.add("gained " + term);
    }

    @Override
    public synchronized void leadershipLost() {
        leading = Optional.empty();
        events.add("lost");
    }

    @Override
    public void apply(long index, byte[] entry, Optional<Proposal> proposal) {
        mayApply.join();
        if (!delay.isZero()) {
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, delay.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        record(index, entry, proposal);
    }

    private synchronized void record(long index, byte[] entry, Optional<Proposal> proposal) {
        if (index <= lastIndex) {
            throw new IllegalStateException("entry " + index + " after " + lastIndex);
        }
        String text = new String(entry, StandardCharsets.UTF_8);
        if (text.equals(POISON)) {
            throw new IllegalStateException("as the test asked");
        }
        lastIndex = index;
        entries.add(text);
        proposal.ifPresent(ours -> ((TestAppend) ours).applied());
    }

    @Override
    public synchronized SnapshotSource snapshot() {
        byte[] all = String.join("\n", entries).getBytes(StandardCharsets.UTF_8);
        return out -> out.write(all);
    }

    @Override
    public synchronized void installSnapshot(long index, InputStream snapshot) throws IOException {
        entries.clear();
        new String(snapshot.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(entries::add);
        lastIndex = index;
        events.add("installed");
    }

    /** No entry contains a zero byte. */
    @Override
    public void verifySnapshot(InputStream snapshot) throws IOException {
        if (new String(snapshot.readAllBytes(), StandardCharsets.UTF_8).indexOf(0) >= 0 && verifies) {
            damagedSnapshots.incrementAndGet();
            throw new IOException("a zero byte");
        }
    }

    @Override
    public void requestEntry() {
        requestedEntries.incrementAndGet();
    }

    int arrivals() {
        return arrivals.get();
    }

    int damagedSnapshots() {
        return damagedSnapshots.get();
    }

    /** Blocks the apply thread at the next entry, until {@link #unblock}. */
    void block() {
        mayApply = new CompletableFuture<>();
    }

    /** Lets each entry take this long. */
    void slowDown(Duration each) {
        delay = each;
    }

    void unblock() {
        mayApply.complete(true);
    }

    int requestedEntries() {
        return requestedEntries.get();
    }

    /** Sets whether damage is noticed. The leaders of older releases don't look. */
    void setVerifying(boolean isVerifying) {
        verifies = isVerifying;
    }

    synchronized List<String> entries() {
        return List.copyOf(entries);
    }

    synchronized List<String> events() {
        return List.copyOf(events);
    }

    synchronized Optional<Term> leading() {
        return leading;
    }
}
