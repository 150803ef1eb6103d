package dev.coordinator.server.membership;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.membership.UpgradePlan.KnownNodes;
import dev.coordinator.server.membership.UpgradeProgress.UpgradeHold;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finalizer of upgrades: on the leader, it activates the newest rules when its {@link UpgradePlan} is due and safe.
 * Decision record 0126 explains it. Thread-safe.
 *
 * <p>Each node counts its own time, and copies the latest hold from the others. The leader needs a recent report of every
 * node, so one node that knows a hold is enough.
 */
public final class UpgradeFinalizer {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeFinalizer.class);

    private static final int NEWEST = RulesVersion.latestNumber();

    /** A restart loses at most this much of the time. */
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);

    private final UpgradeFile file;
    private final StateReader state;
    private final CommandSubmitter log;
    private final BooleanSupplier leads;
    private final Supplier<KnownNodes> nodes;
    private final Executor files;
    private final Time time;
    private final long startedNanos;
    private final AtomicBoolean isProposing = new AtomicBoolean();
    private volatile int activeRules;
    private volatile Optional<PoolName> withoutJobRoom = Optional.empty();
    private volatile UpgradeHold hold;

    /** Belongs to the thread of the files. */
    private long savedNanos;

    /** @param files the thread that calls {@link #tick}; it may wait for a disk */
    public UpgradeFinalizer(
            UpgradeFile file,
            StateReader state,
            CommandSubmitter log,
            BooleanSupplier leads,
            Supplier<KnownNodes> nodes,
            Executor files,
            Time time) {
        this.file = file;
        this.state = state;
        this.log = log;
        this.leads = leads;
        this.nodes = nodes;
        this.files = files;
        this.time = time;
        this.startedNanos = time.nanoTime();
        this.savedNanos = startedNanos;
        this.hold = file.atStart().hold();
    }

    /** What this node reports to the others. Never blocks. */
    public UpgradeProgress progress() {
        return new UpgradeProgress(file.atStart().ranFor().plus(time.since(startedNanos)), hold);
    }

    /** The version of the rules that is in force; 0 until this node has applied its log. Never blocks. */
    public int activeRules() {
        return activeRules;
    }

    /** Empty if the newest rules are active, or this node can't tell yet. Never blocks. */
    public Optional<UpgradePlan> plan() {
        return plan(nodes);
    }

    private Optional<UpgradePlan> plan(Supplier<KnownNodes> known) {
        int active = activeRules;
        return active == 0 || active >= NEWEST
                ? Optional.empty()
                : Optional.of(UpgradePlan.of(active, withoutJobRoom, progress(), known.get()));
    }

    /** To be called every second, and as soon as the log is open. */
    public void tick() {
        if (activeRules() >= NEWEST) {
            return;
        }
        read(LeaseStateMachine::rules, rules -> activeRules = rules.number());
        read(LeaseStateMachine::poolWithoutJobRoom, pool -> withoutJobRoom = pool);
        KnownNodes known = nodes.get();
        UpgradeHold before = hold;
        hold = known.others().values().stream()
                .flatMap(info -> info.upgrade().stream())
                .map(UpgradeProgress::hold)
                .filter(other -> UpgradeHold.ORDER.compare(other, before) > 0)
                .max(UpgradeHold.ORDER)
                .orElse(before);
        if (!hold.equals(before) || file.isOutdated() || time.since(savedNanos).compareTo(SAVE_INTERVAL) >= 0) {
            save();
        }
        if (leads.getAsBoolean()
                && plan(() -> known)
                        .filter(plan -> plan.isDue() && plan.isSafe())
                        .isPresent()) {
            propose();
        }
    }

    /**
     * Holds the upgrade, or ends the hold. Completes when the decision is on this node's disk.
     *
     * @param logIndex of a linearizable read that began after the operator's request
     */
    public CompletableFuture<Void> setHold(long logIndex, boolean isHeld) {
        UpgradeHold next = new UpgradeHold(logIndex, isHeld ? NEWEST : 0);
        return CompletableFuture.runAsync(
                () -> {
                    if (logIndex >= hold.logIndex()) {
                        try {
                            file.save(new UpgradeProgress(progress().ranFor(), next));
                        } catch (IOException failed) {
                            throw new UncheckedIOException(failed);
                        }
                        hold = next;
                    }
                },
                files);
    }

    private <T> void read(Function<LeaseStateMachine, T> query, Consumer<T> receiver) {
        state.readStale(query, ReadCallback.of((_, value) -> receiver.accept(value), _ -> {
            // The next tick reads again.
        }));
    }

    private void save() {
        savedNanos = time.nanoTime();
        try {
            file.save(progress());
        } catch (IOException failed) {
            LOG.warn("event=upgrade-not-saved why=\"{}\"", failed.toString());
        }
    }

    private void propose() {
        if (!isProposing.compareAndSet(false, true)) {
            return;
        }
        log.submit(QuotaKey.LEADER, new Command.RaiseRules(RulesVersion.of(NEWEST)), new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult result) {
                LOG.info("event=upgrade-finalized rules={} index={}", NEWEST, logIndex);
            }

            @Override
            public void failed(CommandFailure failure) {
                isProposing.set(false);
            }
        });
    }
}
