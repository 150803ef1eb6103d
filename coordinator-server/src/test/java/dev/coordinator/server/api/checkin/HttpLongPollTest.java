package dev.coordinator.server.api.checkin;

import static dev.coordinator.server.api.HttpNode.json;
import static dev.coordinator.server.api.HttpNode.message;
import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.HttpNode;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Check-ins over HTTP that wait for a change (long polling). */
final class HttpLongPollTest {

    private static final String A = "/v1/pools/orders/instances/a:checkIn";
    private static final String B = "/v1/pools/orders/instances/b:checkIn";
    private static final String C = "/v1/pools/orders/instances/c:checkIn";
    private static final String WAIT = "?wait=60s";

    private TestNode node;
    private HttpNode http;
    private int sequenceOfC = 1;

    @BeforeEach
    void start() throws Exception {
        node = TestNode.start();
        http = new HttpNode(node);
        http.post(A);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void grantIsReturnedWithoutWaiting() throws Exception {
        HttpResponse<String> first = http.post("/v1/pools/other/instances/a:checkIn" + WAIT);

        assertThat(text(json(first), "role")).isEqualTo("ROLE_PRIMARY");
        assertThat(text(json(first), "reason")).isEqualTo("ROLE_REASON_GRANTED");
    }

    @Test
    void onlyALongWaitLetsACheckInShareACommit() throws Exception {
        http.post("/v1/pools/one/instances/a:checkIn" + WAIT);
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.SOON);
        http.post("/v1/pools/two/instances/a:checkIn?wait=1s");
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.NOW);
        http.post("/v1/pools/three/instances/a:checkIn");
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.NOW);
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void withoutAChangeTheResponseComesWhenTheWaitEnds() throws Exception {
        JsonObject response = json(http.post(B + "?wait=200ms"));

        assertThat(text(response, "role")).isEqualTo("ROLE_STANDBY");
        assertThat(number(response, "nextCheckInMs")).isLessThanOrEqualTo(33_000 - 200);
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void onlyTheCheckInAfterAQuietLongPollOfTheSameInstanceIsRoutine() throws Exception {
        quietPoll();
        http.post("/v1/pools/other/instances/c:checkIn" + WAIT);
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.SOON);

        quietPoll();
        assertThat(urgencyOfLongPoll("")).isEqualTo(Urgency.routine(new PoolName("orders")));
        assertThat(urgencyOfLongPoll("")).isEqualTo(Urgency.SOON);

        quietPoll();
        node.time.advance(Duration.ofMillis(1_001));
        assertThat(urgencyOfLongPoll("")).as("after a gap").isEqualTo(Urgency.SOON);
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void changedReportAfterAQuietLongPollIsCommittedAtOnce() throws Exception {
        quietPoll();
        assertThat(urgencyOfLongPoll(", \"electable\": false")).isEqualTo(Urgency.NOW);

        quietPoll();
        assertThat(urgencyOfLongPoll(", \"holdingEpoch\": 99")).isEqualTo(Urgency.NOW);
    }

    private void quietPoll() throws Exception {
        http.post(C + "?wait=10ms", "{\"incarnation\": 7, \"seq\": " + ++sequenceOfC + "}");
    }

    /** The check-in has a stale sequence number, so that its response doesn't wait. */
    private Urgency urgencyOfLongPoll(String moreFields) throws Exception {
        http.post(C + WAIT, "{\"incarnation\": 7, \"seq\": 1" + moreFields + "}");
        return node.log.lastUrgency;
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void shortestCheckInIntervalOfThePoolLimitsTheWait() throws Exception {
        http.send(http.to("/v1/pools/orders/settings")
                .header("Content-Type", "application/json")
                .method(
                        "PATCH",
                        java.net.http.HttpRequest.BodyPublishers.ofString(
                                "{\"checkInIntervalMs\": 100, \"leaseTtlMs\": 10000, \"safetyMarginMs\": 1000}")));

        JsonObject response = json(http.post(B + WAIT));

        assertThat(text(response, "role")).isEqualTo("ROLE_STANDBY");
        assertThat(number(response, "nextCheckInMs")).isEqualTo(50);
    }

    @Test
    void designatedInstanceIsNotifiedAndBecomesPrimaryOnlyByItsNextCheckIn() throws Exception {
        CompletableFuture<JsonObject> waiting = sendWaiting(B);

        http.post(A, "{\"release\": true}");

        JsonObject called = waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(text(called, "role")).isEqualTo("ROLE_STANDBY");
        assertThat(number(called, "leaseValidMs")).isZero();
        assertThat(number(called, "nextCheckInMs")).isBetween(50L, 500L);
        assertThat(text(json(http.post(B + WAIT)), "role")).isEqualTo("ROLE_PRIMARY");
    }

    @Test
    void onlyTheNextCheckInOfADesignatedInstanceSharesNoCommit() throws Exception {
        CompletableFuture<JsonObject> waiting = sendWaiting(B);
        http.post(A, "{\"release\": true}");
        waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

        http.post(B + WAIT);
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.NOW);

        http.post(B + WAIT, "{\"holdingEpoch\": \"0\"}");
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.SOON);
    }

    @Test
    void announcedDesignationEndsTheWaitBeforeThisNodeHasAppliedIt() throws Exception {
        CompletableFuture<JsonObject> waiting = sendWaiting(B);
        Change designation = new Change(
                new PoolName("orders"),
                Change.ChangeKind.DESIGNATED,
                Trigger.NONE,
                Optional.empty(),
                Optional.of(new InstanceId("b")),
                0,
                0,
                List.of());

        node.changes.announced(1_000, List.of(designation));

        JsonObject called = waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(text(called, "role")).isEqualTo("ROLE_STANDBY");
        assertThat(called.has("primary")).isFalse();
        assertThat(number(called, "nextCheckInMs")).isEqualTo(50);
        http.post(B + "?wait=5s", "{\"holdingEpoch\": \"99\"}");
        assertThat(node.log.lastUrgency).isEqualTo(Urgency.NOW);
    }

    @Test
    void changeBetweenTwoCheckInsIsReturnedAtOnceAndOnlyOnce() throws Exception {
        http.post(B);
        http.post(A, "{\"release\": true}");
        http.post(B);

        JsonObject news = json(http.post(A + WAIT));

        assertThat(text(news.getAsJsonObject("primary"), "instanceId")).isEqualTo("b");
        assertThat(number(news, "nextCheckInMs")).as("it has not waited").isGreaterThan(20_000);
        assertThat(sendWaiting(A)).isNotDone();
    }

    @Test
    void otherStandbysAreNotifiedOfTheNewPrimary() throws Exception {
        http.post(B);
        CompletableFuture<JsonObject> waiting = sendWaiting("/v1/pools/orders/instances/c:checkIn");

        http.post("/v1/pools/orders:failOver", "{\"to\": \"b\", \"unsafeNow\": true}");
        await().until(() -> {
            http.post(B);
            return waiting.isDone();
        });

        assertThat(text(waiting.join(), "role")).isEqualTo("ROLE_STANDBY");
        assertThat(number(waiting.join(), "nextCheckInMs")).isBetween(50L, 500L);
    }

    @Test
    void primaryThatMustStopIsNotifiedAndStillHoldsItsLease() throws Exception {
        http.post(B);
        CompletableFuture<JsonObject> waiting = sendWaiting(A);

        http.post("/v1/pools/orders:switchOver", "{\"to\": \"b\"}");

        JsonObject called = waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(text(called, "role")).isEqualTo("ROLE_PRIMARY");
        assertThat(number(called, "nextCheckInMs")).isEqualTo(50);
        assertThat(text(json(http.post(A + WAIT)), "role")).isEqualTo("ROLE_DRAINING");
    }

    @Test
    void deposedPrimaryIsNotifiedThatItsEpochHasEnded() throws Exception {
        http.post(B);
        CompletableFuture<JsonObject> waiting = sendWaiting(A);

        http.post("/v1/pools/orders:failOver", "{\"to\": \"b\", \"unsafeNow\": true}");

        JsonObject called = waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(text(called, "role")).isEqualTo("ROLE_STANDBY");
        assertThat(text(called, "reason")).isEqualTo("ROLE_REASON_EPOCH_ENDED");
        assertThat(number(called, "leaseValidMs")).isZero();
        assertThat(number(called, "epoch")).isZero();
    }

    @Test
    void deletionOfThePoolEndsTheWait() throws Exception {
        CompletableFuture<JsonObject> waiting = sendWaiting(B);

        http.post(A, "{\"release\": true}");
        http.send(http.to("/v1/pools/orders").DELETE());

        assertThat(text(waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS), "role"))
                .isEqualTo("ROLE_STANDBY");
    }

    @Test
    void waitContinuesThroughAChangeOfLeader() throws Exception {
        CompletableFuture<JsonObject> waiting = sendWaiting(B);

        node.log.become(LogStatus.RaftRole.CANDIDATE, Optional.empty());
        node.log.fail(CommandFailure.NO_LEADER);
        HttpResponse<String> meanwhile = http.post(B + WAIT);
        node.log.become(LogStatus.RaftRole.FOLLOWER, Optional.of(new dev.coordinator.server.cluster.NodeId("n2")));
        node.log.work();
        assertThat(waiting).isNotDone();
        http.post(A, "{\"release\": true}");

        assertThat(meanwhile.statusCode()).isEqualTo(503);
        assertThat(meanwhile.headers().firstValue("retry-after")).contains("1");
        assertThat(text(waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS), "role"))
                .isEqualTo("ROLE_STANDBY");
    }

    @Test
    void stoppingNodeAnswersWaitingCheckIns() throws Exception {
        CompletableFuture<JsonObject> waiting = sendWaiting(B);

        node.server.close(PATIENCE);

        assertThat(text(waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS), "role"))
                .isEqualTo("ROLE_STANDBY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "unheard-of"})
    void stoppingNodeThatLagsBehindDeposesNoPrimary(String pool) throws Exception {
        String checkIn = "/v1/pools/" + pool + "/instances/a:checkIn";
        node.log.fallBehind();
        http.post(checkIn, "{\"release\": true}");
        String epoch = text(json(http.post(checkIn)), "epoch");
        CompletableFuture<JsonObject> waiting = sendWaiting(checkIn);

        node.server.close(PATIENCE);

        JsonObject response = waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(text(response, "role")).isEqualTo("ROLE_PRIMARY");
        assertThat(text(response, "epoch")).isEqualTo(epoch);
        assertThat(number(response, "nextCheckInMs")).isLessThanOrEqualTo(500);
    }

    @Test
    void disconnectedClientIsForgotten() throws Exception {
        try (Socket socket = http.connect()) {
            HttpNode.write(socket, "POST " + B + WAIT + " HTTP/1.1\r\nHost: x\r\n\r\n");
            await().until(() -> node.changes.longPolls().count() == 1);
        }
        await().until(() -> node.changes.longPolls().count() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"61s", "60001ms", "25", "-1s", "", "1m", "1s&wait=2s"})
    void waitIsADurationOfAtMostOneMinute(String wait) throws IOException, InterruptedException {
        assertThat(message(http.post(B + "?wait=" + wait)))
                .startsWith("\"wait\": must be a duration such as 500ms or 25s, at most 60s, once, not ");
    }

    /** Sends a check-in; returns when it waits at the node. */
    private CompletableFuture<JsonObject> sendWaiting(String path) {
        int logged = node.log.commands().size();
        CompletableFuture<JsonObject> response = CompletableFuture.supplyAsync(() -> {
            try {
                return json(http.post(path + WAIT));
            } catch (IOException | InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        // A long poll counts already before its check-in is applied.
        await().until(() ->
                node.changes.longPolls().count() == 1 && node.log.commands().size() > logged);
        return response;
    }

    private static String text(JsonObject response, String field) {
        return response.get(field).getAsString();
    }

    private static long number(JsonObject response, String field) {
        return response.get(field).getAsLong();
    }
}
