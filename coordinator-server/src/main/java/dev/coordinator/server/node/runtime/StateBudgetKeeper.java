package dev.coordinator.server.node.runtime;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.StateBudget;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.server.replication.Urgency;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeper of the {@link StateBudget}: on the leader, it makes the budget follow the smallest heap of the nodes. */
final class StateBudgetKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(StateBudgetKeeper.class);

    private final StateReader state;
    private final CommandSubmitter log;
    private final BooleanSupplier leads;
    private final Supplier<Set<NodeId>> nodes;
    private final Supplier<Map<NodeId, Long>> heaps;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /** @param heaps in bytes, of this node and of those that have responded lately */
    StateBudgetKeeper(
            StateReader state,
            CommandSubmitter log,
            BooleanSupplier leads,
            Supplier<Set<NodeId>> nodes,
            Supplier<Map<NodeId, Long>> heaps) {
        this.state = state;
        this.log = log;
        this.leads = leads;
        this.nodes = nodes;
        this.heaps = heaps;
    }

    /**
     * Returns the budget that the cluster should have instead of its current one, if any. A node that doesn't respond may
     * have the smallest heap, so the budget rises only if all heaps are known.
     */
    static OptionalLong nextBudget(StateBudget current, Set<NodeId> nodes, Map<NodeId, Long> heaps) {
        long bytes = StateBudget.bytesForHeap(Collections.min(heaps.values()));
        boolean changes = !current.isSet()
                || bytes < current.bytes()
                || (bytes > current.bytes() && heaps.keySet().containsAll(nodes));
        return changes ? OptionalLong.of(bytes) : OptionalLong.empty();
    }

    /** To be called every second. */
    void tick() {
        if (!leads.getAsBoolean() || !isBusy.compareAndSet(false, true)) {
            return;
        }
        state.readStale(
                machine -> machine.policy().stateBudget(),
                ReadCallback.of(
                        (_, current) -> nextBudget(current, nodes.get(), heaps.get())
                                .ifPresentOrElse(this::propose, () -> isBusy.set(false)),
                        _ -> isBusy.set(false)));
    }

    private void propose(long bytes) {
        Command command = new Command.ChangePolicy(new PolicyChange.SetStateBudget(bytes), Requester.NONE);
        log.submit(QuotaKey.LEADER, command, Urgency.NOW, new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult result) {
                LOG.info("event=state-budget-set bytes={} index={}", bytes, logIndex);
                isBusy.set(false);
            }

            @Override
            public void failed(CommandFailure failure) {
                isBusy.set(false);
            }
        });
    }
}
