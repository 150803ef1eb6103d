package dev.coordinator.server.replication;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.Clocks;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.signing.PublicKeyHolder;
import dev.coordinator.time.Time;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Many threads that submit to one log, which applies, fails and changes its leadership on a thread of its own. */
final class ConcurrentPipelineTest {

    private static final int SUBMITTERS = 4;
    private static final int COMMANDS_EACH = 150_000;

    private static final long NANOS_PER_READING = 10_000;

    private static final int MIN_DECIDED = SUBMITTERS * COMMANDS_EACH / 10;

    private final AtomicLong nanos = new AtomicLong();

    /** Advances at each reading, so that stamps show in which order the threads read it. */
    private final Time time = new Clocks(() -> nanos.addAndGet(NANOS_PER_READING), () -> 0);

    private final Recording log = new Recording();
    private final ExecutorService callbackExecutor = Executors.newSingleThreadExecutor();
    private final Semaphore room = new Semaphore(4_000);
    private final AtomicInteger outstanding = new AtomicInteger();
    private final AtomicInteger moreThanOnce = new AtomicInteger();
    private final AtomicInteger decided = new AtomicInteger();

    /** Without a leader, commands fail faster than they are decided, so some runs need more of them. */
    private volatile boolean needsMore = true;

    @Test
    void everyCommandIsCompletedOnceAndStampsNeverDecreaseInAppendOrder() throws InterruptedException {
        CommandPipeline commandPipeline = new CommandPipeline(
                new AdmissionPolicy(5_000, 1 << 20), callbackExecutor, new FakeTimer(), LogMetrics.NONE, time);
        NoListener listener = new NoListener();
        Replica replica = new Replica(
                commandPipeline,
                listener,
                new Ticker(commandPipeline, new FakeTimer()),
                new RosterHolder(Roster.NONE),
                new Outbox(time),
                new PublicKeyHolder());
        commandPipeline.connect(log, new FakePeers(), listener);
        Applier applier = new Applier(log, replica);
        Thread applying = new Thread(applier);
        applying.start();
        List<Thread> submitters = new ArrayList<>();
        for (int i = 0; i < SUBMITTERS; i++) {
            QuotaKey quotaKey = new QuotaKey("caller " + i);
            submitters.add(new Thread(() -> submitAll(commandPipeline, quotaKey)));
        }
        submitters.forEach(Thread::start);
        try {
            await().until(() -> decided.get() > MIN_DECIDED);
        } finally {
            needsMore = false;
        }
        for (Thread submitter : submitters) {
            submitter.join();
        }
        applier.stop();
        applying.join();
        callbackExecutor.shutdown();
        assertThat(callbackExecutor.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();

        assertThat(outstanding).hasValue(0);
        assertThat(moreThanOnce).hasValue(0);
        assertThat(decided).hasValueGreaterThan(MIN_DECIDED);
        assertThat(commandPipeline.pendingCommands()).isZero();
        assertThat(commandPipeline.pendingBytes()).isZero();
        log.stampsByTerm.forEach(stamps -> assertThat(stamps).isSortedAccordingTo(Comparator.naturalOrder()));
    }

    private void submitAll(CommandPipeline commandPipeline, QuotaKey quotaKey) {

        for (long i = 0; i < COMMANDS_EACH || needsMore; i++) {
            Command command =
                    i % 10 == 0 ? new Command.Barrier() : PipelineFixture.renewal(new ReportedEpoch.Claimed(1));
            awaitRoom();
            outstanding.incrementAndGet();
            commandPipeline.submit(quotaKey, command, new Once());
            if (i % 100 == 0) {
                commandPipeline.appendTick();
                commandPipeline.tick();
            }
        }
    }

    /** Limits the commands in flight to what the log can process; also detects lost callbacks. */
    private void awaitRoom() {
        try {
            if (!room.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("callbacks were lost");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class Once implements CommandCallback {
        private final AtomicInteger calls = new AtomicInteger();

        @Override
        public void completed(long logIndex, CommandResult commandResult) {
            decided.incrementAndGet();
            called();
        }

        @Override
        public void failed(CommandFailure commandFailure) {
            called();
        }

        private void called() {
            if (calls.incrementAndGet() > 1) {
                moreThanOnce.incrementAndGet();
            }
            outstanding.decrementAndGet();
            room.release();
        }
    }

    private record Append(Term term, Bytes bytes, Proposal proposal) {}

    /** The bytes of an entry. */
    private interface Bytes {
        byte[] get();
    }

    private static final class Recording implements ReplicatedLog {
        final BlockingQueue<Append> appended = new LinkedBlockingQueue<>();
        final List<List<Long>> stampsByTerm = new ArrayList<>();
        private final LogStatus status = LogStatus.UNKNOWN;

        /** Called under the lock of the appending thread, so that the order here is that of the calls. */
        @Override
        public void append(Term term, byte[] entry, Proposal proposal) {
            while (stampsByTerm.size() <= term.number()) {
                stampsByTerm.add(new ArrayList<>());
            }
            stampsByTerm
                    .get((int) term.number())
                    .add(LogEntryCodec.decode(entry).entryTimestamp().time().millis());
            appended.add(new Append(term, () -> entry, proposal));
        }

        @Nullable
        Append next() {
            try {
                return appended.poll(1, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public LogStatus status() {
            return status;
        }

        @Override
        public void close() {}
    }

    /** Apply thread: applies or fails appended entries, and sometimes begins another leadership. */
    private static final class Applier implements Runnable {
        private final Recording log;
        private final Replica replica;
        private volatile boolean stopping;
        private long index;
        private long term;

        Applier(Recording log, Replica replica) {
            this.log = log;
            this.replica = replica;
        }

        void stop() {
            stopping = true;
        }

        @Override
        public void run() {
            for (int step = 0; !stopping || !log.appended.isEmpty(); step++) {
                if (step % 50 == 0 && !stopping) {
                    replica.leadershipLost();
                    replica.leadershipGained(new Term(++term));
                }
                deliver(step);
            }
            replica.leadershipLost();
            for (Append rest = log.appended.poll(); rest != null; rest = log.appended.poll()) {
                rest.proposal().failed(AppendFailure.OUTCOME_UNKNOWN);
            }
        }

        private void deliver(int step) {
            Append next = log.next();
            if (next == null) {
                return;
            }
            if (next.term().number() < term) {
                next.proposal().failed(AppendFailure.OUTCOME_UNKNOWN);
            } else if (step % 17 == 0) {
                next.proposal().failed(AppendFailure.BUSY);
            } else {
                replica.apply(++index, next.bytes().get(), Optional.of(next.proposal()));
            }
        }
    }

    private static final class NoListener implements ChangeListener {
        @Override
        public void announced(long logIndex, List<Change> changes) {}

        @Override
        public void applied(long logIndex, List<Change> changes) {}

        @Override
        public void stateReplaced(long logIndex) {}
    }
}
