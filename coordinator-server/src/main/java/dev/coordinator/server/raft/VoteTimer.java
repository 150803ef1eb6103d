package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import java.lang.reflect.Field;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Timer that ends a candidacy as JRaft's own does, but not while {@link SlowVotes} awaits a vote, and after the node's current election timeout. JRaft has no option
 * for the duration of a candidacy, so this replaces a private field.
 */
final class VoteTimer extends RepeatedTimer {

    private static final String NAME = "JRaft-VoteTimer";

    private final Node node;
    private final RepeatedTimer original;
    private final SlowVotes votes;

    private VoteTimer(Node node, RepeatedTimer original, SlowVotes votes) {
        super(NAME, original.getTimeoutMs(), JRaftUtils.raftTimerFactory().getVoteTimer(true, NAME));
        this.node = node;
        this.original = original;
        this.votes = votes;
    }

    /** To be called within {@link Node#init}, when the node has created its timers and has started none. */
    static void install(Node node, SlowVotes votes) {
        try {
            Field field = NodeImpl.class.getDeclaredField("voteTimer");
            field.setAccessible(true);
            field.set(node, new VoteTimer(node, (RepeatedTimer) field.get(node), votes));
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("this version of JRaft has no vote timer", changed);
        }
    }

    @Override
    protected void onTrigger() {
        // isLeader waits for the node's lock, which a candidate holds until it has stored its vote and sent its
        // requests.
        if (!node.isLeader(true) && !votes.isAwaitingVote()) {
            original.run(); // It was never started, so it runs once.
        }
    }

    @Override
    protected int adjustTimeout(int timeoutMillis) {
        return Math.toIntExact(votes.candidacyTime().toMillis())
                + ThreadLocalRandom.current().nextInt(node.getRaftOptions().getMaxElectionDelayMs());
    }

    @Override
    public void destroy() {
        super.destroy();
        original.destroy();
    }
}
