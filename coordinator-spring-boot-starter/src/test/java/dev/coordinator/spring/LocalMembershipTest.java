package dev.coordinator.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The membership of an application with {@code coordinator.enabled=false}. */
@Timeout(60)
final class LocalMembershipTest {

    private final BlockingQueue<String> beanCalls = new LinkedBlockingQueue<>();
    private final ApplicationContextRunner local = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CoordinatorAutoConfiguration.class))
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

            membership.progressDeadline(Duration.ofMillis(50));

            assertThat(offsets.take()).isEqualTo("1");
            assertThat(beanCalls.take() + beanCalls.take() + beanCalls.take()).isEqualTo("startstopstart");
        });
    }

    @Test
    void checkpointsHaveTheLimitsOfACluster() {
        local.run(context -> assertThatThrownBy(() ->
                        context.getBean(Membership.class).writeCheckpoints(new Epoch(1), Map.of("a", "x".repeat(4096))))
                .isInstanceOf(CheckpointException.class)
                .hasMessageContaining("at most 4096 bytes, would have 4097"));
    }
}
