package dev.coordinator.client.fencing;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.FakeNode;
import dev.coordinator.client.ManualClient;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The client, its lease and fencing together. */
@Timeout(180)
@ExtendWith(NothingLeftRunning.class)
final class LedgerPostingTest {

    private static final SqlLedger.Entry MARCH = new SqlLedger.Entry("march", "rent", 500);
    private static final SqlLedger.Entry APRIL = new SqlLedger.Entry("april", "rent", 300);

    private final Inbox inbox = new Inbox();
    private final LedgerDatabase database;
    private final SqlLedger ledger;
    private final FakeNode node;

    LedgerPostingTest() throws SQLException, IOException {
        database = new LedgerDatabase();
        ledger = new SqlLedger(database.source());
        node = new FakeNode();
    }

    @AfterEach
    void close() throws SQLException {
        node.close();
        database.close();
    }

    @Test
    void primaryClaimsTheLedgerBeforeItHasAnythingToPost() throws Exception {
        node.script = request -> Optional.of(primary(7));
        try (Coordinator coordinator = connect()) {
            start(coordinator);
            await().until(() -> database.fence() == 7);

            inbox.queue.add(MARCH);

            assertThat(inbox.nextDone()).isEqualTo(MARCH);
            assertThat(database.entries()).containsExactly("march");
        }
    }

    @Test
    void refusedPrimaryGivesTheLeaseUpAndRetriesNothingInThatEpoch() throws Exception {
        node.script = until(7, standby());
        try (Coordinator coordinator = connect()) {
            start(coordinator);
            inbox.queue.add(MARCH);
            assertThat(inbox.nextDone()).isEqualTo(MARCH);
            ledger.claim(new Epoch(8));

            inbox.queue.add(APRIL);

            assertThat(releaseOf(7).getHoldingEpoch()).isEqualTo(7);
            assertThat(database.entries()).containsExactly("march");
            assertThat(inbox.queue).containsExactly(APRIL);
        }
    }

    @Test
    void refusedEntryIsPostedOnceInTheNextEpoch() throws Exception {
        ledger.claim(new Epoch(8));
        inbox.queue.add(MARCH);
        node.script = until(7, primary(9));
        try (Coordinator coordinator = connect()) {
            start(coordinator);

            assertThat(inbox.nextDone()).isEqualTo(MARCH);
            assertThat(database.fence()).isEqualTo(9);
            assertThat(database.entries()).containsExactly("march");
        }
    }

    @Test
    void primaryGivesTheLeaseUpAfterAnUncheckedException() throws Exception {
        inbox.broken = true;
        node.script = until(7, standby());
        try (Coordinator coordinator = connect()) {
            start(coordinator);

            assertThat(releaseOf(7).getHoldingEpoch()).isEqualTo(7);
        }
    }

    private Coordinator connect() {
        return new ManualClient().connect(node.endpoint());
    }

    private void start(Coordinator coordinator) {
        // region start
        Membership billing = coordinator.join(Member.of("billing", "billing-1"));
        billing.whilePrimaryThenHandOver(new LedgerPosting(ledger, inbox));
        // endregion
    }

    /** Grants an epoch until it is released. Like a real node, it grants nothing while the instance backs off. */
    private static Function<CheckInRequest, Optional<CheckInResponse>> until(long epoch, CheckInResponse afterwards) {
        AtomicBoolean released = new AtomicBoolean();
        return request -> {
            released.compareAndSet(false, request.getRelease());
            if (!released.get()) {
                return Optional.of(primary(epoch));
            }
            String unelectableReason = request.getUnelectableReason();
            if (request.getRelease() || !unelectableReason.isEmpty()) {
                return Optional.of(standbyWithShortPause());
            }
            return Optional.of(afterwards);
        };
    }

    private CheckInRequest releaseOf(long epoch) throws InterruptedException {
        CheckInRequest request = node.nextCheckIn();
        while (!request.getRelease()) {
            assertThat(request.getHoldingEpoch()).isIn(0L, epoch);
            request = node.nextCheckIn();
        }
        return request;
    }

    private static CheckInResponse primary(long epoch) {
        return response(Role.ROLE_PRIMARY)
                .setEpoch(epoch)
                .setLeaseValidMs(100_000)
                .build();
    }

    private static CheckInResponse standby() {
        return response(Role.ROLE_STANDBY).build();
    }

    /** The client's clock skips so short a pause, so its back-off ends after a few check-ins. */
    private static CheckInResponse standbyWithShortPause() {
        return response(Role.ROLE_STANDBY).setNextCheckInMs(100).build();
    }

    private static CheckInResponse.Builder response(Role role) {
        return CheckInResponse.newBuilder().setRole(role).setNextCheckInMs(30_000);
    }

    private static final class Inbox implements LedgerPosting.Inbox {

        private final BlockingDeque<SqlLedger.Entry> queue = new LinkedBlockingDeque<>();
        private final BlockingQueue<SqlLedger.Entry> done = new LinkedBlockingQueue<>();
        private volatile boolean broken;

        @Override
        public SqlLedger.Entry next() throws InterruptedException {
            if (broken) {
                throw new IllegalStateException("the inbox is broken");
            }
            SqlLedger.Entry next = queue.takeFirst();
            queue.addFirst(next);
            return next;
        }

        @Override
        public void done(SqlLedger.Entry entry) {
            queue.remove(entry);
            done.add(entry);
        }

        SqlLedger.Entry nextDone() throws InterruptedException {
            SqlLedger.Entry entry = done.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            if (entry == null) {
                throw new AssertionError("nothing was posted in time");
            }
            return entry;
        }
    }
}
