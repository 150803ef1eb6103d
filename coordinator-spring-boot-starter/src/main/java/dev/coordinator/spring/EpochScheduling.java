package dev.coordinator.spring;

import java.lang.reflect.Method;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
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
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * Lets {@code @Scheduled} methods with {@link PrimaryOnly} have their epoch as parameter, which Spring rejects, and
 * be recorded jobs.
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

    /** Spring's processor, which schedules each {@link PrimaryOnly} method as a {@link GuardedTask}. */
    static final class Processor extends ScheduledAnnotationBeanPostProcessor {

        private final JobRegistrar registrar;
        /** By the bare bean. Spring may destroy either, and its version decides by which one it knows the tasks. */
        private final Map<Object, Object> wrappers = Collections.synchronizedMap(new IdentityHashMap<>());

        /** Wrappers of the scoped beans that have been destroyed and not yet created again, by name. */
        private final Map<String, Object> awaitingSuccessor = new ConcurrentHashMap<>();

        private Optional<BeanFactory> factory = Optional.empty();
        private StringValueResolver resolver = text -> text;

        Processor() {
            this(new JobRegistrar());
        }

        private Processor(JobRegistrar registrar) {
            super(registrar);
            this.registrar = registrar;
        }

        @Override
        public void setBeanFactory(BeanFactory beans) {
            super.setBeanFactory(beans);
            factory = Optional.of(beans);
        }

        @Override
        public void setEmbeddedValueResolver(StringValueResolver valueResolver) {
            super.setEmbeddedValueResolver(valueResolver);
            resolver = valueResolver;
        }

        @Override
        public boolean requiresDestruction(Object bean) {
            Object bare = PrimaryOnlyPostProcessor.target(bean);
            return super.requiresDestruction(bare) || super.requiresDestruction(wrappers.getOrDefault(bare, bean));
        }

        /**
         * A scope such as that of {@code @RefreshScope} creates its bean again only at the next call, which may never come.
         * So the tasks of a wrapped bean continue until then.
         */
        @Override
        public void postProcessBeforeDestruction(Object bean, String name) {
            Object wrapper = Objects.requireNonNullElse(wrappers.remove(PrimaryOnlyPostProcessor.target(bean)), bean);
            if (AopUtils.isAopProxy(wrapper) && ScopedProxyUtils.isScopedTarget(name)) {
                endTasks(awaitingSuccessor.put(name, wrapper), name);
            } else {
                endTasks(wrapper, name);
            }
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            endTasks(awaitingSuccessor.remove(name), name);
            return super.postProcessAfterInitialization(bean, name);
        }

        private void endTasks(@Nullable Object wrapper, String name) {
            if (wrapper != null) {
                Set<ScheduledTask> ended = new HashSet<>(getScheduledTasks());
                super.postProcessBeforeDestruction(wrapper, name);
                super.postProcessBeforeDestruction(PrimaryOnlyPostProcessor.target(wrapper), name);
                ended.removeAll(getScheduledTasks());
                registrar.removeJobs(ended);
            }
        }

        @Override
        protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
            wrappers.put(PrimaryOnlyPostProcessor.target(bean), bean);
            if (!AnnotatedElementUtils.hasAnnotation(method, PrimaryOnly.class)
                    || !MethodSettings.hasParametersOfJob(method)) {
                JobRegistrar.offer(Optional.empty(), () -> super.processScheduled(scheduled, method, bean));
                return;
            }
            BeanFactory beans = factory.orElseThrow();
            MethodSettings settings = beans.getBean(PrimaryOnlyPostProcessor.class)
                    .settingsOf(method, AopProxyUtils.ultimateTargetClass(bean));
            Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
            ReflectionUtils.makeAccessible(invocable);
            String zone = resolver.resolveStringValue(scheduled.zone());
            ZoneId zoneId = zone == null || zone.isEmpty()
                    ? ZoneId.systemDefault()
                    : StringUtils.parseTimeZoneString(zone).toZoneId();
            GuardedTask task = new GuardedTask(bean, invocable, scheduled, settings, registrar, beans);
            ZonedDateTime now =
                    CoordinatorAutoConfiguration.timeOf(beans).instant().atZone(zoneId);
            JobRegistrar.offer(
                    Optional.of(new JobRegistrar.Offer(task, now)),
                    () -> super.processScheduled(scheduled, method, bean));
            // A cron expression can turn the method off. If it doesn't, the job adds the pool.
            if (scheduled.cron().isEmpty()) {
                beans.getBean(JobPools.class).get(settings.pool());
            }
        }

        @Override
        protected Runnable createRunnable(Object bean, Method method, @Nullable String qualifier) {
            return JobRegistrar.offered()
                    .<Runnable>map(JobRegistrar.Offer::task)
                    .orElseGet(() -> super.createRunnable(bean, method, qualifier));
        }
    }
}
