package dev.coordinator.spring;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryTask;
import dev.coordinator.time.Time;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Joins the pool of the application. Besides {@link PrimaryOnly} and {@link CurrentEpoch}, beans can use the {@link
 * Membership}, and join other pools with the {@link Coordinator}.
 */
@AutoConfiguration
@EnableConfigurationProperties(CoordinatorProperties.class)
public class CoordinatorAutoConfiguration {

    private static final Set<String> ROLE_QUESTIONS = Set.of(
            "isPrimary",
            "fencingToken",
            "signedFencingToken",
            "lease",
            "primary",
            "status",
            "isRegistered",
            "waitForRole",
            "runIfPrimary");

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnProperty(name = "coordinator.enabled", havingValue = "true", matchIfMissing = true)
    Coordinator coordinator(CoordinatorProperties properties, BeanFactory factory) {
        return ClientSettings.connect(properties, timeOf(factory));
    }

    @Bean
    ApplicationMembership coordinatorApplicationMembership(
            CoordinatorProperties properties,
            ObjectProvider<Coordinator> coordinator,
            Environment environment,
            ObjectProvider<PrimaryLifecycle> beans,
            ApplicationEventPublisher events,
            BeanFactory factory) {
        Time time = timeOf(factory);
        return new ApplicationMembership(
                () -> ClientSettings.member(properties, environment),
                properties.enabled() ? Optional.of(coordinator.getObject()::join) : Optional.empty(),
                properties.stopTimeout(),
                beans,
                events,
                new ContextRefresh(time),
                time);
    }

    /** The application joins only after it has started, so calls are passed on to the membership that exists then. */
    @Bean(destroyMethod = "")
    Membership coordinatorMembership(ApplicationMembership application) {
        return ProxyFactory.getProxy(Membership.class, (MethodInterceptor) call -> {
            Membership joined = application
                    .joined()
                    .orElseThrow(() -> new IllegalStateException("the application joins its pool when it has started;"
                            + " use the membership after that, such as in an ApplicationRunner"));
            String method = call.getMethod().getName();
            // Without a cluster, no other instance could take over.
            if (application.isLocal() && method.startsWith("release")) {
                return null;
            }
            if (application.isLocal() && method.equals("whilePrimaryThenHandOver")) {
                return joined.whilePrimary((PrimaryTask) Objects.requireNonNull(call.getArguments()[0]));
            }
            if (method.equals("runIfPrimary")) {
                application.refresh().openIfOwnThread();
            }
            // Without a cluster, the role is known, and the asking thread may be the one that starts the beans.
            if (!application.isLocal() && ROLE_QUESTIONS.contains(method)) {
                application.startWait().ifPresent(StartWait::awaitAnswer);
            }
            switch (method) {
                case "unelectable" ->
                    application.electability().declare(Optional.of(Objects.toString(call.getArguments()[0], "")));
                case "electable" -> application.electability().declare(Optional.empty());
                default -> {
                    return AopUtils.invokeJoinpointUsingReflection(joined, call.getMethod(), call.getArguments());
                }
            }
            return null;
        });
    }

    @Bean
    JobPools coordinatorJobPools(
            ApplicationMembership application,
            CoordinatorProperties properties,
            ObjectProvider<PrimaryOnlyPostProcessor> methods,
            ConfigurableApplicationContext context) {
        return new JobPools(
                application,
                ClientSettings.pool(properties, context.getEnvironment()),
                () -> methods.getObject().namedPools(),
                context,
                timeOf(context));
    }

    @Bean
    CurrentEpoch currentEpoch(JobPools pools) {
        return pools::currentEpoch;
    }

    @Bean
    static EpochScheduling coordinatorEpochScheduling() {
        return new EpochScheduling();
    }

    @Bean
    static PrimaryOnlyPostProcessor primaryOnlyPostProcessor(ObjectProvider<JobPools> pools, Environment environment) {
        return new PrimaryOnlyPostProcessor(call -> pools.getObject().invoke(call), environment);
    }

    /** Returns the time of this machine, unless a test has registered another one. */
    static Time timeOf(BeanFactory factory) {
        return factory.getBeanProvider(Time.class).getIfAvailable(Time::system);
    }
}
