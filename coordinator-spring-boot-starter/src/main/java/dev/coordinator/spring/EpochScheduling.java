package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.spring.MethodSettings.JobAttributes;
import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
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
import org.springframework.scheduling.config.TriggerTask;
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

        @SuppressWarnings("ThreadLocalUsage")
        private final ThreadLocal<Boolean> hasInitialDelay = ThreadLocal.withInitial(() -> false);

        private final Map<String, JobTask> recordedJobs = new ConcurrentHashMap<>();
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
            registrar.aroundStart(scheduleTasks -> Optional.ofNullable(
                            beans.getBeanProvider(JobPools.class).getIfUnique())
                    .ifPresentOrElse(pools -> pools.schedulerStart().hold(registrar, scheduleTasks), scheduleTasks));
        }

        @Override
        public void setEmbeddedValueResolver(StringValueResolver valueResolver) {
            super.setEmbeddedValueResolver(valueResolver);
            resolver = valueResolver;
        }

        @Override
        protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
            Optional<JobAttributes> recorded = recordedJob(method);
            if (recorded.isPresent()) {
                processRecorded(scheduled, method, bean, recorded.get());
                return;
            }
            isPeriodic.set(scheduled.fixedDelay() >= 0
                    || scheduled.fixedRate() >= 0
                    || !scheduled.fixedDelayString().isEmpty()
                    || !scheduled.fixedRateString().isEmpty());
            hasInitialDelay.set(scheduled.initialDelay() > 0
                    || !scheduled.initialDelayString().isEmpty());
            try {
                super.processScheduled(scheduled, method, bean);
            } finally {
                isPeriodic.remove();
                hasInitialDelay.remove();
            }
        }

        private void processRecorded(Scheduled scheduled, Method method, Object bean, JobAttributes job) {
            Time time = CoordinatorAutoConfiguration.timeOf(factory.orElseThrow());
            String zone = resolver.resolveStringValue(scheduled.zone());
            JobRegistrar.Diversion diversion = new JobRegistrar.Diversion(
                    zone == null || zone.isEmpty()
                            ? ZoneId.systemDefault()
                            : StringUtils.parseTimeZoneString(zone).toZoneId(),
                    (schedule, text) -> schedule(
                            job.name(),
                            new RecordedJob(
                                    scheduledJob(bean, method, scheduled.scheduler()),
                                    job.on(schedule, text),
                                    this::liveJobs,
                                    time)),
                    time);
            registrar.divert(diversion, () -> super.processScheduled(scheduled, method, bean));
        }

        private @Nullable ScheduledTask schedule(String name, RecordedJob job) {
            JobTask other = recordedJobs.get(name);
            if (other != null && getScheduledTasks().contains(other.task())) {
                throw new IllegalArgumentException("the job '" + name + "' exists already: " + other.task());
            }
            ScheduledTask task = registrar.scheduleTriggerTask(new TriggerTask(job, RecordedJob.everySecond()));
            if (task != null) {
                recordedJobs.put(name, new JobTask(job, task));
            }
            return task;
        }

        /** Returns the jobs whose beans have not been destroyed. */
        private List<RecordedJob> liveJobs() {
            Set<ScheduledTask> live = getScheduledTasks();
            return recordedJobs.values().stream()
                    .filter(each -> live.contains(each.task()))
                    .map(JobTask::job)
                    .toList();
        }

        private Optional<JobAttributes> recordedJob(Method method) {
            return AnnotatedElementUtils.hasAnnotation(method, PrimaryOnly.class)
                    ? MethodSettings.of(method, factory.orElseThrow().getBean(Environment.class))
                            .job()
                    : Optional.empty();
        }

        @Override
        protected Runnable createRunnable(Object bean, Method method, @Nullable String qualifier) {
            return isJob(method) || recordedJob(method).isPresent()
                    ? scheduledJob(bean, method, qualifier)
                    : super.createRunnable(bean, method, qualifier);
        }

        private ScheduledJob scheduledJob(Object bean, Method method, @Nullable String qualifier) {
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
                    SingletonSupplier.of(() -> beans.getBean(JobPools.class).membershipOf(method))::obtain,
                    isPeriodic.get(),
                    hasInitialDelay.get(),
                    CoordinatorAutoConfiguration.timeOf(beans));
        }

        private static boolean isJob(Method method) {
            List<Class<?>> parameters = List.of(method.getParameterTypes());
            return (parameters.isEmpty() || parameters.equals(List.of(Epoch.class)))
                    && AnnotatedElementUtils.hasAnnotation(method, PrimaryOnly.class);
        }
    }
}
