package dev.coordinator.spring;

import dev.coordinator.client.Lease;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Shows the membership in the health, info and metrics of Spring Boot's actuator, where these are present. */
@AutoConfiguration(after = CoordinatorAutoConfiguration.class)
public class CoordinatorActuatorAutoConfiguration {

    /**
     * Health of the membership. A standby is healthy. So is an instance that can't reach the cluster, or a failure of
     * the cluster would take the application out of service; its status is unknown.
     */
    enum MembershipHealth {
        UP,
        UNKNOWN,
        /** Another process has replaced this one, which can become primary only after a restart. */
        DOWN;

        static MembershipHealth of(ApplicationMembership application) {
            return application
                    .joined()
                    .map(Membership::status)
                    .map(status -> status.role() == MemberRole.SUPERSEDED
                            ? DOWN
                            : status.failure().isPresent() ? UNKNOWN : UP)
                    .orElse(UNKNOWN);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    static class SpringBoot3Health {

        @Bean
        @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator("coordinator")
        org.springframework.boot.actuate.health.HealthIndicator coordinatorHealthIndicator(
                ApplicationMembership application) {
            return () -> org.springframework.boot.actuate.health.Health.status(
                            MembershipHealth.of(application).name())
                    .withDetails(details(application))
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    static class SpringBoot4Health {

        @Bean
        @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator("coordinator")
        org.springframework.boot.health.contributor.HealthIndicator coordinatorHealthIndicator(
                ApplicationMembership application) {
            return () -> org.springframework.boot.health.contributor.Health.status(
                            MembershipHealth.of(application).name())
                    .withDetails(details(application))
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({InfoContributor.class, ConditionalOnEnabledInfoContributor.class})
    static class MembershipInfo {

        @Bean
        @ConditionalOnEnabledInfoContributor("coordinator")
        InfoContributor coordinatorInfoContributor(ApplicationMembership application) {
            return info -> info.withDetail("coordinator", details(application));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {

        @Bean
        MeterBinder coordinatorMeterBinder(ApplicationMembership application) {
            return registry -> {
                gauge(
                                "coordinator.client.primary",
                                "1 on the primary, else 0",
                                application,
                                membership -> membership.isPrimary() ? 1 : 0)
                        .register(registry);
                gauge(
                                "coordinator.client.epoch",
                                "Epoch of this primary, else 0",
                                application,
                                membership -> membership.fencingToken().orElse(0))
                        .register(registry);
                gauge(
                                "coordinator.client.lease",
                                "Remaining time of the lease",
                                application,
                                membership -> membership
                                        .lease()
                                        .map(Lease::remaining)
                                        .map(time -> time.toMillis() / 1000.0)
                                        .orElse(0.0))
                        .baseUnit("seconds")
                        .register(registry);
                gauge(
                                "coordinator.client.failing",
                                "1 while check-ins fail, else 0",
                                application,
                                membership -> membership.status().failure().isPresent() ? 1 : 0)
                        .register(registry);
            };
        }

        private static Gauge.Builder<ApplicationMembership> gauge(
                String name,
                String description,
                ApplicationMembership application,
                ToDoubleFunction<Membership> value) {
            return Gauge.builder(
                            name,
                            application,
                            source -> source.joined()
                                    .map(membership -> value.applyAsDouble(membership))
                                    .orElse(0.0))
                    .description(description);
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
