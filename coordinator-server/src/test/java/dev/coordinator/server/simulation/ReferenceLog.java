package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import dev.coordinator.server.signing.KeyRing;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reference log: every committed entry in order, with its expected results.
 *
 * <p>It applies each entry once, at its commit: it decodes the bytes, and applies the time and the commands one by one
 * to its own state, checking every invariant after each. Nodes apply whole entries, at their own pace and partly from
 * memory, and must get the same results, changes and bytes.
 */
final class ReferenceLog {

    private final RunNarrative runNarrative;
    private final CoverageReport coverageReport;
    private final List<Committed> entries = new ArrayList<>();
    private final List<LogInvariant> lasting = LogInvariant.lasting();
    private final CommittedEntriesStay committedEntriesStay = new CommittedEntriesStay();
    private final AnsweredDecisionsAreCommitted answered = new AnsweredDecisionsAreCommitted(this);
    private final ReplicasAgree replicas = new ReplicasAgree();
    private LeaseStateMachine machine = new LeaseStateMachine();
    private List<LogInvariant> logInvariants;
    private byte[] origin = bytes(machine.snapshot());
    private final ReplicaComparison replicaComparison = new ReplicaComparison();
    private final Observer observer;

    private StateSnapshot latest = machine.snapshot();
    private long answeredUpTo;
    private long digest = 0xcbf29ce484222325L;

    ReferenceLog(RunNarrative runNarrative, CoverageReport coverageReport, Observer observer) {
        this.runNarrative = runNarrative;
        this.coverageReport = coverageReport;
        this.observer = observer;
        this.logInvariants = LogInvariant.ofOneCluster(latest, coverageReport);
    }

    /** Counts events; decides nothing. */
    @FunctionalInterface
    interface Observer {
        void count(AppliedCommand appliedCommand);
    }

    /**
     * Another cluster continues from the kept state, in a new log. The lasting invariants must hold across that, too.
     *
     * @param keptUpTo the last entry of this log that the kept state contains
     */
    void startNewLog(SimulatedLogEntry first, long keptUpTo, StateSnapshot kept, byte[] snapshot, boolean unsafe) {
        checkReplay();
        addToDigest(snapshot);
        StateSnapshot lost = latest;
        origin = snapshot;
        machine = LeaseStateMachine.from(read(snapshot));
        latest = machine.snapshot();
        answeredUpTo = 0;
        replicaComparison.startNewLog();
        entries.clear();
        add(noOp(first));
        logInvariants = LogInvariant.ofOneCluster(latest, coverageReport);
        RestoredCluster restoredCluster = new RestoredCluster(lost, kept, latest, keptUpTo, unsafe);
        lasting.forEach(logInvariant -> logInvariant.recovered(restoredCluster));
    }

    void committed(long index, SimulatedLogEntry entry) {
        if (index <= entries.size()) {
            committedEntriesStay.committedAgain(index, at(index).entry(), entry);
            return;
        }
        coverageReport.count(CoverageItem.ENTRIES);
        addToDigest(entry.bytes());
        add(entry.isNoOp() ? noOp(entry) : apply(index, entry));
    }

    private void add(Committed entry) {
        entries.add(entry);
        replicaComparison.add(entries.size(), latest);
    }

    private Committed noOp(SimulatedLogEntry entry) {
        LogEntry empty = new LogEntry(new EntryTimestamp(ClusterTime.ZERO, 0), List.of());
        return new Committed(entry, empty, List.of(), List.of(), latest);
    }

    private Committed apply(long index, SimulatedLogEntry entry) {
        LogEntry logEntry = LogEntryCodec.decode(entry.bytes());
        List<Change> all = new ArrayList<>();
        List<CommandResult> commandResults = new ArrayList<>();
        step(index, entry, logEntry.entryTimestamp(), Optional.empty(), all);
        for (Command command : logEntry.commands()) {
            commandResults.add(step(index, entry, logEntry.entryTimestamp(), Optional.of(command), all)
                    .orElseThrow());
        }
        return new Committed(entry, logEntry, commandResults, all, latest);
    }

    private Optional<CommandResult> step(
            long index,
            SimulatedLogEntry entry,
            EntryTimestamp entryTimestamp,
            Optional<Command> command,
            List<Change> all) {
        List<Change> changes = new ArrayList<>();
        List<Command> commands = command.map(List::of).orElseGet(List::of);
        StateSnapshot before = latest;
        if (runNarrative.isEnabled()) {
            command.ifPresent(each ->
                    runNarrative.add(EventDescription.pool(each, before), () -> EventDescription.line(each, before)));
        }
        Optional<CommandResult> commandResult =
                machine.apply(entryTimestamp, commands, changes::add).stream().findFirst();
        AppliedCommand appliedCommand = AppliedCommand.of(
                index,
                entryTimestamp,
                entry,
                command.flatMap(each -> commandResult.map(result -> new AppliedCommand.ProcessedCommand(each, result))),
                changes,
                before,
                machine);
        latest = appliedCommand.after();
        if (runNarrative.isEnabled()) {
            narrateOutcome(appliedCommand);
        }
        lasting.forEach(logInvariant -> logInvariant.check(appliedCommand));
        logInvariants.forEach(logInvariant -> logInvariant.check(appliedCommand));
        observer.count(appliedCommand);
        all.addAll(changes);
        return commandResult;
    }

    private void narrateOutcome(AppliedCommand appliedCommand) {
        String at = "  at " + appliedCommand.now();
        appliedCommand.processed().ifPresent(processed -> {
            String pool = EventDescription.pool(processed.command(), appliedCommand.before());
            runNarrative.add(
                    pool,
                    () -> at + ", entry " + appliedCommand.index() + ": "
                            + EventDescription.line(processed.commandResult()));
        });
        appliedCommand
                .changes()
                .forEach(change ->
                        runNarrative.add(change.pool().value(), () -> at + " " + EventDescription.line(change)));
    }

    /** Views of all pools. */
    static List<PoolView> view(LeaseStateMachine machine) {
        return machine.list("", Optional.empty(), Integer.MAX_VALUE);
    }

    StateSnapshot latest() {
        return latest;
    }

    LeaseStateMachine machine() {
        return machine;
    }

    long size() {
        return entries.size();
    }

    Committed at(long index) {
        return entries.get((int) index - 1);
    }

    /** S4: an answered decision is committed and applied, and equals the one in the log. */
    void answered(long index, Command command, CommandResult commandResult) {
        answered.check(index, command, commandResult);
        answeredUpTo = Math.max(answeredUpTo, index);
    }

    /** The latest entry known to any client, by the response to a command or to a read. */
    long answeredUpTo() {
        return answeredUpTo;
    }

    /** A client has read the state at that entry. */
    void read(long index) {
        answeredUpTo = Math.max(answeredUpTo, index);
    }

    /** S8: results and changes of an entry. */
    void checkAgreement(String node, long index, List<CommandResult> commandResults, List<Change> changes) {
        replicas.checkOutcome(node, index, commandResults, changes, at(index));
    }

    /** S8: announced changes are part of the entry. */
    void checkAnnounced(String node, long index, List<Change> some) {
        replicas.checkAnnounced(node, index, some, at(index).changes());
    }

    /** S8: the state after an entry, as values and in bytes. */
    ReplicaComparison replicaComparison() {
        return replicaComparison;
    }

    /**
     * S8: replaying the whole log, entry by entry and from a snapshot on, gives the same bytes.
     *
     * @return how many commands were applied again after the snapshot
     */
    long checkReplay() {
        long decided = new ReplayedEqualsLive().check(origin, entries, bytes(latest));
        coverageReport.count(CoverageItem.REPLAYED, decided);
        return decided;
    }

    static byte[] bytes(StateSnapshot snapshot) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            SnapshotCodec.write(
                    new ReplicaSnapshot(snapshot, RosterHistory.NONE, OutboxSnapshot.NONE, KeyRing.NONE), bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static StateSnapshot read(byte[] snapshot) {
        try {
            return SnapshotCodec.read(new ByteArrayInputStream(snapshot)).state();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds bytes to the digest of the run. */
    void addToDigest(byte[] bytes) {
        for (byte each : bytes) {
            digest = (digest ^ (each & 0xff)) * 0x100000001b3L;
        }
    }

    /** Digest of all entries, the state and the responses. */
    long digest() {
        addToDigest(bytes(latest));
        return digest;
    }
}
