package dev.coordinator.client.fencing;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.Epoch;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Fencing of an object store, over HTTP. */
@Timeout(180)
@ExtendWith(NothingLeftRunning.class)
final class FencedStateTest {

    private static final Epoch SEVEN = new Epoch(7);
    private static final Epoch EIGHT = new Epoch(8);

    private final ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "fencing-http"));
    private final HttpClient http = HttpClient.newBuilder().executor(threads).build();
    private final ConditionalStore bucket;
    private final ObjectStore store;
    private final FencedState state;

    FencedStateTest() throws IOException {
        bucket = new ConditionalStore();
        store = new ObjectStore(http, bucket.bucket());
        state = new FencedState(store);
    }

    @AfterEach
    void close() {
        bucket.close();
        threads.shutdownNow();
    }

    @Test
    void lateWriterIsRefusedAndItsWriteIsInvisible() throws Exception {
        state.update(SEVEN, text -> text + "march ");
        state.claim(EIGHT);

        assertThatThrownBy(() -> state.update(SEVEN, text -> text + "april "))
                .isInstanceOf(FencedException.class)
                .hasMessage("epoch 7 is over: epoch 8 has begun");

        assertThat(state.read()).isEqualTo("march ");
    }

    @Test
    void claimKeepsTheStateAndLetsItsEpochWrite() throws Exception {
        state.claim(SEVEN);
        state.update(SEVEN, text -> text + "march ");
        state.claim(EIGHT);
        state.update(EIGHT, text -> text + "april ");

        assertThat(state.read()).isEqualTo("march april ");
        assertThat(bucket.body("billing/manifest")).startsWith("8 billing/state/8-");
    }

    @Test
    void writeDelayedInTransitIsRefused() throws Exception {
        state.update(SEVEN, text -> text + "march ");

        assertThat(isRefusedWhenClaimedMeanwhile()).isTrue();
        assertThat(state.read()).isEqualTo("march ");
    }

    @Test
    void delayedFirstWriteIsRefusedToo() throws Exception {
        assertThat(isRefusedWhenClaimedMeanwhile()).isTrue();
        assertThat(state.read()).isEmpty();
    }

    @Test
    void writeThatOvertookAClaimIsSeenByIt() throws Exception {
        state.claim(SEVEN);
        CountDownLatch arrived = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        bucket.onArrival = body -> {
            if (body.startsWith("8 ") && proceed.getCount() > 0) {
                arrived.countDown();
                awaited(proceed);
            }
        };
        CompletableFuture<String> seen = CompletableFuture.supplyAsync(this::claimAndRead, threads);
        awaited(arrived);

        state.update(SEVEN, text -> text + "march ");
        proceed.countDown();

        assertThat(seen.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("march ");
    }

    @Test
    void concurrentEpochsWriteInOrder() throws Exception {
        Race race = Race.run((epoch, number) -> state.update(epoch, text -> text + epoch + "/" + number + "\n"));

        assertThat(state.read())
                .isEqualTo(race.expected().stream().map(write -> write + "\n").collect(joining()));
        assertThat(race.accepted()).last().isEqualTo(Race.WRITES);
    }

    /** The epoch must be part of the content. */
    @Test
    void epochInMetadataAloneFencesNothing() throws Exception {
        putWithMetadata(SEVEN, "rent 500");
        ObjectStore.Stored readBySeven = store.get("billing/balance").orElseThrow();
        putWithMetadata(EIGHT, "rent 500");

        assertThat(store.replace("billing/balance", readBySeven, "rent 800")).isTrue();

        assertThat(bucket.body("billing/balance")).isEqualTo("rent 800");
    }

    @Test
    void failureOfTheStoreIsNotARefusal() {
        bucket.onArrival = body -> {
            throw new IllegalStateException("the store fails");
        };

        assertThatThrownBy(() -> state.claim(SEVEN)).isInstanceOf(IOException.class);
    }

    /** Returns whether epoch 7 is rejected if epoch 8 claims the state while a write of epoch 7 is in transit. */
    private boolean isRefusedWhenClaimedMeanwhile() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        bucket.onArrival = body -> {
            if (body.startsWith("7 ")) {
                arrived.countDown();
                awaited(proceed);
            }
        };
        CompletableFuture<Boolean> refused = CompletableFuture.supplyAsync(() -> isRefused(SEVEN, "april "), threads);
        awaited(arrived);
        state.claim(EIGHT);
        proceed.countDown();
        return refused.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private void putWithMetadata(Epoch epoch, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(bucket.bucket().resolve("billing/balance"))
                .header("x-amz-meta-epoch", epoch.toString())
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .build();
        http.send(request, HttpResponse.BodyHandlers.discarding());
        assertThat(bucket.epochInMetadata("billing/balance")).isEqualTo(epoch.toString());
    }

    private String claimAndRead() {
        try {
            state.claim(EIGHT);
            return state.read();
        } catch (IOException | InterruptedException | FencedException e) {
            throw new AssertionError(e);
        }
    }

    private boolean isRefused(Epoch epoch, String addition) {
        try {
            state.update(epoch, text -> text + addition);
            return false;
        } catch (FencedException e) {
            return true;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void awaited(CountDownLatch latch) {
        try {
            assertThat(latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
