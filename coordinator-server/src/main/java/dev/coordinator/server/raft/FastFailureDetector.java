package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detector of a dead leader by its closed connection: starts the election sooner when the connection on which the
 * leader sent entries closes, as happens immediately when its process dies.
 *
 * <p>Without this, followers detect a dead leader by its silence: a follower checks once per election timeout, and
 * treats a leader that was silent for that long as lost, so detection needs up to two timeouts. After the connection
 * has closed, the follower checks after a quarter of the timeout, and a quarter's silence is sufficient, until there
 * is a leader or one timeout has passed. The election itself is unchanged: a candidate asks the others first, and they
 * reject it as long as they receive messages from the leader. So a leader that lost one connection, but is alive,
 * remains leader.
 *
 * <p>The survivors check one after another. Otherwise they would often split the vote and need another round.
 */
final class FastFailureDetector {

    private static final Logger LOG = LoggerFactory.getLogger(FastFailureDetector.class);
    /** Fraction of the election timeout. Checks are spread by an eighth, and an election takes time too. */
    private static final int TIMEOUT_DIVISOR = 4;

    private final PeerId self;
    private final Supplier<List<PeerId>> members;
    private final CurrentLeader currentLeader;
    private final ElectionTimeout electionTimeout;
    private final LeaderTimeouts leaderTimeouts;
    private final Executor executor;
    private final Time time;
    private boolean shortened;

    /** Sets how this node watches its leader. May block on the lock of the JRaft node. */
    @FunctionalInterface
    interface LeaderTimeouts {
        /**
         * Replaces the timeouts.
         *
         * @param checkInterval interval of the checks, and time until the next one
         * @param maxSilence how long a leader must have been silent to be treated as lost
         */
        void set(Duration checkInterval, Duration maxSilence);
    }

    /**
     * Subscribes to {@code currentLeader}.
     *
     * @param members in the same order on all nodes
     * @param executor runs what may block on the lock of the JRaft node; never rejects
     */
    FastFailureDetector(
            PeerId self,
            Supplier<List<PeerId>> members,
            CurrentLeader currentLeader,
            ElectionTimeout electionTimeout,
            LeaderTimeouts leaderTimeouts,
            Executor executor,
            Time time) {
        this.time = time;
        this.self = self;
        this.members = members;
        this.currentLeader = currentLeader;
        this.electionTimeout = electionTimeout;
        this.leaderTimeouts = leaderTimeouts;
        this.executor = executor;
        currentLeader.onKnown(() -> executor.execute(this::restoreTimeouts));
    }

    /** Called when a connection on which {@code node} sent entries has closed. */
    void connectionClosed(String node) {
        PeerId sender = new PeerId();
        if (sender.parse(node)) {
            executor.execute(() -> shortenTimeouts(sender));
        }
    }

    private synchronized void shortenTimeouts(PeerId lostLeader) {
        if (lostLeader.equals(self)
                || currentLeader.current().filter(lostLeader::equals).isEmpty()) {
            return;
        }
        shortened = true;
        Duration timeout = electionTimeout.current().dividedBy(TIMEOUT_DIVISOR);
        leaderTimeouts.set(timeout.multipliedBy(1 + survivorsBefore(lostLeader)), timeout);
        LOG.info("event=leader-connection-closed leader={}", lostLeader.getEndpoint());
        var _ = time.schedule(electionTimeout.current(), () -> executor.execute(this::restoreTimeouts));
    }

    /** Called when the election timeout has changed. */
    void timeoutChanged() {
        executor.execute(this::setUsualTimeouts);
    }

    /** Over slow links a follower checks as often as on one network, so it needs little more than one timeout. */
    private synchronized void setUsualTimeouts() {
        if (!shortened) {
            leaderTimeouts.set(electionTimeout.base(), electionTimeout.current());
        }
    }

    /** How many surviving nodes check before this one. */
    private long survivorsBefore(PeerId lostLeader) {
        return members.get().stream()
                .takeWhile(member -> !member.equals(self))
                .filter(member -> !member.equals(lostLeader))
                .count();
    }

    private synchronized void restoreTimeouts() {
        if (shortened) {
            shortened = false;
            setUsualTimeouts();
        }
    }
}
