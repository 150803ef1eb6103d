package dev.coordinator.server.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.StateBudget;
import dev.coordinator.lease.StateSize;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Outbox of webhook events: an event is kept until every webhook has received it, and dropped ones are recorded as
 * missed.
 */
final class OutboxTest {

    private static final WebhookName PAGER = new WebhookName("pager");
    private static final WebhookName LEDGER = new WebhookName("ledger");
    private static final Change CHANGE = change("p");

    private final ManualTime time = new ManualTime();
    private final Outbox outbox = new Outbox(time);

    @Test
    void withoutAWebhookNoEventIsKept() {
        outbox.applied(1, List.of(CHANGE), DeliveryProgressUpdate.NONE);

        assertThat(outbox.snapshot()).isEqualTo(OutboxSnapshot.NONE);
        assertThat(outbox.events(ChangeId.NONE, 10)).isEmpty();
    }

    @Test
    void webhookReceivesEventsAfterTheEntryThatAddsIt() {
        outbox.applied(5, List.of(CHANGE), named(PAGER, DeliveryProgress.NONE));
        outbox.applied(6, List.of(CHANGE, change("q")), DeliveryProgressUpdate.NONE);

        assertThat(outbox.progress(PAGER)).contains(DeliveryProgress.from(5));
        assertThat(ids(ChangeId.NONE)).containsExactly(new ChangeId(6, 0), new ChangeId(6, 1));
        assertThat(ids(new ChangeId(6, 1))).containsExactly(new ChangeId(6, 1));
        assertThat(outbox.events(ChangeId.NONE, 1))
                .hasSize(1)
                .allMatch(queuedEvent -> queuedEvent.nanos() == time.nanoTime());
    }

    @Test
    void eventIsRemovedWhenEveryWebhookHasReceivedIt() {
        outbox.applied(1, List.of(), named(PAGER, DeliveryProgress.NONE));
        outbox.applied(2, List.of(), named(LEDGER, DeliveryProgress.NONE));
        outbox.applied(3, List.of(CHANGE), DeliveryProgressUpdate.NONE);
        outbox.applied(4, List.of(CHANGE), DeliveryProgressUpdate.NONE);

        outbox.applied(5, List.of(), named(PAGER, upTo(5)));
        assertThat(ids(ChangeId.NONE)).containsExactly(new ChangeId(3, 0), new ChangeId(4, 0));
        outbox.applied(6, List.of(), named(LEDGER, upTo(4)));

        assertThat(ids(ChangeId.NONE)).containsExactly(new ChangeId(4, 0));
    }

    @Test
    void outdatedProgressChangesNothing() {
        outbox.applied(1, List.of(), named(PAGER, DeliveryProgress.NONE));
        outbox.applied(2, List.of(), named(PAGER, upTo(9)));
        outbox.applied(3, List.of(), named(PAGER, upTo(4)));

        assertThat(outbox.progress(PAGER)).contains(upTo(9));
    }

    @Test
    void removedWebhookKeepsNoEvents() {
        outbox.applied(1, List.of(), named(PAGER, DeliveryProgress.NONE));
        outbox.applied(2, List.of(CHANGE), DeliveryProgressUpdate.NONE);

        outbox.applied(3, List.of(), new DeliveryProgressUpdate(new TreeMap<>(), new TreeSet<>(List.of(PAGER))));

        assertThat(outbox.snapshot()).isEqualTo(OutboxSnapshot.NONE);
        assertThat(outbox.events(ChangeId.NONE, 10)).isEmpty();
    }

    @Test
    void eventsUseAtMostAnEighthOfTheBudgetAlsoAfterASnapshot() {
        StateBudget budget = new StateBudget(8 * 10 * (StateSize.of(CHANGE) + 1), 0);
        outbox.applied(1, List.of(), named(PAGER, DeliveryProgress.NONE));
        outbox.applied(2, Collections.nCopies(30, CHANGE), DeliveryProgressUpdate.NONE);
        outbox.applied(3, Collections.nCopies(12, CHANGE), named(PAGER, upTo(2)));
        Outbox restored = new Outbox(time);
        restored.restore(outbox.snapshot());

        outbox.limitTo(budget);
        restored.limitTo(budget);

        assertThat(outbox.events(ChangeId.NONE, 100)).hasSize(10);
        assertThat(outbox.progress(PAGER).orElseThrow().isMissedNoticePending()).isTrue();
        assertThat(restored.snapshot()).isEqualTo(outbox.snapshot());
    }

    @Test
    void droppedEventsAreMissedOnlyByWebhooksThatHadNotReceivedThem() {
        outbox.applied(1, List.of(), named(PAGER, DeliveryProgress.NONE));
        outbox.applied(2, List.of(), named(LEDGER, DeliveryProgress.NONE));
        outbox.applied(3, Collections.nCopies(Outbox.MAX_EVENTS, CHANGE), DeliveryProgressUpdate.NONE);
        outbox.applied(
                4, List.of(), named(LEDGER, new DeliveryProgress(new ChangeId(3, 100), ChangeId.NONE, ChangeId.NONE)));

        outbox.applied(5, List.of(CHANGE, CHANGE), DeliveryProgressUpdate.NONE);

        ChangeId lastDropped = new ChangeId(3, 1);
        DeliveryProgress pager = outbox.progress(PAGER).orElseThrow();
        assertThat(pager).isEqualTo(new DeliveryProgress(lastDropped.next(), lastDropped, ChangeId.NONE));
        assertThat(pager.isMissedNoticePending()).isTrue();
        assertThat(outbox.progress(LEDGER).orElseThrow().isMissedNoticePending())
                .isFalse();
        assertThat(outbox.snapshot().events()).hasSize(Outbox.MAX_EVENTS);
        assertThat(ids(ChangeId.NONE)).first().isEqualTo(lastDropped.next());
    }

    @Test
    void outdatedProgressDoesNotHideDroppedEvents() {
        outbox.applied(1, List.of(), named(PAGER, DeliveryProgress.NONE));
        outbox.applied(2, Collections.nCopies(Outbox.MAX_EVENTS + 3, CHANGE), DeliveryProgressUpdate.NONE);

        outbox.applied(
                3,
                List.of(),
                named(PAGER, new DeliveryProgress(new ChangeId(2, 1), ChangeId.NONE, new ChangeId(2, 0))));

        assertThat(outbox.progress(PAGER))
                .contains(new DeliveryProgress(new ChangeId(2, 3), new ChangeId(2, 2), new ChangeId(2, 0)));
    }

    @Test
    void numberOfWebhooksIsLimited() {
        TreeMap<WebhookName, DeliveryProgress> many = new TreeMap<>();
        for (int i = 0; i < Outbox.MAX_WEBHOOKS + 1; i++) {
            many.put(new WebhookName("w" + (100 + i)), DeliveryProgress.NONE);
        }

        outbox.applied(1, List.of(), new DeliveryProgressUpdate(many, new TreeSet<>()));

        assertThat(outbox.webhooks()).hasSize(Outbox.MAX_WEBHOOKS).doesNotContain(many.lastKey());
    }

    @Test
    void snapshotRestoresTheOutbox() {
        outbox.applied(1, List.of(), named(PAGER, DeliveryProgress.NONE));
        outbox.applied(2, List.of(CHANGE), DeliveryProgressUpdate.NONE);
        time.advance(Duration.ofSeconds(2));
        Outbox other = new Outbox(time);
        other.applied(1, List.of(), named(LEDGER, DeliveryProgress.NONE));

        other.restore(outbox.snapshot());

        assertThat(other.snapshot()).isEqualTo(outbox.snapshot());
        assertThat(other.events(ChangeId.NONE, 10)).allMatch(queuedEvent -> queuedEvent.nanos() == time.nanoTime());
    }

    @Test
    void listenersReceiveEventsButNotProgress() {
        int[] calls = {0};
        outbox.setListener(() -> calls[0]++);

        outbox.applied(1, List.of(CHANGE), DeliveryProgressUpdate.NONE);
        outbox.applied(2, List.of(), named(PAGER, DeliveryProgress.NONE));
        assertThat(calls[0]).isZero();
        outbox.applied(3, List.of(CHANGE), DeliveryProgressUpdate.NONE);

        assertThat(calls[0]).isEqualTo(1);
    }

    private List<ChangeId> ids(ChangeId from) {
        return outbox.events(from, Integer.MAX_VALUE).stream()
                .map(queuedEvent -> queuedEvent.event().id())
                .toList();
    }

    private static DeliveryProgress upTo(long index) {
        return new DeliveryProgress(new ChangeId(index, 0), ChangeId.NONE, ChangeId.NONE);
    }

    private static DeliveryProgressUpdate named(WebhookName name, DeliveryProgress deliveryProgress) {
        return new DeliveryProgressUpdate(new TreeMap<>(Map.of(name, deliveryProgress)), new TreeSet<>());
    }

    private static Change change(String pool) {
        return new Change(
                new PoolName(pool),
                ChangeKind.PAUSED,
                new Trigger(ChangeCause.NONE, Requester.NONE, 0),
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                List.of());
    }
}
