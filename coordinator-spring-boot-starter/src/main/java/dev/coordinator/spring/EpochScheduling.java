package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Lets {@code @Scheduled} methods with {@link PrimaryOnly} have their epoch as parameter, which Spring rejects, and
 * make up for skipped runs.
 *
 * <p>It replaces Spring's processor of {@code @Scheduled}, unless another library has replaced that already.
 */
final class EpochScheduling implements BeanDefinitionRegistryPostProcessor {

    /** The name of the bean depends on Spring's version. */
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        for (String name : registry.getBeanDefinitionNames()) {
            String origin = registry.getBeanDefinition(name).getFactoryBeanName();
            if (SchedulingConfiguration.class.getName().equals(origin)) {
                RootBeanDefinition processor = new RootBeanDefinition(Processor.class);
                processor.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
                registry.removeBeanDefinition(name);
                registry.registerBeanDefinition(name, processor);
            }
        }
    }

    /** Spring's processor, which schedules each {@link PrimaryOnly} method as a {@link ScheduledJob}. */
    static final class Processor extends ScheduledAnnotationBeanPostProcessor {

        private final ScheduledTaskRegistrar registrar;
        /** Spring doesn't pass the annotation on to {@link #createRunnable}, and a method can have several. */
        @SuppressWarnings("ThreadLocalUsage")
        private final ThreadLocal<Boolean> isPeriodic = ThreadLocal.withInitial(() -> false);

        private Optional<BeanFactory> factory = Optional.empty();

        Processor() {
            this(new ScheduledTaskRegistrar());
        }

        private Processor(ScheduledTaskRegistrar registrar) {
            super(registrar);
            this.registrar = registrar;
        }

        @Override
        public void setBeanFactory(BeanFactory beans) {
            super.setBeanFactory(beans);
            factory = Optional.of(beans);
        }

        @Override
        protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
            isPeriodic.set(scheduled.fixedDelay() >= 0
                    || scheduled.fixedRate() >= 0
                    || !scheduled.fixedDelayString().isEmpty()
                    || !scheduled.fixedRateString().isEmpty());
            try {
                super.processScheduled(scheduled, method, bean);
            } finally {
                isPeriodic.remove();
            }
        }

        @Override
        protected Runnable createRunnable(Object bean, Method method, @Nullable String qualifier) {
            if (!isJob(method)) {
                return super.createRunnable(bean, method, qualifier);
            }
            BeanFactory beans = factory.orElseThrow();
            Object wrapper = beans.getBean(PrimaryOnlyPostProcessor.class)
                    .earlyWrapperOf(bean)
                    .orElse(bean);
            Method invocable = AopUtils.selectInvocableMethod(method, wrapper.getClass());
            ReflectionUtils.makeAccessible(invocable);
            return new ScheduledJob(
                    wrapper,
                    invocable,
                    qualifier,
                    registrar,
                    SingletonSupplier.of(() -> beans.getBean(JobPools.class).runsOf(method))::obtain,
                    isPeriodic.get());
        }

        private static boolean isJob(Method method) {
            List<Class<?>> parameters = List.of(method.getParameterTypes());
            return (parameters.isEmpty() || parameters.equals(List.of(Epoch.class)))
                    && AnnotatedElementUtils.hasAnnotation(method, PrimaryOnly.class);
        }
    }
}
