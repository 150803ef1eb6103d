package dev.coordinator.server.api;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.ChangeListener;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.testing.ManualTime;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Log of a single node that commits and applies at once, on the submitting thread. Tests make it fail or wait. */
public final class ImmediateLog implements CommandSubmitter, StateReader {

    /** Of the last command. */
    public volatile Urgency lastUrgency = Urgency.NOW;

    /** Of the node. Cluster time is apart from it: see {@link #pass}. */
    public final ManualTime time = new ManualTime();

    private record PendingCommand(Command command, CommandCallback commandCallback) {}

    private volatile Optional<Duration> age = Optional.empty();
    private final LeaseStateMachine machine = new LeaseStateMachine();
    private final LeaseStateMachine own = new LeaseStateMachine();
    private final List<ChangeListener> listeners = new ArrayList<>();
    private final List<PendingCommand> waiting = new ArrayList<>();
    private final List<Command> logged = new ArrayList<>();
    private Optional<CommandFailure> commandFailure = Optional.empty();
    private Optional<NodeId> leader = Optional.of(new NodeId("n1"));
    private LogStatus.RaftRole role = LogStatus.RaftRole.LEADER;
    private Predicate<Command> isHeldBack = _ -> false;
    private boolean isBehind;
    private long index;
    private long ownIndex;
    private long nowMillis;
    private Optional<Object> lastRead = Optional.empty();

    synchronized void addListener(ChangeListener listener) {
        listeners.add(listener);
    }

    public synchronized void fail(CommandFailure how) {
        commandFailure = Optional.of(how);
    }

    public synchronized void work() {
        commandFailure = Optional.empty();
    }

    public synchronized void become(LogStatus.RaftRole newRole, Optional<NodeId> newLeader) {
        role = newRole;
        leader = newLeader;
    }

    /** From now on commands wait, to be applied as one entry. */
    public synchronized void holdBack() {
        holdBack(_ -> true);
    }

    /** From now on these commands wait, and others overtake them. */
    public synchronized void holdBack(Predicate<Command> which) {
        isHeldBack = which;
    }

    public synchronized int heldBack() {
        return waiting.size();
    }

    public synchronized void letGo() {
        isHeldBack = _ -> false;
        List<PendingCommand> group = List.copyOf(waiting);
        waiting.clear();
        apply(group);
    }

    /** From now on this node doesn't learn of new decisions, so its stale reads return old state. */
    public synchronized void fallBehind() {
        isBehind = true;
    }

    /** Advances cluster time and runs what is due. */
    public synchronized void pass(long millis) {
        nowMillis += millis;
        apply(List.of());
    }

    /** Result that the last query read from the state while the log waited. */
    public synchronized Object lastRead() {
        return lastRead.orElseThrow();
    }

    /** Activates the newest rules, as the end of an upgrade does. */
    public synchronized void finalizeUpgrade() {
        raiseRules(RulesVersion.of(RulesVersion.latestNumber()));
    }

    public synchronized void setStateBudget(long bytes) {
        Command command = new Command.ChangePolicy(new PolicyChange.SetStateBudget(bytes), Requester.NONE);
        apply(List.of(new PendingCommand(command, CommandCallback.IGNORED)));
    }

    public synchronized void raiseRules(RulesVersion to) {
        apply(List.of(new PendingCommand(new Command.RaiseRules(to), CommandCallback.IGNORED)));
    }

    /** Every command that has reached the log. */
    public synchronized List<Command> commands() {
        return List.copyOf(logged);
    }

    public synchronized LogStatus status() {
        return new LogStatus(role, 7, leader, index, index, index, false, false);
    }

    @Override
    public void submit(QuotaKey quotaKey, Command command, Urgency urgency, CommandCallback commandCallback) {
        lastUrgency = urgency;
        Optional<CommandFailure> fails;
        synchronized (this) {
            fails = commandFailure;
            if (fails.isEmpty() && isHeldBack.test(command)) {
                waiting.add(new PendingCommand(command, commandCallback));
            } else if (fails.isEmpty()) {
                apply(List.of(new PendingCommand(command, commandCallback)));
            }
        }
        fails.ifPresent(commandCallback::failed);
    }

    private void apply(List<PendingCommand> group) {
        List<Change> changes = new ArrayList<>();
        EntryTimestamp entryTimestamp = new EntryTimestamp(new ClusterTime(nowMillis), 1_700_000_000_123L + nowMillis);
        List<Command> commands = group.stream().map(PendingCommand::command).toList();
        List<CommandResult> commandResults = machine.apply(entryTimestamp, commands, changes::add);
        logged.addAll(commands);
        index++;
        if (!isBehind) {
            own.apply(entryTimestamp, commands, known -> {});
            ownIndex = index;
        }
        if (!changes.isEmpty()) {
            // As on the thread that applies a real log: what a listener starts must not end with the submitting call.
            Context.ROOT.run(() -> listeners.forEach(listener -> listener.applied(index, changes)));
        }
        for (int i = 0; i < commandResults.size(); i++) {
            group.get(i).commandCallback().completed(index, commandResults.get(i));
        }
    }

    @Override
    public <T> void readLinearizable(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        Optional<CommandFailure> fails;
        synchronized (this) {
            fails = commandFailure;
        }
        fails.ifPresentOrElse(readCallback::failed, () -> read(machine, query, readCallback));
    }

    /** Sets the age of the state; empty: as after a restart. */
    public void setAge(Optional<Duration> newAge) {
        age = newAge;
    }

    @Override
    public Optional<Duration> ageOfState(LeaseStateMachine state) {
        return age;
    }

    @Override
    public <T> void readStale(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        read(own, query, readCallback);
    }

    @Override
    public synchronized StateCopy copyState() {
        return new StateCopy(index, machine.snapshot());
    }

    private <T> void read(LeaseStateMachine which, Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        T result;
        long at;
        synchronized (this) {
            result = query.apply(which);
            lastRead = Optional.of(result);
            at = which == own ? ownIndex : index;
        }
        readCallback.succeeded(at, result);
    }
}
