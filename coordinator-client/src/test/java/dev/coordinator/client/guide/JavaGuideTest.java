package dev.coordinator.client.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.FakeNode;
import dev.coordinator.client.JobRun;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.Schedule;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.testing.FullTier;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The examples of docs/guide/java.md, with a node that makes every instance primary. */
@Timeout(180)
@FullTier("the client of the guide runs in the machine's time")
final class JavaGuideTest {

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final Scheduler scheduler = new Scheduler();
    private final FakeNode node;
    private final String[] nodes;

    JavaGuideTest() throws IOException {
        node = new FakeNode();
        node.script = request -> Optional.of(CheckInResponse.newBuilder()
                .setRole(Role.ROLE_PRIMARY)
                .setEpoch(7)
                .setLeaseValidMs(100_000)
                .setNextCheckInMs(30_000)
                .build());
        nodes = new String[] {node.endpoint().toString()};
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void taskRunsOnThePrimary() {
        // region task
        Coordinator coordinator = Coordinator.connect(nodes); // "n1:7400", "n2:7400", "n3:7400"
        Membership billing = coordinator.join(Member.of("billing", "billing-1"));
        billing.whilePrimaryThenHandOver(epoch -> scheduler.run(epoch));
        // endregion
        try (coordinator) {
            await().until(() -> done.contains("run 7"));
        }
        assertThat(done).containsExactly("run 7", "interrupted");
    }

    @Test
    void listenerStartsAndStops() {
        try (Coordinator coordinator = Coordinator.connect(nodes)) {
            // region listener
            PrimaryListener listener = new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {
                    scheduler.start(epoch);
                }

                @Override
                public void onStandby(StandbyReason reason) {
                    scheduler.stop(); // returns when it has stopped
                }
            };
            coordinator.join(Member.of("billing", "billing-1").address("10.0.0.7:8080"), listener);
            // endregion
            await().until(() -> done.contains("start 7"));
        }
        assertThat(done).containsExactly("start 7", "stop");
    }

    @Test
    void epochGoesWithTheWrite() {
        try (Coordinator coordinator = Coordinator.connect(nodes)) {
            Membership billing = coordinator.join(Member.of("billing", "billing-1"));
            await().until(billing::isPrimary);
            // region ask
            billing.fencingToken().ifPresent(epoch -> scheduler.write("invoice", epoch)); // empty on a standby
            // endregion
        }
        assertThat(done).containsExactly("invoice 7");
    }

    @Test
    void jobGetsItsDueTimeAndItsEpoch() {
        try (Coordinator coordinator = Coordinator.standalone()) {
            Membership billing = coordinator.join(Member.of("billing"));
            // region job
            Schedule often = Schedule.delay(Duration.ofMinutes(5)).timeLimit(Duration.ofMinutes(1));
            billing.schedule("reminders", often, () -> {
                JobRun run = JobRun.current();
                sendReminders(run.due(), run.epoch());
            });
            // endregion
            await().until(() ->
                    done.contains("reminders " + billing.fencingToken().orElse(0)));
        }
    }

    private void sendReminders(Instant due, Epoch epoch) {
        assertThat(due)
                .as("in microseconds, the epoch is the time of the start")
                .isCloseTo(Instant.EPOCH.plus(epoch.number(), ChronoUnit.MICROS), within(3, ChronoUnit.MINUTES));
        done.add("reminders " + epoch);
    }

    private final class Scheduler {

        void run(Epoch epoch) throws InterruptedException {
            done.add("run " + epoch);
            try {
                new CountDownLatch(1).await();
            } finally {
                done.add("interrupted");
            }
        }

        void start(Epoch epoch) {
            done.add("start " + epoch);
        }

        void stop() {
            done.add("stop");
        }

        void write(String text, long epoch) {
            done.add(text + " " + epoch);
        }
    }
}
