package dev.coordinator.spring;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.time.Time;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * Joins the pool of the application. Besides {@link PrimaryOnly} and {@link CurrentEpoch}, beans can use the {@link
 * Membership}, and join other pools with the {@link Coordinator}.
 */
@AutoConfiguration
@EnableConfigurationProperties(CoordinatorProperties.class)
public class CoordinatorAutoConfiguration {

    /** Null if the starter is disabled. With AOT, a condition would be decided in the build. */
    @Bean
    @ConditionalOnMissingBean
    @Nullable
    Coordinator coordinator(CoordinatorProperties properties, BeanFactory factory) {
        return properties.enabled() ? ClientSettings.connect(properties, timeOf(factory)) : null;
    }

    @Bean
    JobPools coordinatorJobPools(
            CoordinatorProperties properties,
            ObjectProvider<Coordinator> coordinator,
            ObjectProvider<PrimaryLifecycle> beans,
            ConfigurableApplicationContext context) {
        Time time = timeOf(context);
        String ownPool = ClientSettings.pool(properties, context.getEnvironment());
        Optional<BiFunction<Member, PrimaryListener, Membership>> cluster =
                properties.enabled() ? Optional.of(coordinator.getObject()::join) : Optional.empty();
        ApplicationTerm.TermParts parts = new ApplicationTerm.TermParts(
                () -> beans.orderedStream().toList(), context.getBean(LeaseListeners.class)::publish);
        Optional<EpochScheduling.Processor> scheduling = Optional.ofNullable(
                context.getBeanProvider(EpochScheduling.Processor.class).getIfAvailable());
        ApplicationExecutors executors = context.getBean(ApplicationExecutors.class);
        Function<String, ApplicationMembership> newPool = name -> new ApplicationMembership(
                name,
                cluster,
                name.equals(ownPool) ? parts : ApplicationTerm.TermParts.NONE,
                new PoolRecords(
                        () -> scheduling.stream()
                                .flatMap(processor -> processor.liveJobs().stream())
                                .filter(job -> job.pool().orElse(ownPool).equals(name))
                                .toList(),
                        time),
                new InterruptedWork(executors::mark, executors::busySince),
                properties.stopTimeout(),
                time);
        return new JobPools(
                newPool.apply(ownPool),
                newPool,
                () -> context.getBean(PrimaryOnlyPostProcessor.class).namedPools(),
                SingletonSupplier.of(() -> ClientSettings.member(properties, context.getEnvironment()))::obtain,
                context,
                new ApplicationStart(context.getBean(CallOrigins.class).startingThread(), time),
                time);
    }

    /** It is no {@code Lifecycle}, so that executors can depend on it without stopping before the pools. */
    @Bean(JobPools.END_OF_SHUTDOWN)
    @Lazy(false)
    DisposableBean coordinatorEndOfShutdown(JobPools pools) {
        return pools::finishShutdown;
    }

    @Bean
    ApplicationMembership coordinatorApplicationMembership(JobPools pools) {
        return pools.application();
    }

    @Bean
    MethodGuard coordinatorGuard(
            JobPools pools, CallOrigins origins, DatabaseFence fence, Environment environment, BeanFactory factory) {
        return new MethodGuard(pools, origins, fence, environment, timeOf(factory));
    }

    @Bean(destroyMethod = "")
    Membership coordinatorMembership(JobPools pools, MethodGuard guard) {
        return MembershipBean.of(pools, guard);
    }

    @Bean
    CurrentEpoch currentEpoch(MethodGuard guard) {
        return guard::currentEpoch;
    }

    @Bean
    static EpochScheduling coordinatorEpochScheduling() {
        return new EpochScheduling();
    }

    @Bean
    static DatabaseFence coordinatorDatabaseFence(ConfigurableListableBeanFactory beans) {
        return new DatabaseFence(beans);
    }

    @Bean
    static CallOrigins coordinatorCallOrigins() {
        return new CallOrigins();
    }

    @Bean
    static LeaseListeners coordinatorLeaseListeners(ApplicationContext context) {
        return new LeaseListeners(context);
    }

    @Bean
    static ApplicationExecutors coordinatorApplicationExecutors(ConfigurableListableBeanFactory beans) {
        return new ApplicationExecutors(beans);
    }

    @Bean
    static PrimaryOnlyPostProcessor primaryOnlyPostProcessor(
            ObjectProvider<MethodGuard> guards, Environment environment) {
        Supplier<MethodGuard> guard = lazily(guards);
        return new PrimaryOnlyPostProcessor(call -> guard.get().invoke(call), environment);
    }

    @Bean
    static AsyncCallers coordinatorAsyncCallers(ObjectProvider<MethodGuard> guards, PrimaryOnlyPostProcessor wrappers) {
        Supplier<MethodGuard> guard = lazily(guards);
        return new AsyncCallers(call -> guard.get().invokeAsync(call), wrappers);
    }

    /** The guard is looked up without a lock, because the thread that creates the beans may call a method too. */
    private static Supplier<MethodGuard> lazily(ObjectProvider<MethodGuard> guards) {
        AtomicReference<@Nullable MethodGuard> found = new AtomicReference<>();
        return () -> {
            MethodGuard guard = found.get();
            if (guard == null) {
                guard = guards.getObject();
                found.set(guard);
            }
            return guard;
        };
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
