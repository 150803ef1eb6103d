package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.server.Clocks;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.ReplicatedStateMachine.SnapshotSource;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.signing.PublicKeyHolder;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Command pipeline, log and state of one node, driven by hand. */
final class PipelineFixture implements ChangeListener {

    static final AdmissionPolicy PLENTY = new AdmissionPolicy(1_000_000, 1L << 30);

    final ManualTime time = new ManualTime().setWallClock(Instant.ofEpochMilli(1_700_000_000_000L));
    final Time overflowing = Clocks.overflowingAfter(Duration.ofSeconds(1), time);
    final FakeLog log = new FakeLog();
    final FakePeers peers = new FakePeers();
    final FakeTimer timer = new FakeTimer();
    final ManualExecutor callbackExecutor = new ManualExecutor();
    final List<Change> changes = new ArrayList<>();
    final List<Change> announced = new ArrayList<>();
    final List<Long> replaced = new ArrayList<>();
    final RosterHolder rosterHolder = new RosterHolder(Roster.NONE);
    final Outbox outbox = new Outbox(overflowing);
    final PublicKeyHolder keys = new PublicKeyHolder();
    final CommandPipeline commandPipeline;
    final Replica replica;
    private final AtomicInteger callers = new AtomicInteger();

    PipelineFixture(AdmissionPolicy admissionPolicy) {
        commandPipeline = new CommandPipeline(admissionPolicy, callbackExecutor, timer, LogMetrics.NONE, overflowing);
        replica = new Replica(
                commandPipeline, this, new Ticker(commandPipeline, new FakeTimer()), rosterHolder, outbox, keys);
    }

    /** A connected follower without a known leader. */
    static PipelineFixture following() {
        PipelineFixture pipelineFixture = new PipelineFixture(PLENTY);
        pipelineFixture.commandPipeline.connect(pipelineFixture.log, pipelineFixture.peers, pipelineFixture);
        return pipelineFixture;
    }

    /** Leader of term 1, idle because its first tick is applied. */
    static PipelineFixture leading() {
        return leading(PLENTY);
    }

    static PipelineFixture leading(AdmissionPolicy admissionPolicy) {
        PipelineFixture pipelineFixture = new PipelineFixture(admissionPolicy);
        pipelineFixture.commandPipeline.connect(pipelineFixture.log, pipelineFixture.peers, pipelineFixture);
        pipelineFixture.log.is(LogStatus.RaftRole.LEADER);
        pipelineFixture.replica.leadershipGained(new Term(1));
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        return pipelineFixture;
    }

    /** Submits for a new caller each time, which has its whole share of the queue. */
    RecordingCommandCallback submit(Command command) {
        RecordingCommandCallback callback = new RecordingCommandCallback();
        submit(command, callback);
        return callback;
    }

    void submit(Command command, CommandCallback commandCallback) {
        commandPipeline.submit(new QuotaKey("caller " + callers.incrementAndGet()), command, commandCallback);
    }

    RecordingCommandCallback barrier() {
        return submit(new Command.Barrier());
    }

    /** Submits until the window is full and one command waits. */
    List<RecordingCommandCallback> fillWindow() {
        List<RecordingCommandCallback> callbacks = new ArrayList<>();
        for (int i = 0; i <= CommandPipeline.MAX_IN_FLIGHT_BATCHES; i++) {
            callbacks.add(barrier());
        }
        return callbacks;
    }

    /** Lets time pass, and runs the timers that are due. */
    void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            time.advance(Duration.ofMillis(1));
            timer.step();
        }
    }

    /** Next time at which something changes without a command. */
    Optional<ClusterTime> due() {
        return replica.query(LeaseStateMachine::nextDue).result();
    }

    long timestampOf(byte[] entry) {
        return LogEntryCodec.decode(entry).entryTimestamp().time().millis();
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (SnapshotSource snapshot = replica.snapshot()) {
            snapshot.writeTo(out);
        }
        return out.toByteArray();
    }

    static Command.CheckIn checkIn(String pool, String instance) {
        return new Command.CheckIn(
                new PoolName(pool),
                new InstanceId(instance),
                IncarnationId.BARE,
                List.of(),
                0,
                0,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }

    static Command.Renewal renewal(ReportedEpoch reportedEpoch) {
        return new Command.Renewal(new RenewalHandle(7), 1, reportedEpoch);
    }

    @Override
    public void announced(long logIndex, List<Change> newChanges) {
        announced.addAll(newChanges);
    }

    @Override
    public void applied(long logIndex, List<Change> newChanges) {
        changes.addAll(newChanges);
    }

    @Override
    public void stateReplaced(long logIndex) {
        replaced.add(logIndex);
    }
}
