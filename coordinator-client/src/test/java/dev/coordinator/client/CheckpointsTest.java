package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.client.CheckpointQueue.PendingWrite;
import dev.coordinator.client.MembershipRequest.CheckInMessage;
import dev.coordinator.client.MembershipRequest.LeaseReport;
import dev.coordinator.v1.SessionRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checkpoints, the stated lease and spread, as far as the conformance cases don't cover them. */
final class CheckpointsTest {

    private static final Member MEMBER = Member.of("billing", "a");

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
