package dev.coordinator.spring;

import dev.coordinator.client.Lease;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Shows the membership in the health, info and metrics of Spring Boot's actuator, where these are present. */
@AutoConfiguration(after = CoordinatorAutoConfiguration.class)
public class CoordinatorActuatorAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class MembershipHealth {

        @Bean
        @ConditionalOnEnabledHealthIndicator("coordinator")
        HealthIndicator coordinatorHealthIndicator(JobPools pools, Environment environment) {
            Status beforeContact =
                    environment.getProperty("management.health.coordinator.require-contact", Boolean.class, false)
                            ? Status.OUT_OF_SERVICE
                            : Status.UNKNOWN;
            return () -> {
                Status status = pools.application()
                        .joined()
                        .map(membership -> statusOf(membership.status(), beforeContact))
                        .orElse(pools.isRunning() ? Status.UP : beforeContact); // It has no work in that pool.
                return Health.status(status)
                        .withDetails(details(pools.application()))
                        .build();
            };
        }

        @Bean
        @Lazy(false)
        HealthWatch coordinatorHealthWatch(
                ObjectProvider<HealthEndpoint> endpoint, JobPools pools, BeanFactory factory) {
            HealthWatch watch = new HealthWatch(
                    () -> pools.isRunning() && !pools.isLocal()
                            ? Optional.ofNullable(endpoint.getIfAvailable()).flatMap(HealthWatch::problemOf)
                            : Optional.empty(),
                    Thread::startVirtualThread,
                    problem -> pools.all().forEach(pool -> pool.failingParts().setHealthProblem(problem)),
                    CoordinatorAutoConfiguration.timeOf(factory));
            watch.start();
            return watch;
        }

        /**
         * A standby is healthy. An instance that can't reach the cluster isn't down either, or a failure of the cluster
         * would take the application out of service.
         */
        private static Status statusOf(MemberStatus status, Status beforeContact) {
            if (status.role() == MemberRole.UNKNOWN) {
                return beforeContact;
            }
            if (status.role() == MemberRole.SUPERSEDED) {
                return Status.DOWN; // Another process has replaced this one, which needs a restart.
            }
            return status.failure().isPresent() ? Status.UNKNOWN : Status.UP;
        }
    }

    /** The actuator of Spring Boot 3 has its health indicators in another package, and would silently lack ours. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @ConditionalOnProperty(name = "management.health.coordinator.enabled", matchIfMissing = true)
    @Lazy(false)
    static class MissingHealthWarning {

        MissingHealthWarning() {
            LogFactory.getLog(CoordinatorActuatorAutoConfiguration.class)
                    .warn(
                            "the health indicator 'coordinator' is missing, because it needs Spring Boot 4. Upgrade Spring"
                                    + " Boot, or set management.health.coordinator.enabled=false to accept that");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({InfoContributor.class, ConditionalOnEnabledInfoContributor.class})
    static class MembershipInfo {

        @Bean
        @ConditionalOnEnabledInfoContributor("coordinator")
        InfoContributor coordinatorInfoContributor(JobPools pools) {
            return info -> info.withDetail("coordinator", details(pools.application()));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {

        @Bean
        MeterBinder coordinatorMeterBinder(JobPools pools) {
            return registry -> Stream.of(
                            gauge(pools, "primary", own -> own.isPrimary() ? 1 : 0)
                                    .description("1 on the primary, else 0"),
                            gauge(pools, "epoch", own -> own.fencingToken().orElse(0))
                                    .description("Epoch of this primary, else 0"),
                            gauge(pools, "lease", Metrics::secondsOfLease)
                                    .description("Remaining time of the lease")
                                    .baseUnit("seconds"),
                            gauge(
                                            pools,
                                            "failing",
                                            own -> own.status().failure().isPresent() ? 1 : 0)
                                    .description("1 while check-ins fail, else 0"))
                    .forEach(gauge -> gauge.register(registry));
        }

        private static double secondsOfLease(Membership membership) {
            return membership
                            .lease()
                            .map(Lease::remaining)
                            .orElse(Duration.ZERO)
                            .toMillis()
                    / 1000.0;
        }

        private static Gauge.Builder<ApplicationMembership> gauge(
                JobPools pools, String name, ToDoubleFunction<Membership> value) {
            return Gauge.builder(
                    "coordinator.client." + name,
                    pools.application(),
                    pool -> pool.joined().map(value::applyAsDouble).orElse(0.0));
        }
    }

    private static Map<String, Object> details(ApplicationMembership application) {
        Map<String, Object> details = new LinkedHashMap<>();
        application.joined().ifPresent(membership -> {
            details.put("pool", membership.member().pool());
            details.put("instance", membership.member().instanceId());
            details.put("role", membership.status().role());
            membership.fencingToken().ifPresent(epoch -> details.put("epoch", epoch));
            membership.primary().ifPresent(primary -> details.put("primary", primary.instanceId()));
            membership.status().failure().ifPresent(failure -> details.put("failure", failure));
        });
        return details;
    }
}
