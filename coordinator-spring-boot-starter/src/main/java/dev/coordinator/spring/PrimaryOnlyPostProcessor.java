package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.spring.MethodSettings.Recording;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.MethodMatcher;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodClassKey;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Wraps beans with {@link PrimaryOnly} methods, and rejects methods for which the annotation could not work. */
final class PrimaryOnlyPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements BeanFactoryPostProcessor, SmartInitializingSingleton {

    private static final String CALLBACK =
            "Spring calls it on every instance, as an init or destroy method or to inject a dependency. Use a PrimaryLifecycle";

    /** Part of the annotations of all listeners for messages, such as {@code @KafkaListener}. */
    private static final String MESSAGE_MAPPING = "org.springframework.messaging.handler.annotation.MessageMapping";

    /** Kotlin adds a parameter of this type to each {@code suspend} function. */
    private static final String CONTINUATION = "kotlin.coroutines.Continuation";

    private final Advisor primaryOnly;
    private final Environment environment;
    private final Map<MethodClassKey, MethodSettings> methods = new ConcurrentHashMap<>();
    /** Spring creates this bean on the thread that refreshes the context, before those of the application. */
    private final Thread startingThread = Thread.currentThread();

    private Optional<ConfigurableListableBeanFactory> beans = Optional.empty();
    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();
    /** Names of the beans that have their wrapper, or need none. */
    private final Set<String> ready = ConcurrentHashMap.newKeySet();

    PrimaryOnlyPostProcessor(MethodInterceptor interceptor, Environment environment) {
        this.environment = environment;
        primaryOnly =
                new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, PrimaryOnly.class, true), interceptor);
        this.advisor = primaryOnly;
        // Outside of transactions, so that they commit while the lease is held.
        setBeforeExistingAdvisors(true);
        // Before the processors of @Scheduled, which calls the wrapped bean, and of @Async, which wraps it again.
        setOrder(Ordered.LOWEST_PRECEDENCE - 1);
        setProxyTargetClass(true);
    }

    /** Objects that exist before any bean is created, such as mocks in tests, are used as they are. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        beans = Optional.of(factory);
        ready.addAll(List.of(factory.getSingletonNames()));
    }

    /** A bean that another post-processor needs is created too early to be wrapped. Spring only logs a warning. */
    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans().getBeanDefinitionNames()) {
            Object bean = beans().getSingleton(name);
            if (bean != null && !ready.contains(name) && isEligible(AopUtils.getTargetClass(bean))) {
                throw new IllegalStateException("@PrimaryOnly has no effect in the bean '" + name + "', because a"
                        + " BeanPostProcessor needs this bean, so Spring creates it too early. Move the method to another"
                        + " bean, or inject an ObjectProvider into the BeanPostProcessor");
            }
        }
    }

    private ConfigurableListableBeanFactory beans() {
        return beans.orElseThrow();
    }

    Thread startingThread() {
        return startingThread;
    }

    /** Returns the guarded methods, also those of beans that don't exist yet. */
    Stream<MethodSettings> methods() {
        Stream.of(beans().getBeanDefinitionNames())
                .filter(name -> !beans().containsSingleton(name)
                        && !beans().getBeanDefinition(name).isAbstract())
                .flatMap(name -> Stream.ofNullable(beans().getType(name, false)))
                .filter(super::isEligible)
                .forEach(type -> forEachPrimaryOnly(type, method -> settingsOf(method, type)));
        return methods.values().stream();
    }

    /** @param type the class of the bean */
    MethodSettings settingsOf(Method method, Class<?> type) {
        return methods.computeIfAbsent(
                new MethodClassKey(method, type),
                _ -> readSettings(AopUtils.getMostSpecificMethod(method, type), type));
    }

    private MethodSettings readSettings(Method method, Class<?> type) {
        try {
            MethodSettings settings = MethodSettings.of(method, type, environment);
            if (Set.of(Recording.NAMED, Recording.WITH_OPTIONS).contains(settings.recording())
                    && hasOtherScheduling()) {
                throw new IllegalArgumentException("the runs of a job can't be recorded, because another library has"
                        + " replaced Spring's ScheduledAnnotationBeanPostProcessor");
            }
            return settings;
        } catch (IllegalArgumentException e) {
            throw unusable(method, String.valueOf(e.getMessage()));
        }
    }

    /** Whether another library calls the {@code @Scheduled} methods. */
    boolean hasOtherScheduling() {
        return count(ScheduledAnnotationBeanPostProcessor.class) > count(EpochScheduling.Processor.class);
    }

    private int count(Class<?> type) {
        return beans().getBeanNamesForType(type, false, false).length;
    }

    /** Ahead of time, Spring passes the class of an existing proxy. That proxy will receive our advisor too. */
    @Override
    public Class<?> determineBeanType(Class<?> type, String name) {
        return SpringProxy.class.isAssignableFrom(type) ? type : super.determineBeanType(type, name);
    }

    /** Rejects setters and init methods before they run. */
    @Override
    public boolean postProcessAfterInstantiation(Object bean, String name) {
        Class<?> type = AopUtils.getTargetClass(bean);
        if (isEligible(type) && beans().containsBeanDefinition(name)) {
            AbstractBeanDefinition definition = (AbstractBeanDefinition) beans().getMergedBeanDefinition(name);
            forEachPrimaryOnly(type, method -> {
                if (BeanCallbacks.isOfDefinition(method, type, definition)) {
                    throw unusable(method, CALLBACK);
                }
            });
        }
        return true;
    }

    /** Other post-processors would receive the bean without its wrapper, and some keep it to call it later. */
    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        forEachPrimaryOnly(AopUtils.getTargetClass(bean), method -> {
            throw unusable(
                    method, "its bean is part of a circular reference. Break the circle, for example with @Lazy");
        });
        return bean;
    }

    /** Returns the bean without its wrappers. */
    static Object target(Object bean) {
        Object inner = AopProxyUtils.getSingletonTarget(bean);
        return inner == null ? bean : target(inner);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Object result = super.postProcessAfterInitialization(bean, name);
        if (result instanceof Advised advised && advised.indexOf(primaryOnly) >= 0) {
            checkAsyncIsOutside(advised, AopUtils.getTargetClass(bean));
            ready.add(name);
            copyDependencies(target(bean), result);
        }
        return result;
    }

    /**
     * Spring can't pass a final method on to the bean, so it runs on the wrapper, whose fields are empty. The wrapper gets
     * those that never change. Each method in a base class of Kotlin is final unless it is declared open.
     */
    private static void copyDependencies(Object bean, Object wrapper) {
        Class<?> type = bean.getClass();
        boolean hasFinalMethod = Stream.of(
                        ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                .anyMatch(method -> (method.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE | Modifier.STATIC))
                        == Modifier.FINAL);
        if (hasFinalMethod && type.isInstance(wrapper) && !AopUtils.isAopProxy(bean)) {
            ReflectionUtils.doWithFields(
                    type,
                    field -> field.set(wrapper, field.get(bean)),
                    field -> !Modifier.isStatic(field.getModifiers())
                            && (Modifier.isFinal(field.getModifiers()) || BeanCallbacks.isInjected(field))
                            && field.trySetAccessible());
        }
    }

    /** Checks that {@code @Async} wraps our advisor. Advisors that exist already would run inside it. */
    private static void checkAsyncIsOutside(Advised advised, Class<?> targetClass) {
        for (Advisor inner : advised.getAdvisors()) {
            if (inner.getAdvice() instanceof AsyncExecutionInterceptor && inner instanceof PointcutAdvisor async) {
                MethodMatcher matcher = async.getPointcut().getMethodMatcher();
                forEachPrimaryOnly(targetClass, method -> {
                    if (matcher.matches(method, targetClass)) {
                        throw unusable(
                                method,
                                "it would return before its work has ended, because of the order in @EnableAsync."
                                        + " Remove that order");
                    }
                });
            }
        }
    }

    @Override
    protected boolean isEligible(Class<?> targetClass) {
        boolean eligible = super.isEligible(targetClass);
        if (eligible && !checked.contains(targetClass)) {
            forEachPrimaryOnly(targetClass, method -> {
                problem(method, targetClass).ifPresent(problem -> {
                    throw unusable(method, problem);
                });
                settingsOf(method, targetClass);
            });
            SelfCalls.forEachUnguarded(ClassUtils.getUserClass(targetClass), (method, caller) -> {
                throw unusable(
                        method,
                        caller + " calls it on this, which bypasses its guard. Give the caller the same @PrimaryOnly,"
                                + " make a helper private, or move one of them to another bean");
            });
            checked.add(targetClass);
        }
        return eligible;
    }

    private static void forEachPrimaryOnly(Class<?> targetClass, ReflectionUtils.MethodCallback check) {
        ReflectionUtils.doWithMethods(
                targetClass, check, method -> AnnotatedElementUtils.hasAnnotation(method, PrimaryOnly.class));
    }

    private static IllegalStateException unusable(Method method, String problem) {
        return new IllegalStateException("@PrimaryOnly can't be used on " + method + ": " + problem);
    }

    private static Optional<String> problem(Method method, Class<?> targetClass) {
        if (Stream.of(method.getParameterTypes())
                .anyMatch(type -> type.getName().equals(CONTINUATION))) {
            return Optional.of("a suspend function returns before its work has ended, so the lease could be released"
                    + " too early. Use runBlocking in a plain function");
        }
        if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0) {
            return Optional.of("Spring can't intercept private, static and final methods");
        }
        if ((method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0
                && !method.getDeclaringClass().getPackageName().equals(targetClass.getPackageName())) {
            return Optional.of("Spring can't intercept it in " + targetClass.getName()
                    + ", which is in another package. Make the method protected or public");
        }
        if (BeanCallbacks.isOfClass(method, targetClass)) {
            return Optional.of(CALLBACK);
        }
        if (isCalledAtStartOrEnd(method, targetClass)) {
            return Optional.of(
                    "Spring calls it only once, when this instance may be a standby. Use an @EventListener for"
                            + " LeaseGrantedEvent or LeaseLostEvent");
        }
        if (AnnotatedElementUtils.isAnnotated(method, MESSAGE_MAPPING)) {
            return Optional.of("a standby would discard the messages. Start the listener on the primary only, with a"
                    + " PrimaryLifecycle");
        }
        if (MethodSettings.isAsync(method, targetClass) && !hasCallerWithResult(method)) {
            return Optional.of("with @Async, no caller and no record could learn whether it has run. Return a"
                    + " CompletableFuture. For a listener or a @Scheduled method, remove @Async. To run the latter at the"
                    + " same time, raise spring.task.scheduling.pool.size");
        }
        if (listensAfterTransaction(method)) {
            return Optional.of("a standby would drop the event after the transaction, and no caller could learn of it."
                    + " Use the phase BEFORE_COMMIT, or store the event for a @Scheduled method");
        }
        boolean isAwaited = MethodSettings.returnsFuture(method) && MethodSettings.isAsync(method, targetClass);
        if ((MethodSettings.returnsLateResult(method) && !isAwaited) || WebRequests.respondsLater(method)) {
            return Optional.of("it returns before its work has ended, so the lease could be released too early."
                    + " Wait for the result in the method");
        }
        if (WebRequests.areHandledBy(method)
                && List.of(method.getParameterTypes()).contains(Epoch.class)) {
            return Optional.of("Spring would read the Epoch parameter from the request. Inject CurrentEpoch instead");
        }
        return Optional.empty();
    }

    private static boolean hasCallerWithResult(Method method) {
        return method.getReturnType() != void.class
                && !AnnotatedElementUtils.hasAnnotation(method, EventListener.class)
                && AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class)
                        .isEmpty();
    }

    private static boolean listensAfterTransaction(Method method) {
        Map<String, @Nullable Object> listener = AnnotatedElementUtils.findMergedAnnotationAttributes(
                method, "org.springframework.transaction.event.TransactionalEventListener", false, false);
        return listener != null && !String.valueOf(listener.get("phase")).equals("BEFORE_COMMIT");
    }

    /** An application joins its pool at the end of its start, and learns a little later whether it is primary. */
    private static boolean isCalledAtStartOrEnd(Method method, Class<?> targetClass) {
        boolean isRunner = method.getName().equals("run")
                && (ApplicationRunner.class.isAssignableFrom(method.getDeclaringClass())
                        || CommandLineRunner.class.isAssignableFrom(method.getDeclaringClass()));
        return isRunner
                || listenedEvents(method, targetClass).stream()
                        .anyMatch(event -> ApplicationContextEvent.class.isAssignableFrom(event)
                                || SpringApplicationEvent.class.isAssignableFrom(event));
    }

    private static List<Class<?>> listenedEvents(Method method, Class<?> targetClass) {
        if (method.getName().equals("onApplicationEvent") && ApplicationListener.class.isAssignableFrom(targetClass)) {
            return List.of(ResolvableType.forClass(ApplicationListener.class, targetClass)
                    .getGeneric()
                    .toClass());
        }
        return MethodSettings.listenedEvents(method);
    }
}
