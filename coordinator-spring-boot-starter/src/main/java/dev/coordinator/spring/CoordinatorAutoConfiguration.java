package dev.coordinator.spring;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Membership;
import dev.coordinator.time.Time;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.transaction.ConfigurableTransactionManager;

/**
 * Joins the pool of the application. Besides {@link PrimaryOnly} and {@link CurrentEpoch}, beans can use the {@link
 * Membership}, and join other pools with the {@link Coordinator}.
 */
@AutoConfiguration
@EnableConfigurationProperties(CoordinatorProperties.class)
@Import({MethodGuard.class, EpochScheduling.class, DatabaseFence.class})
public class CoordinatorAutoConfiguration {

    /** Null if the starter is disabled. With AOT, a condition would be decided in the build. */
    @Bean
    @ConditionalOnMissingBean
    @Nullable
    Coordinator coordinator(CoordinatorProperties properties, BeanFactory factory) {
        return properties.enabled() ? ClientSettings.connect(properties, timeOf(factory)) : null;
    }

    @Bean
    Waits coordinatorWaits(BeanFactory factory) {
        return new Waits(timeOf(factory));
    }

    @Bean
    ApplicationStart coordinatorApplicationStart(PrimaryOnlyPostProcessor wrappers, Waits waits) {
        return new ApplicationStart(wrappers.startingThread(), waits);
    }

    @Bean(name = JobPools.NAME)
    JobPools coordinatorJobPools(
            CoordinatorProperties properties,
            ConfigurableApplicationContext context,
            ApplicationStart start,
            Waits waits) {
        return new JobPools(properties, context, start, waits);
    }

    @Bean(name = MembershipBean.NAME, destroyMethod = "")
    Membership coordinatorMembership(JobPools pools) {
        return MembershipBean.of(pools);
    }

    @Bean
    CurrentEpoch currentEpoch() {
        return GuardedCall::currentEpoch;
    }

    @Bean
    static LeaseListeners coordinatorLeaseListeners(ApplicationContext context) {
        return new LeaseListeners(context);
    }

    @Bean
    static PrimaryOnlyPostProcessor primaryOnlyPostProcessor(
            ObjectProvider<MethodGuard> guards, Environment environment) {
        // The guard is looked up without a lock, because the thread that creates the beans may call a method too.
        AtomicReference<@Nullable MethodGuard> found = new AtomicReference<>();
        return new PrimaryOnlyPostProcessor(
                call -> Objects.requireNonNull(found.updateAndGet(guard -> guard == null ? guards.getObject() : guard))
                        .invoke(call),
                environment);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConfigurableTransactionManager.class)
    static class Transactions {

        @Bean
        static InterruptedTransactions coordinatorInterruptedTransactions() {
            return new InterruptedTransactions();
        }
    }

    /** Returns the time of this machine, unless a test has registered another one. */
    static Time timeOf(BeanFactory factory) {
        return factory.getBeanProvider(Time.class).getIfAvailable(Time::system);
    }
}
