package dev.coordinator.server.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a webhook's receiver is sent, and when. The first entry adds the webhook, so events begin with entry 2. */
final class WebhookDispatcherTest {

    private static final Duration LONG = Duration.ofMinutes(2);

    @Test
    void eventsOfOnePoolAreSentOneAfterTheOther() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(8);
        dispatcherFixture.decide("a", "b", "a");
        dispatcherFixture.decide("a");

        assertThat(dispatcherFixture.open()).containsExactlyInAnyOrder("a@2-0", "b@2-1");
        dispatcherFixture.respond("a@2-0", 200);
        assertThat(dispatcherFixture.open()).containsExactlyInAnyOrder("b@2-1", "a@2-2");
        dispatcherFixture.respond("a@2-2", 204);
        dispatcherFixture.respond("a@3-0", 200);

        assertThat(dispatcherFixture.open()).containsExactly("b@2-1");
    }

    @Test
    void concurrentRequestsAreLimited() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(2);

        dispatcherFixture.decide("a", "b", "c");

        assertThat(dispatcherFixture.open()).containsExactly("a@2-0", "b@2-1");
        dispatcherFixture.respond("b@2-1", 200);
        assertThat(dispatcherFixture.open()).containsExactly("a@2-0", "c@2-2");
    }

    @Test
    void onlySelectedEventsAreSentAndTheOthersCauseNoDelay() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading("c,a*", List.of(ChangeKind.PAUSED), 8);
        dispatcherFixture.decide("b", "ab", "ba");

        assertThat(dispatcherFixture.open()).containsExactly("ab@2-1");
        dispatcherFixture.respond("ab@2-1", 200);

        assertThat(dispatcherFixture.webhookDispatcher.progress().next()).isEqualTo(new ChangeId(2, 3));
    }

    @Test
    void failedEventIsRetriedWithIncreasingDelaysBeforeLaterOnesOfItsPool() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("a", "a");
        Duration before = Duration.ZERO;
        for (int i = 0; i < 5; i++) {
            dispatcherFixture.respond("a@2-0", i % 2 == 0 ? 503 : 404);
            assertThat(dispatcherFixture.open()).isEmpty();
            Duration pause = dispatcherFixture.timeToWakeup().orElseThrow();
            assertThat(pause).isGreaterThan(before.dividedBy(2)).isLessThanOrEqualTo(Duration.ofMinutes(1));
            before = pause;
            dispatcherFixture.advance(pause);
            assertThat(dispatcherFixture.open()).containsExactly("a@2-0");
        }
        dispatcherFixture.respond("a@2-0", 200);

        assertThat(dispatcherFixture.open()).containsExactly("a@2-1");
        assertThat(dispatcherFixture.metered("tried FAILED")).hasSize(5);
    }

    @Test
    void undeliverableEventDoesNotDelayOtherPools() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("poison", "b", "c");
        dispatcherFixture.respond("poison@2-0", 500);
        dispatcherFixture.advance(dispatcherFixture.timeToWakeup().orElseThrow());

        dispatcherFixture.respond("b@2-1", 200);
        dispatcherFixture.respond("c@2-2", 200);

        assertThat(dispatcherFixture.sent).containsExactly("poison@2-0", "b@2-1", "c@2-2", "poison@2-0");
        assertThat(dispatcherFixture.webhookDispatcher.progress().next()).isEqualTo(new ChangeId(2, 0));
    }

    @Test
    void failingReceiverIsSentOneRequestAtATime() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(4);
        dispatcherFixture.decide("a", "b", "c", "d", "e");
        dispatcherFixture.respondToAll(503, 4);
        assertThat(dispatcherFixture.open()).isEmpty();
        assertThat(dispatcherFixture.webhookDispatcher.status().failing()).isTrue();

        dispatcherFixture.advance(LONG);
        assertThat(dispatcherFixture.open()).hasSize(1);
        dispatcherFixture.respondToAll(200, 1);

        assertThat(dispatcherFixture.open()).hasSize(4);
        assertThat(dispatcherFixture.webhookDispatcher.status().failing()).isFalse();
        assertThat(dispatcherFixture.webhookDispatcher.status().failure()).isEmpty();
    }

    @Test
    void concurrentFailuresCountOnce() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(8);
        dispatcherFixture.decide("a", "b", "c", "d", "e", "f", "g", "h");

        dispatcherFixture.respondToAll(503, 8);

        assertThat(dispatcherFixture.timeToWakeup().orElseThrow()).isLessThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void retryDelayRequestedByTheReceiverIsRespected() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("a");

        dispatcherFixture.respond("a@2-0", DeliveryResult.ofStatus(429, Duration.ofSeconds(90)));
        assertThat(dispatcherFixture.timeToWakeup()).contains(Duration.ofSeconds(90));
        dispatcherFixture.advance(Duration.ofSeconds(90));
        dispatcherFixture.respond("a@2-0", DeliveryResult.ofStatus(503, Duration.ofDays(1)));

        assertThat(dispatcherFixture.timeToWakeup()).contains(Duration.ofMinutes(5));
    }

    @Test
    void eventThatTheReceiverRejectsForGoodIsADeadLetterAtOnce() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("a", "a");

        dispatcherFixture.respond("a@2-0", 422);

        assertThat(dispatcherFixture.open()).containsExactly("a@2-1");
        assertThat(dispatcherFixture.metered("dead")).containsExactly("dead REFUSED");
        assertThat(dispatcherFixture.webhookDispatcher.status().failure()).contains("status 422");
        assertThat(dispatcherFixture.webhookDispatcher.progress().missedUpTo()).isEqualTo(ChangeId.NONE);
    }

    @Test
    void eventRetriedForTooLongIsADeadLetterAndTheReceiverIsNotifiedThatItMissedIt() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("a", "b", "a");
        dispatcherFixture.respond("a@2-0", 503);
        dispatcherFixture.advance(Duration.ofMinutes(11));

        dispatcherFixture.respond(dispatcherFixture.open().get(0), 503);
        assertThat(dispatcherFixture.metered("dead")).containsExactly("dead TOO_OLD", "dead TOO_OLD", "dead TOO_OLD");
        assertThat(dispatcherFixture.webhookDispatcher.status().queued()).isZero();
        assertThat(dispatcherFixture.webhookDispatcher.progress())
                .isEqualTo(new DeliveryProgress(new ChangeId(2, 3), new ChangeId(2, 2), ChangeId.NONE));

        dispatcherFixture.decide("a");
        dispatcherFixture.advance(LONG);
        assertThat(dispatcherFixture.open()).containsExactly("missed@2-2");
        dispatcherFixture.respond("missed@2-2", 200);
        assertThat(dispatcherFixture.open()).containsExactly("a@3-0");
        assertThat(dispatcherFixture.webhookDispatcher.progress().missedNoticeSentUpTo())
                .isEqualTo(new ChangeId(2, 2));
    }

    @Test
    void failedMissedNoticeIsRetried() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("a");
        dispatcherFixture.advance(Duration.ofMinutes(11));
        dispatcherFixture.respond("a@2-0", 503);
        dispatcherFixture.advance(LONG);

        dispatcherFixture.respond("missed@2-0", 500);
        dispatcherFixture.advance(LONG);
        dispatcherFixture.respond("missed@2-0", 200);

        assertThat(dispatcherFixture.webhookDispatcher.progress().isMissedNoticePending())
                .isFalse();
        assertThat(dispatcherFixture.open()).isEmpty();
    }

    @Test
    void receiverThatIsGoneReceivesNothingUntilTheNextLeader() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(2);
        dispatcherFixture.decide("a", "b", "c");
        dispatcherFixture.respond("a@2-0", 410);
        dispatcherFixture.respond("b@2-1", 200);
        dispatcherFixture.decide("d");
        dispatcherFixture.advance(LONG);
        assertThat(dispatcherFixture.open()).isEmpty();
        assertThat(dispatcherFixture.metered("dead")).hasSize(4).containsOnly("dead GONE");
        dispatcherFixture.report();

        dispatcherFixture.webhookDispatcher = dispatcherFixture.another();
        dispatcherFixture.lead();

        assertThat(dispatcherFixture.open()).containsExactly("missed@3-0");
    }

    @Test
    void nextLeaderContinuesFromTheReplicatedProgressAndRepeatsAFewEvents() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("a", "b", "c");
        dispatcherFixture.respond("a@2-0", 200);
        dispatcherFixture.report();
        dispatcherFixture.respond("b@2-1", 200);

        dispatcherFixture.webhookDispatcher.stop();
        dispatcherFixture.webhookDispatcher = dispatcherFixture.another();
        dispatcherFixture.lead();

        assertThat(dispatcherFixture.open()).contains("b@2-1").doesNotContain("a@2-0");
    }

    @Test
    void responseToAnEarlierLeadershipIsIgnored() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("a", "a");
        dispatcherFixture.webhookDispatcher.stop();
        dispatcherFixture.lead();
        assertThat(dispatcherFixture.open()).containsExactly("a@2-0", "a@2-0");

        dispatcherFixture.respond("a@2-0", 200);

        assertThat(dispatcherFixture.open()).containsExactly("a@2-0");
        assertThat(dispatcherFixture.webhookDispatcher.progress().next()).isEqualTo(new ChangeId(2, 0));
    }

    @Test
    void eventsDroppedBeforeTheyWereReadAreReportedAsMissed() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide(Collections.nCopies(Outbox.MAX_EVENTS + WebhookDispatcher.MAX_QUEUED, "a")
                .toArray(String[]::new));
        assertThat(dispatcherFixture.webhookDispatcher.status().queued()).isEqualTo(WebhookDispatcher.MAX_QUEUED);

        assertThat(dispatcherFixture.open()).containsExactly("missed@2-" + (WebhookDispatcher.MAX_QUEUED - 1));
        dispatcherFixture.respond(dispatcherFixture.open().get(0), 200);

        assertThat(dispatcherFixture.open()).containsExactly("a@2-" + WebhookDispatcher.MAX_QUEUED);
        assertThat(dispatcherFixture.metered("missed")).hasSize(1);
    }

    @Test
    void queuedEventsAreLimitedAndTheOthersFollow() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        String[] many = new String[WebhookDispatcher.MAX_QUEUED + 500];
        for (int i = 0; i < many.length; i++) {
            many[i] = "p" + i;
        }
        dispatcherFixture.decide(many);
        assertThat(dispatcherFixture.webhookDispatcher.status().queued()).isEqualTo(WebhookDispatcher.MAX_QUEUED);

        dispatcherFixture.respondToAll(200, many.length);

        assertThat(new HashSet<>(dispatcherFixture.sent)).hasSize(many.length);
        assertThat(dispatcherFixture.webhookDispatcher.status().queued()).isZero();
        assertThat(dispatcherFixture.webhookDispatcher.progress().next()).isEqualTo(new ChangeId(2, many.length));
    }

    @Test
    void lagIsTheAgeOfTheOldestEvent() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        assertThat(dispatcherFixture.webhookDispatcher.status().oldestNanos()).isZero();
        dispatcherFixture.decide("a");
        dispatcherFixture.advance(Duration.ofSeconds(3));
        dispatcherFixture.decide("b");

        assertThat(dispatcherFixture.webhookDispatcher.status().oldestNanos())
                .isEqualTo(Duration.ofSeconds(3).toNanos());
        assertThat(dispatcherFixture.webhookDispatcher.status().queued()).isEqualTo(2);
    }

    @Test
    void idsAreUniquePerClusterAndWebhookAndStableAcrossRetries() {
        DispatcherFixture dispatcherFixture = DispatcherFixture.leading(1);
        dispatcherFixture.decide("a");
        String first = dispatcherFixture.inFlight.get(0).webhookMessage().id();
        dispatcherFixture.respond("a@2-0", 500);
        dispatcherFixture.advance(LONG);

        assertThat(List.of(
                        first,
                        dispatcherFixture.inFlight.get(0).webhookMessage().id()))
                .containsExactly("c1-pager-2-0", "c1-pager-2-0");
    }
}
