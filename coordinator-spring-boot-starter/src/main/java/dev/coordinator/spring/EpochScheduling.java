package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.spring.MethodSettings.Recording;
import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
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
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;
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

    /** Spring's processor, which schedules each {@link PrimaryOnly} method as a {@link ScheduledJob} or a {@link RecordedJob}. */
    static final class Processor extends ScheduledAnnotationBeanPostProcessor {

        private final JobRegistrar registrar;
        /** Spring doesn't pass the annotation on to {@link #createRunnable}, and a method can have several. */
        @SuppressWarnings("ThreadLocalUsage")
        private final ThreadLocal<Boolean> isPeriodic = ThreadLocal.withInitial(() -> false);

        private final Map<String, JobTask> recordedJobs = new ConcurrentHashMap<>();
        /** By the bare bean. Spring may destroy either, and its version decides by which one it knows the tasks. */
        private final Map<Object, Object> wrappers = Collections.synchronizedMap(new IdentityHashMap<>());

        /** Wrappers of the scoped beans that have been destroyed and not yet created again, by name. */
        private final Map<String, Object> awaitingSuccessor = new ConcurrentHashMap<>();

        private Optional<BeanFactory> factory = Optional.empty();
        private StringValueResolver resolver = text -> text;

        private record JobTask(RecordedJob job, ScheduledTask task) {}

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
                super.postProcessBeforeDestruction(wrapper, name);
                super.postProcessBeforeDestruction(PrimaryOnlyPostProcessor.target(wrapper), name);
            }
        }

        @Override
        protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
            wrappers.put(PrimaryOnlyPostProcessor.target(bean), bean);
            Optional<MethodSettings> recorded = settingsOf(method, bean)
                    .filter(settings -> settings.recording() == Recording.NAMED
                            || !scheduled.cron().isEmpty());
            if (recorded.isPresent()) {
                processRecorded(scheduled, method, bean, recorded.get());
                return;
            }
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

        private void processRecorded(Scheduled scheduled, Method method, Object bean, MethodSettings settings) {
            Time time = CoordinatorAutoConfiguration.timeOf(factory.orElseThrow());
            String zone = resolver.resolveStringValue(scheduled.zone());
            JobRegistrar.Diversion diversion = new JobRegistrar.Diversion(
                    settings.recording() == Recording.NAMED,
                    zone == null || zone.isEmpty()
                            ? ZoneId.systemDefault()
                            : StringUtils.parseTimeZoneString(zone).toZoneId(),
                    (schedule, text) -> {
                        JobDefinition job = new JobDefinition(
                                freeName(settings), schedule, settings.catchUp(), settings.repeatsInterrupted(), text);
                        ScheduledJob call = scheduledJob(bean, method, scheduled.scheduler(), settings);
                        return schedule(new RecordedJob(call, settings, job, time));
                    },
                    time);
            registrar.divert(diversion, () -> super.processScheduled(scheduled, method, bean));
        }

        /** A method can have several schedules, and a class several beans. */
        private String freeName(MethodSettings settings) {
            Set<ScheduledTask> live = getScheduledTasks();
            String name = settings.jobName();
            for (int number = 2; ; number++) {
                JobTask other = recordedJobs.get(name);
                if (other == null || !live.contains(other.task())) {
                    return name;
                }
                if (settings.recording() == Recording.NAMED) {
                    throw new IllegalArgumentException("the job '" + name + "' exists already: " + other.task());
                }
                name = settings.jobName() + "-" + number;
            }
        }

        private @Nullable ScheduledTask schedule(RecordedJob job) {
            ScheduledTask task = registrar.scheduleTriggerTask(job.task());
            if (task != null) {
                recordedJobs.put(job.definition().name(), new JobTask(job, task));
            }
            return task;
        }

        /** Returns the jobs whose tasks have not ended with their beans. */
        List<RecordedJob> liveJobs() {
            Set<ScheduledTask> live = getScheduledTasks();
            return recordedJobs.values().stream()
                    .filter(each -> live.contains(each.task()))
                    .map(JobTask::job)
                    .toList();
        }

        /** Empty for a method without a guard, and for one whose parameters Spring must reject. */
        private Optional<MethodSettings> settingsOf(Method method, Object bean) {
            if (!AnnotatedElementUtils.hasAnnotation(method, PrimaryOnly.class)) {
                return Optional.empty();
            }
            Environment environment = factory.orElseThrow().getBean(Environment.class);
            List<Class<?>> parameters = List.of(method.getParameterTypes());
            MethodSettings settings = MethodSettings.of(method, AopProxyUtils.ultimateTargetClass(bean), environment);
            boolean isRecorded = settings.hasCron() || settings.recording() == Recording.NAMED;
            boolean hasValidParameters = isRecorded
                    ? MethodSettings.hasParametersOfJob(method)
                    : (parameters.isEmpty() || parameters.equals(List.of(Epoch.class)));
            return hasValidParameters ? Optional.of(settings) : Optional.empty();
        }

        @Override
        protected Runnable createRunnable(Object bean, Method method, @Nullable String qualifier) {
            return settingsOf(method, bean)
                    .<Runnable>map(settings -> scheduledJob(bean, method, qualifier, settings))
                    .orElseGet(() -> super.createRunnable(bean, method, qualifier));
        }

        private ScheduledJob scheduledJob(
                Object bean, Method method, @Nullable String qualifier, MethodSettings settings) {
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
                    SingletonSupplier.of(() -> beans.getBean(JobPools.class))::obtain,
                    settings,
                    isPeriodic.get(),
                    CoordinatorAutoConfiguration.timeOf(beans));
        }
    }
}
