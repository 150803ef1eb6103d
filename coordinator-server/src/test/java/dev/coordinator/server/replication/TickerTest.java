package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.signing.PublicKeyHolder;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Ticks advance cluster time without other entries: at the next timer, and once a second while one is pending. */
final class TickerTest {

    private static final QuotaKey CALLER = new QuotaKey("caller");

    /** The entry that chooses the rules of a new cluster. */
    private static final int AT_THE_START = 1;

    private final ManualTime time = new ManualTime();
    private final FakeLog log = new FakeLog();
    private final FakeTimer timer = new FakeTimer();
    private final List<Change> changes = new ArrayList<>();
    private final CommandPipeline commandPipeline = new CommandPipeline(
            new AdmissionPolicy(1_000, 1 << 20), new ManualExecutor(), new FakeTimer(), LogMetrics.NONE, time);
    private final Ticker ticker = new Ticker(commandPipeline, timer);
    private final Changes listener = new Changes();
    private final Replica replica = new Replica(
            commandPipeline, listener, ticker, new RosterHolder(Roster.NONE), new Outbox(time), new PublicKeyHolder());

    TickerTest() {
        commandPipeline.connect(log, new FakePeers(), listener);
        replica.leadershipGained(new Term(1));
        log.commitAll(replica);
    }

    @Test
    void withoutATimerNoTickIsAppended() {
        pass(100_000);

        assertThat(timer.pending()).isZero();
        assertThat(log.committed()).hasSize(AT_THE_START);
    }

    @Test
    void leaseEndsAtItsDeadlineWithoutAnyCheckIn() {
        checkIn("a");
        long granted = commandPipeline.estimatedTime().millis();
        int before = changes.size();

        pass(119_990);
        assertThat(changes).hasSize(before);
        pass(20);

        assertThat(changes).hasSizeGreaterThan(before);
        assertThat(commandPipeline.estimatedTime().millis() - granted).isLessThanOrEqualTo(120_010);
    }

    @Test
    void whileATimerIsPendingThereIsOneTickASecond() {
        checkIn("a");
        int before = log.committed().size();

        pass(30_000);

        assertThat(log.committed().size() - before).isBetween(29, 31);
    }

    @Test
    void otherEntriesTakeThePlaceOfTicks() {
        checkIn("a");
        int before = log.committed().size();

        for (int i = 0; i < 20; i++) {
            pass(700);
            checkIn("a");
        }
        assertThat(log.committed()).hasSize(before + 20);

        pass(1_000);
        assertThat(log.committed()).hasSize(before + 21);
    }

    @Test
    void stalledQuorumReceivesOnlyOneTick() {
        checkIn("a");

        for (int i = 0; i < 600_000; i++) {
            stepWithoutQuorum();
        }

        assertThat(log.waiting()).isEqualTo(1);
        assertThat(timer.pending()).isEqualTo(1);
        log.commitAll(replica);
        int before = log.committed().size();
        pass(1_001);
        assertThat(log.committed()).hasSizeGreaterThan(before);
    }

    @Test
    void earlierTimerIsNotMissed() {
        ticker.setNextDue(Optional.of(new ClusterTime(1_000_000)));
        ticker.setNextDue(Optional.of(new ClusterTime(30)));
        assertThat(timer.pending()).isEqualTo(1);

        for (int i = 0; i < 29; i++) {
            stepWithoutQuorum();
        }
        assertThat(log.waiting()).isZero();
        stepWithoutQuorum();

        assertThat(log.waiting()).isEqualTo(1);
        assertThat(LogEntryCodec.decode(log.entries().get(0)).entryTimestamp().time())
                .isEqualTo(new ClusterTime(30));
    }

    @Test
    void replacedTimerThatWasAlreadyRunningDoesNotContinue() {
        ticker.setNextDue(Optional.of(new ClusterTime(1_000_000)));
        Runnable running = timer.next();
        ticker.setNextDue(Optional.of(new ClusterTime(30)));

        running.run();

        assertThat(timer.pending()).isEqualTo(1);
        assertThat(log.waiting()).isZero();
    }

    @Test
    void obsoleteTimerEndsAtItsNextRun() {
        ticker.setNextDue(Optional.of(new ClusterTime(500)));
        ticker.setNextDue(Optional.empty());

        pass(2_000);

        assertThat(timer.pending()).isZero();
        assertThat(log.committed()).hasSize(AT_THE_START);
    }

    @Test
    void followerAppendsNoTicks() {
        checkIn("a");
        replica.leadershipLost();
        int before = log.committed().size();

        pass(10_000);

        assertThat(log.committed()).hasSize(before);
        assertThat(timer.pending()).isZero();
        replica.leadershipGained(new Term(2));
        log.commitAll(replica);
        pass(3_000);
        assertThat(log.committed()).hasSizeGreaterThan(before + 2);
    }

    @Test
    void tickSkippedForAnotherEntryIsAppendedAfterThatIsApplied() {
        checkIn("a");
        ticker.setNextDue(Optional.of(new ClusterTime(5)));
        commandPipeline.submit(CALLER, new Command.Barrier(), new IgnoringCallback());
        for (int i = 0; i < 10; i++) {
            stepWithoutQuorum();
        }
        assertThat(log.waiting()).isEqualTo(1);
        long before = commandPipeline.estimatedTime().millis();
        ticker.setNextDue(Optional.of(new ClusterTime(5)));
        log.commitAll(replica);

        pass(1_001);

        byte[] last = log.committed().get(log.committed().size() - 1);
        assertThat(LogEntryCodec.decode(last).entryTimestamp().time().millis()).isGreaterThanOrEqualTo(before);
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            stepWithoutQuorum();
            log.commitAll(replica);
        }
    }

    private void stepWithoutQuorum() {
        time.advance(Duration.ofMillis(1));
        timer.step();
    }

    private void checkIn(String instance) {
        Command checkIn = new Command.CheckIn(
                new PoolName("p"),
                new InstanceId(instance),
                IncarnationId.BARE,
                List.of(),
                0,
                0,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
        commandPipeline.submit(CALLER, checkIn, new IgnoringCallback());
        log.commitAll(replica);
    }

    private static final class IgnoringCallback implements CommandCallback {
        @Override
        public void completed(long logIndex, CommandResult commandResult) {}

        @Override
        public void failed(CommandFailure commandFailure) {}
    }

    private final class Changes implements ChangeListener {
        @Override
        public void announced(long logIndex, List<Change> newChanges) {}

        @Override
        public void applied(long logIndex, List<Change> newChanges) {
            changes.addAll(newChanges);
        }

        @Override
        public void stateReplaced(long logIndex) {}
    }
}
