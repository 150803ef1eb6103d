package dev.coordinator.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Timeout(180)
final class ActuatorTest {

    private final ManualTime time = new ManualTime().setWallClock(Instant.EPOCH);
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    CoordinatorAutoConfiguration.class,
                    CoordinatorActuatorAutoConfiguration.class,
                    MetricsAutoConfiguration.class,
                    CompositeMeterRegistryAutoConfiguration.class,
                    SimpleMetricsExportAutoConfiguration.class))
            .withBean(Time.class, () -> time)
            .withPropertyValues("spring.application.name=billing", "coordinator.instance-id=billing-1");

    @Test
    void primaryIsUpAndShowsItsEpoch() {
        application.withPropertyValues("coordinator.enabled=false").run(context -> {
            Health health =
                    requireNonNull(context.getBean(HealthIndicator.class).health());
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(health.getDetails())
                    .containsEntry("instance", "billing-1")
                    .containsEntry("epoch", 1L);

            Info.Builder info = new Info.Builder();
            context.getBean(InfoContributor.class).contribute(info);
            assertThat(info.build().getDetails()).containsEntry("coordinator", health.getDetails());

            MeterRegistry meters = context.getBean(MeterRegistry.class);
            assertThat(meters.get("coordinator.client.primary").gauge().value()).isEqualTo(1);
            assertThat(meters.get("coordinator.client.epoch").gauge().value()).isEqualTo(1);
            assertThat(meters.get("coordinator.client.lease").gauge().value()).isPositive();
            assertThat(meters.get("coordinator.client.failing").gauge().value()).isZero();
        });
    }

    /** By default, a failure of the cluster takes no application out of service, not even one that restarts. */
    @ParameterizedTest
    @CsvSource({
        "management.health.coordinator.enabled, UNKNOWN",
        "management.health.coordinator.require-contact, OUT_OF_SERVICE"
    })
    void instanceThatHasNeverReachedTheClusterIsNotUp(String setting, String status) throws IOException {
        try (Socket closed = new Socket()) {
            // Bound without listening, so that no server of another process gets the port.
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            AtomicBoolean started = new AtomicBoolean(); // The start waits for the role.
            new Thread(() -> ManualApplications.advanceUntil(time, started::get)).start();
            application
                    .withPropertyValues(setting + "=true")
                    .withBean(GuardTest.Sender.class)
                    .withBean(
                            Coordinator.class,
                            () -> ClientTime.set(
                                            Coordinator.to(Endpoint.parseAll("127.0.0.1:" + closed.getLocalPort())),
                                            time)
                                    .closeTimeout(Duration.ofMillis(1))
                                    .connect())
                    .run(context -> {
                        started.set(true);
                        HealthIndicator indicator = context.getBean(HealthIndicator.class);
                        await().until(() -> requireNonNull(indicator.health())
                                .getStatus()
                                .getCode()
                                .equals(status));
                        await().until(() ->
                                requireNonNull(indicator.health()).getDetails().containsKey("failure"));
                        assertThat(context.getBean(MeterRegistry.class)
                                        .get("coordinator.client.failing")
                                        .gauge()
                                        .value())
                                .isEqualTo(1);
                        ManualApplications.close(context, time);
                    });
        }
    }

    @Test
    void instanceWithoutWorkIsUpWithoutACluster() {
        application
                .withPropertyValues(
                        "coordinator.endpoints=127.0.0.1:" + FreePorts.draw(),
                        "management.health.coordinator.require-contact=true")
                .run(context -> assertThat(
                                context.getBean(HealthIndicator.class).health())
                        .isEqualTo(Health.up().build()));
    }

    @Test
    void actuatorAndMetricsAreOptional() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CoordinatorAutoConfiguration.class, CoordinatorActuatorAutoConfiguration.class))
                .withBean(Time.class, () -> time)
                .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
                .withClassLoader(new FilteredClassLoader(
                        "org.springframework.boot.actuate", "org.springframework.boot.health", "io.micrometer"))
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(Membership.class));
    }

    @Test
    void healthCanBeDisabled() {
        application
                .withPropertyValues("coordinator.enabled=false", "management.health.coordinator.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
    }
}
