package dev.coordinator.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The membership of an application with {@code coordinator.enabled=false}. */
@Timeout(180)
final class StandaloneClientTest {

    private final BlockingQueue<String> beanCalls = new LinkedBlockingQueue<>();
    private final ManualTime time = new ManualTime();
    private final ApplicationContextRunner local = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
            .withBean(PrimaryLifecycle.class, () -> new PrimaryLifecycle() {
                @Override
                public void start(Epoch epoch) {
                    beanCalls.add("start");
                }

                @Override
                public void stop() {
                    beanCalls.add("stop");
                }
            });

    @Test
    void workWithoutProgressIsStoppedAndContinuesAtItsCheckpoint() {
        local.run(context -> {
            Membership membership = context.getBean(Membership.class);
            BlockingQueue<String> offsets = new LinkedBlockingQueue<>();
            membership.whilePrimary(epoch -> {
                offsets.add(membership.checkpoints(epoch).get("offset").orElse("none"));
                membership.writeCheckpoints(epoch, Map.of("offset", "1"));
                new CountDownLatch(1).await();
            });
            assertThat(offsets.take()).isEqualTo("none");

            await().until(() ->
                    membership.checkpoints(new Epoch(1)).get("offset").isPresent());
            membership.progressDeadline(Duration.ofSeconds(30));
            ManualApplications.advanceUntil(time, () -> !offsets.isEmpty() && beanCalls.size() >= 3);

            assertThat(offsets.take()).isEqualTo("1");
            assertThat(beanCalls.take() + beanCalls.take() + beanCalls.take()).isEqualTo("startstopstart");
            ManualApplications.close(context, time);
        });
    }

    @Test
    void theInstanceIsPrimaryFromItsStartAndStaysIt() {
        local.run(context -> {
            Membership membership = context.getBean(Membership.class);
            assertThat(beanCalls).containsExactly("start");

            membership.release();
            membership.releaseAfterFailure(new Epoch(1), new IllegalStateException("no database"));
            membership.unelectable("sick");
            // The client handles calls in order, so it has handled those above when this one returns.
            membership.writeCheckpoints(new Epoch(1), Map.of("offset", "1"));

            assertThat(membership.stopReason(new Epoch(1))).isEmpty();
        });
        assertThat(beanCalls).containsExactly("start", "stop");
    }

    @Test
    void checkpointsHaveTheLimitsOfACluster() {
        local.run(context -> assertThatThrownBy(() ->
                        context.getBean(Membership.class).writeCheckpoints(new Epoch(1), Map.of("a", "x".repeat(4096))))
                .isInstanceOf(CheckpointException.class)
                .hasMessageContaining("at most 4096 bytes, would have 4097"));
    }
}
