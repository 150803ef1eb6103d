package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import dev.coordinator.server.signing.KeyRing.PublishedKey;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Replication of the public keys of fencing tokens: all nodes trust the same keys, also after restarts. */
final class KeyReplicationTest {

    private static final ProposedKey KEY =
            new ProposedKey(new NodeId("n2"), 0, new VerificationKey("x".repeat(43), "y".repeat(43)));

    private final PipelineFixture leader = PipelineFixture.leading();
    private final PipelineFixture follower = PipelineFixture.following();

    @Test
    void keyOfAFollowerIsPublishedByTheLeader() throws IOException {
        follower.log.follows("n1", 1);

        follower.commandPipeline.publishKey(KEY);
        leader.peers.ask(follower.peers.sent.remove().request);
        leader.log.commitAll(leader.replica);
        follow();

        assertThat(leader.keys.ring().keys()).extracting(PublishedKey::proposed).containsExactly(KEY);
        assertThat(follower.keys.ring()).isEqualTo(leader.keys.ring());
        assertThat(follower.snapshot()).isEqualTo(leader.snapshot());
    }

    @Test
    void leaderPublishesItsOwnKey() {
        leader.commandPipeline.publishKey(KEY);
        leader.log.commitAll(leader.replica);

        assertThat(leader.keys.ring().validAt(ClusterTime.ZERO)).hasSize(1);
    }

    @Test
    void snapshotIncludesTheKeys() throws IOException {
        leader.commandPipeline.proposeKeyUpdate(new KeyUpdate.Proposed(KEY), UpdateCallback.IGNORED);
        leader.log.commitAll(leader.replica);

        follower.replica.installSnapshot(9, new ByteArrayInputStream(leader.snapshot()));

        assertThat(follower.keys.ring().keys()).isNotEmpty();
        assertThat(follower.snapshot()).isEqualTo(leader.snapshot());
    }

    @Test
    void rotationCallbackRunsOnceItIsCommitted() {
        RecordingKeyUpdateCallback callback = new RecordingKeyUpdateCallback();

        leader.commandPipeline.proposeKeyUpdate(new KeyUpdate.Rotation(true), callback);
        assertThat(callback.outcome).isEmpty();

        leader.log.commitAll(leader.replica);
        assertThat(callback.outcome).isEqualTo("applied");
        assertThat(leader.keys.ring().generation()).isEqualTo(1);
    }

    @Test
    void followerRotatesNoKeys() {
        RecordingKeyUpdateCallback callback = new RecordingKeyUpdateCallback();

        follower.commandPipeline.proposeKeyUpdate(new KeyUpdate.Rotation(true), callback);

        assertThat(callback.outcome).isEqualTo("NO_LEADER");
        assertThat(follower.log.waiting()).isZero();
    }

    private static final class RecordingKeyUpdateCallback implements UpdateCallback {

        private String outcome = "";

        @Override
        public void applied(boolean inForce) {
            outcome += "applied";
        }

        @Override
        public void failed(CommandFailure commandFailure) {
            outcome += commandFailure;
        }
    }

    private void follow() {
        long index = 1;
        for (byte[] entry : leader.log.committed()) {
            follower.replica.apply(index++, entry, Optional.empty());
        }
    }
}
