package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** End of a membership. */
final class DefaultMembershipTest {

    private static final EventLoop SAME_THREAD = new EventLoop() {
        @Override
        public void execute(Runnable job) {
            job.run();
        }

        @Override
        public Future<?> schedule(Duration delay, Runnable job) {
            return new CompletableFuture<>();
        }

        @Override
        public void shutdown() {}

        @Override
        public void await(CompletableFuture<?> completed, Duration timeout) {}
    };

    /** Otherwise a thread that waits for the end could not always join again. */
    @Test
    void clientForgetsAMembershipBeforeItsEndIsReported() {
        List<Boolean> reported = new ArrayList<>();
        Random random = new Random(1);
        ManualTime time = new ManualTime();
        LeaseClock clock = LeaseClock.of(time);
        time.withoutUptime(); // Each reading of the clock fails.
        DefaultMembership membership = new DefaultMembership(
                new InstanceIncarnation("billing", "billing-1", 5),
                RecordedIncarnation.unrecorded(new Incarnation(5, List.of())),
                new ReportedState(Member.of("billing", "billing-1"), Optional.empty()),
                new PrimaryListener() {
                    @Override
                    public void onPrimary(Epoch epoch) {}

                    @Override
                    public void onStandby(StandbyReason reason) {}
                },
                new DefaultMembership.ClientContext(
                        clock,
                        new ManualTime(),
                        ClientHost.real(new ManualTime()),
                        ClientSites.NONE,
                        SAME_THREAD,
                        new ConnectionManager(
                                Endpoint.parseAll("n1"),
                                random,
                                endpoint -> {
                                    throw new IllegalStateException("no network");
                                },
                                SAME_THREAD,
                                new ConnectionManager.MembershipCallbacks() {
                                    @Override
                                    public void nudgeReceived(String pool, String instanceId) {}

                                    @Override
                                    public void connectionReplaced() {}
                                }),
                        new BackoffPolicy(Duration.ofSeconds(5), random),
                        Runnable::run,
                        Runnable::run,
                        Thread::new,
                        Thread::new,
                        Duration.ofSeconds(1),
                        ended -> reported.add(ended.termination().isDone())));

        membership.start();

        assertThat(reported).containsExactly(false);
        assertThat(membership.termination()).isDone();
    }
}
