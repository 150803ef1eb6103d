package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.ChangeId;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.outbox.Outbox.QueuedEvent;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Replication of undelivered webhook events: all nodes have the same ones, also after restarts. */
final class OutboxReplicationTest {

    private static final WebhookName PAGER = new WebhookName("pager");

    private final PipelineFixture leader = PipelineFixture.leading();
    private final PipelineFixture follower = PipelineFixture.following();

    @Test
    void everyNodeHasTheUndeliveredEvents() {
        leader.commandPipeline.proposeDeliveryProgress(named(DeliveryProgress.NONE));
        leader.log.commitAll(leader.replica);
        leader.submit(PipelineFixture.checkIn("p", "a"));
        leader.log.commitAll(leader.replica);

        follow();

        assertThat(leader.outbox.snapshot().events()).isNotEmpty();
        assertThat(leader.outbox.snapshot().events().stream().map(event -> event.change()))
                .containsExactlyElementsOf(leader.changes);
        assertThat(follower.outbox.snapshot()).isEqualTo(leader.outbox.snapshot());
    }

    @Test
    void deliveredEventsAreRemovedEverywhere() throws IOException {
        leader.commandPipeline.proposeDeliveryProgress(named(DeliveryProgress.NONE));
        leader.submit(PipelineFixture.checkIn("p", "a"));
        leader.log.commitAll(leader.replica);
        List<QueuedEvent> all = leader.outbox.events(ChangeId.NONE, 100);
        ChangeId behind = all.get(all.size() - 1).event().id().next();

        leader.commandPipeline.proposeDeliveryProgress(
                named(new DeliveryProgress(behind, ChangeId.NONE, ChangeId.NONE)));
        leader.log.commitAll(leader.replica);
        follow();

        assertThat(leader.outbox.snapshot().events()).isEmpty();
        assertThat(follower.outbox.snapshot()).isEqualTo(leader.outbox.snapshot());
        assertThat(follower.snapshot()).isEqualTo(leader.snapshot());
    }

    @Test
    void snapshotIncludesTheOutbox() throws IOException {
        leader.commandPipeline.proposeDeliveryProgress(named(DeliveryProgress.NONE));
        leader.submit(PipelineFixture.checkIn("p", "a"));
        leader.log.commitAll(leader.replica);

        follower.replica.installSnapshot(9, new ByteArrayInputStream(leader.snapshot()));

        assertThat(follower.outbox.snapshot().events()).isNotEmpty();
        assertThat(follower.outbox.snapshot()).isEqualTo(leader.outbox.snapshot());
        assertThat(follower.snapshot()).isEqualTo(leader.snapshot());
    }

    @Test
    void followerProposesNoDeliveryProgress() {
        follower.commandPipeline.proposeDeliveryProgress(named(DeliveryProgress.NONE));

        assertThat(follower.log.waiting()).isZero();
    }

    @Test
    void withoutWebhooksNoEventIsKept() {
        leader.submit(PipelineFixture.checkIn("p", "a"));
        leader.log.commitAll(leader.replica);

        assertThat(leader.changes).isNotEmpty();
        assertThat(leader.outbox.snapshot()).isEqualTo(OutboxSnapshot.NONE);
    }

    private void follow() {
        long index = 1;
        for (byte[] entry : leader.log.committed()) {
            follower.replica.apply(index++, entry, Optional.empty());
        }
    }

    private static DeliveryProgressUpdate named(DeliveryProgress deliveryProgress) {
        return new DeliveryProgressUpdate(new TreeMap<>(Map.of(PAGER, deliveryProgress)), new TreeSet<>());
    }
}
