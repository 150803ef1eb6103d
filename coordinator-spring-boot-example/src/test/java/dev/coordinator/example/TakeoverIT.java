package dev.coordinator.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Membership;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Two instances of the application in one test, whose clock the test controls. */
final class TakeoverIT {

    // region takeover
    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    @Test
    void standbyTakesOver() {
        try (ConfigurableApplicationContext first = start("billing-1");
                ConfigurableApplicationContext second = start("billing-2")) {
            cluster.advance(Duration.ofSeconds(1));
            assertThat(first.getBean(Membership.class).isPrimary()).isTrue();

            cluster.loseConnection("billing-1");
            cluster.advance(Duration.ofMinutes(3));

            assertThat(first.getBean(Membership.class).isPrimary()).isFalse();
            assertThat(second.getBean(Membership.class).isPrimary()).isTrue();
        }
    }

    private ConfigurableApplicationContext start(String instance) {
        return new SpringApplicationBuilder(InvoiceApplication.class)
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(Coordinator.class, () -> cluster.client(instance)))
                .run("--coordinator.instance-id=" + instance, "--server.port=0");
    }
    // endregion

    @Test
    void theStartOfAnApplicationDoesNotMoveTheTime() {
        try (ConfigurableApplicationContext first = start("billing-1")) {
            assertThat(first.getBean(Membership.class).isRegistered()).isFalse();
        }
    }
}
