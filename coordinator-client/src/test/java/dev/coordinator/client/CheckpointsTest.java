package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.client.CheckpointQueue.PendingWrite;
import dev.coordinator.client.MembershipRequest.CheckInMessage;
import dev.coordinator.client.MembershipRequest.LeaseReport;
import dev.coordinator.client.MembershipStateMachine.Effect;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.SessionRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checkpoints, the stated lease and spread, as far as the conformance cases don't cover them. */
final class CheckpointsTest {

    private static final Member MEMBER = Member.of("billing", "a");

    /** Fits beside the record of a job only if that has no list of runs. */
    private static final Map<String, String> LARGE = Map.of("cursor", "x".repeat(4_070));

    private final List<String> outcomes = new ArrayList<>();

    @Test
    void nextEpochOfAStandaloneInstanceReceivesTheCheckpoints() throws Exception {
        BlockingQueue<Epoch> epochs = new LinkedBlockingQueue<>();
        ManualClient client = new ManualClient();
        try (Coordinator coordinator = client.standalone()) {
            Membership membership = coordinator.join(MEMBER);
            membership.whilePrimary(epochs::add);
            Epoch first = Objects.requireNonNull(epochs.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));

            Thread.currentThread().interrupt();
            membership.writeCheckpoints(first, Map.of("offset", "1", "big", "é".repeat(2000)));
            assertThat(Thread.interrupted()).isTrue();
            assertThatThrownBy(() -> membership.writeCheckpoints(first, Map.of("more", "x".repeat(100))))
                    .hasMessage("TOO_LARGE: checkpoints may have at most 4096 bytes, would have 4114");
            assertThatThrownBy(() -> membership.writeCheckpoints(first, Map.of("a b", "1")))
                    .hasMessageStartingWith("INVALID");
            assertThatThrownBy(() -> membership.writeCheckpoints(first, Map.of("a", "\ud800")))
                    .hasMessageStartingWith("INVALID");
            CompletableFuture<Void> last = membership.writeCheckpointsAsync(first, Map.of("offset", "2", "big", ""));
            membership.release();
            client.advanceUntil(() -> !epochs.isEmpty());

            Epoch second = Objects.requireNonNull(epochs.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            last.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThatThrownBy(() -> membership.writeCheckpoints(first, Map.of("offset", "late")))
                    .hasMessageStartingWith("NOT_PRIMARY");
            assertThatThrownBy(() -> membership.checkpoints(first)).isInstanceOf(CheckpointException.class);
            assertThat(membership.checkpoints(second)).isEqualTo(new Checkpoints(Map.of("offset", "2"), false));
        }
    }

    @Test
    void shortenedRecordIsSentOnceAndThenComputedFromAFreshRejection() {
        CheckpointQueue queue = queueThatHasSentAShortenedRecord();

        assertThat(queue.attachTo(3).orElseThrow().values()).isEqualTo(LARGE);
        queue.responseReceived(response(3, CheckpointOutcome.CHECKPOINT_OUTCOME_TOO_LARGE), recordWithRuns(2));

        assertThat(queue.attachTo(4).orElseThrow().values()).containsEntry("job/a", "{\"next\":2}");
        assertThat(outcomes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void amendedWriteIsConfirmedByItsLateResponseOrByThatOfTheOriginal(long confirmed) {
        CheckpointQueue queue = queueThatHasSentAShortenedRecord();
        assertThat(queue.attachTo(3)).isPresent();

        queue.responseReceived(response(confirmed, CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED), Checkpoints.NONE);

        assertThat(outcomes).containsExactly("confirmed");
    }

    @Test
    void amendedWriteWithoutAResponseStaysUnknownAfterTheNextAmendment() {
        CheckpointQueue queue = queueThatHasSentAShortenedRecord();
        assertThat(queue.attachTo(3)).isPresent();
        queue.responseReceived(response(3, CheckpointOutcome.CHECKPOINT_OUTCOME_TOO_LARGE), recordWithRuns(2));
        assertThat(queue.attachTo(4)).isPresent();

        queue.responseReceived(response(4, CheckpointOutcome.CHECKPOINT_OUTCOME_NOT_HOLDER), Checkpoints.NONE);

        assertThat(outcomes).containsExactly("OUTCOME_UNKNOWN");
    }

    private CheckpointQueue queueThatHasSentAShortenedRecord() {
        CheckpointQueue queue = new CheckpointQueue(effect -> outcomes.add(((Effect.WriteEnded) effect)
                .failure()
                .map(failure -> failure.reason().name())
                .orElse("confirmed")));
        queue.add(new PendingWrite(new Epoch(7), LARGE, new CompletableFuture<>()));
        assertThat(queue.attachTo(1)).isPresent();
        queue.responseReceived(response(1, CheckpointOutcome.CHECKPOINT_OUTCOME_TOO_LARGE), recordWithRuns(1));
        assertThat(queue.attachTo(2).orElseThrow().values()).containsEntry("job/a", "{\"next\":1}");
        return queue;
    }

    private static Checkpoints recordWithRuns(int next) {
        return new Checkpoints(Map.of("job/a", "{\"next\":" + next + ",\"runs\":[[60,61,\"a\",0,\"ok\"]]}"), false);
    }

    private static CheckInResponse response(long seq, CheckpointOutcome outcome) {
        CheckInResponse.Builder response =
                CheckInResponse.newBuilder().setSeq(seq).setEpoch(7);
        response.getCheckpointWriteBuilder().setOutcome(outcome);
        return response.build();
    }

    @Test
    void onlyACheckInWithoutAWriteIsARenewal() {
        PendingWrite write = new PendingWrite(new Epoch(7), Map.of("offset", "1"), new CompletableFuture<>());

        assertThat(request(MEMBER, Optional.empty()).hasRenewal()).isTrue();
        assertThat(request(MEMBER, Optional.of(write)).getCheckIn().hasCheckpointWrite())
                .isTrue();
    }

    @Test
    void spreadIsTheSameInAllClients() throws IOException {
        for (JsonElement element : ConformanceCase.readTable().getAsJsonArray("spread")) {
            JsonObject row = element.getAsJsonObject();
            Member member = Member.of("other", row.get("instance").getAsString())
                    .spread(true)
                    .priority(row.get("priority").getAsInt())
                    .inPool(row.get("pool").getAsString());
            assertThat(member.effectivePriority()).isEqualTo(row.get("sent").getAsInt());
        }
    }

    @Test
    void invalidLeaseOrSpreadFailsAtOnce() {
        assertThatThrownBy(() -> MEMBER.leaseTtl(Duration.ofMillis(20))).hasMessageContaining("from 1 s to 3 h");
        assertThatThrownBy(() -> MEMBER.spread(true).priority(1000)).hasMessageContaining("from -999 to 999");
    }

    private static SessionRequest request(Member member, Optional<PendingWrite> write) {
        ReportedState state = new ReportedState(member, Optional.empty());
        return RequestProtoMapper.request(
                1,
                new InstanceIncarnation("billing", "a", 5),
                new CheckInMessage(
                        2,
                        state,
                        new LeaseReport.Holding(new Epoch(7)),
                        9,
                        0,
                        List.of(),
                        write,
                        Optional.empty(),
                        Duration.ofSeconds(5)));
    }
}
