package dev.coordinator.server.membership;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.replication.ActiveRules;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gate in front of the log that passes commands only once the cluster uses at least {@link #VERSION} of the rules. So no
 * other code has to adapt a command to older rules. Thread-safe and non-blocking.
 *
 * <p>It raises older rules at once, also if the upgrade is held, and also on a follower: a leader of {@link #RELEASE}
 * appends the forwarded command. It never raises them while a node reports that it doesn't support them, because that
 * node would stop. This node then serves no command, but still votes, and passes on those of other nodes if it leads.
 */
public final class RulesFloor implements CommandSubmitter {

    /** The oldest release with which this one works. */
    public static final String RELEASE = "2.0.0";

    /** The newest rules of {@link #RELEASE}. */
    public static final RulesVersion VERSION = RulesVersion.V10;

    /** Several rounds of status requests. After that, a node that is down must not keep the others from serving. */
    static final Duration WAIT_FOR_SILENT_NODES = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RulesFloor.class);

    private final NodeId self;
    private final CommandSubmitter log;
    private final ActiveRules rules;
    private final Supplier<Roster> roster;
    private final Supplier<Map<NodeId, Integer>> newestRules;
    private final Time time;

    /** Those that wait for the raise in flight; empty if there is none. Guarded by this. */
    private final List<WaitingCommand> waiters = new ArrayList<>();

    /** When this node has started, or has last seen an older one. Guarded by this. */
    private long lastDoubtNanos;

    /** Why the last attempt has not raised the rules; empty if nothing prevented it. */
    private volatile String obstacle = "";

    private record WaitingCommand(Consumer<CommandFailure> onFailure, Runnable next) {}

    /** @param newestRules the newest version that each other node supports, if it has responded lately */
    public RulesFloor(
            NodeId self,
            CommandSubmitter log,
            StateReader state,
            Supplier<Roster> roster,
            Supplier<Map<NodeId, Integer>> newestRules,
            Time time) {
        this.self = self;
        this.log = log;
        this.rules = new ActiveRules(state);
        this.roster = roster;
        this.newestRules = newestRules;
        this.time = time;
        this.lastDoubtNanos = time.nanoTime();
    }

    @Override
    public void submit(QuotaKey quotaKey, Command command, Urgency urgency, CommandCallback callback) {
        if (rules.isAtLeast(VERSION)) {
            log.submit(quotaKey, command, urgency, callback);
        } else {
            reach(new WaitingCommand(callback::failed, () -> log.submit(quotaKey, command, urgency, callback)));
        }
    }

    /** Whether the cluster uses older rules, and this node must not raise them at present. */
    public boolean isBlocked() {
        return !obstacle.isEmpty() && !rules.isAtLeast(VERSION);
    }

    /** Raises the rules if this node has applied older ones. To be called at least once a second. */
    public void tick() {
        rules.readVersion(VERSION, false, _ -> {}, () -> {
            if (rules.isKnown()) {
                reach(new WaitingCommand(_ -> {}, () -> {}));
            }
        });
    }

    private void reach(WaitingCommand waiter) {
        rules.readVersion(VERSION, true, waiter.onFailure(), () -> {
            if (rules.isAtLeast(VERSION)) {
                waiter.next().run();
            } else if (!mayRaise()) {
                waiter.onFailure().accept(CommandFailure.NODE_STALLED);
            } else if (addAsFirst(waiter)) {
                raise();
            }
        });
    }

    private synchronized boolean mayRaise() {
        String found = findObstacle();
        if (!found.isEmpty() && !found.equals(obstacle)) {
            LOG.warn("event=rules-not-raised rules={} why=\"{}\"", VERSION.number(), found);
        }
        obstacle = found;
        return found.isEmpty();
    }

    /** A silent node may be an older one, and would stop at the new rules. So the others must be a quorum. */
    private String findObstacle() {
        Roster nodes = roster.get();
        Map<NodeId, Integer> newest = newestRules.get();
        List<NodeId> others = nodes.members().keySet().stream()
                .filter(node -> !node.equals(self))
                .toList();
        List<NodeId> older = others.stream()
                .filter(node -> newest.containsKey(node) && newest.get(node) < VERSION.number())
                .toList();
        if (!older.isEmpty()) {
            lastDoubtNanos = time.nanoTime();
            return "upgrade these nodes to " + RELEASE + ": " + older;
        }
        List<NodeId> silent =
                others.stream().filter(node -> !newest.containsKey(node)).toList();
        boolean hasWaited = time.since(lastDoubtNanos).compareTo(WAIT_FOR_SILENT_NODES) >= 0;
        return silent.isEmpty() || (hasWaited && hasQuorumWithout(silent, nodes))
                ? ""
                : "the release of these nodes is unknown: " + silent;
    }

    private static boolean hasQuorumWithout(List<NodeId> silent, Roster nodes) {
        List<NodeId> voters = nodes.members().values().stream()
                .filter(node -> node.state() != MemberState.JOINING)
                .map(ClusterMember::id)
                .toList();
        return 2 * voters.stream().filter(silent::contains).count() < voters.size();
    }

    private void raise() {
        log.submit(QuotaKey.LEADER, new Command.RaiseRules(VERSION), new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult result) {
                rules.committed(VERSION);
                LOG.info("event=upgrade-finalized rules={} index={}", VERSION.number(), logIndex);
                takeWaiters().forEach(waiter -> waiter.next().run());
            }

            @Override
            public void failed(CommandFailure failure) {
                // Whatever has become of the raise, the commands of the waiters were not sent.
                CommandFailure ofWaiters = failure.isRetrySafe() ? failure : CommandFailure.NO_LEADER;
                takeWaiters().forEach(waiter -> waiter.onFailure().accept(ofWaiters));
            }
        });
    }

    private synchronized boolean addAsFirst(WaitingCommand waiter) {
        waiters.add(waiter);
        return waiters.size() == 1;
    }

    private synchronized List<WaitingCommand> takeWaiters() {
        List<WaitingCommand> taken = List.copyOf(waiters);
        waiters.clear();
        return taken;
    }
}
