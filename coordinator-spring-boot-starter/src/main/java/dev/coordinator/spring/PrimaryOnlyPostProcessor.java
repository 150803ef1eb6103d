package dev.coordinator.spring;

import dev.coordinator.spring.MethodSettings.Recording;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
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
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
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

    /** Spring calls these methods before it has wrapped the bean, or without the wrapper. */
    private static final List<String> CALLED_UNWRAPPED = List.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            "javax.annotation.PostConstruct",
            "javax.annotation.PreDestroy");
    /** Part of the annotations of all listeners for messages, such as {@code @KafkaListener}. */
    private static final String MESSAGE_MAPPING = "org.springframework.messaging.handler.annotation.MessageMapping";

    /** Kotlin adds a parameter of this type to each {@code suspend} function. */
    private static final String CONTINUATION = "kotlin.coroutines.Continuation";

    private final Advisor primaryOnly;
    private final Environment environment;
    private final Set<String> namedPools = ConcurrentHashMap.newKeySet();
    /** Wrappers that other beans of a circle have received before the bean was complete. */
    private final List<Object> earlyWrappers = new CopyOnWriteArrayList<>();

    private Optional<ConfigurableListableBeanFactory> beans = Optional.empty();
    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();
    private final Set<String> wrapped = ConcurrentHashMap.newKeySet();
    private Runnable checkAll = () -> {};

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
        Set<String> given = Set.of(factory.getSingletonNames());
        checkAll = () -> Stream.of(factory.getBeanDefinitionNames())
                .filter(name -> !given.contains(name) && !wrapped.contains(name))
                .forEach(name -> checkNeedsNoWrapping(name, factory.getSingleton(name)));
    }

    @Override
    public void afterSingletonsInstantiated() {
        checkAll.run();
    }

    /** A bean that another post-processor needs is created too early to be wrapped. Spring only logs a warning. */
    private void checkNeedsNoWrapping(String name, @Nullable Object bean) {
        if (bean != null && isEligible(AopUtils.getTargetClass(bean))) {
            throw new IllegalStateException("@PrimaryOnly has no effect in the bean '" + name + "', because a"
                    + " BeanPostProcessor needs this bean, so Spring creates it too early. Move the method to another"
                    + " bean, or inject an ObjectProvider into the BeanPostProcessor");
        }
    }

    /** Returns the pools that methods name, also those of beans that don't exist yet. */
    Set<String> namedPools() {
        beans.ifPresent(factory -> Stream.of(factory.getBeanDefinitionNames())
                .filter(name -> !factory.containsSingleton(name)
                        && !factory.getBeanDefinition(name).isAbstract())
                .flatMap(name -> Stream.ofNullable(factory.getType(name, false)))
                .filter(super::isEligible)
                .forEach(type -> readSettings(type)));
        return Set.copyOf(namedPools);
    }

    private void readSettings(Class<?> type) {
        forEachPrimaryOnly(type, method -> readSettings(method, type));
    }

    private void readSettings(Method method, Class<?> type) {
        try {
            MethodSettings settings = MethodSettings.of(method, type, environment);
            settings.pool().ifPresent(namedPools::add);
            if (settings.recording() == Recording.NAMED && hasOtherScheduling()) {
                throw new IllegalArgumentException("the runs of a job can't be recorded, because another library has"
                        + " replaced Spring's ScheduledAnnotationBeanPostProcessor");
            }
        } catch (IllegalArgumentException e) {
            throw unusable(method, String.valueOf(e.getMessage()));
        }
    }

    private boolean hasOtherScheduling() {
        return beans.filter(factory ->
                        factory.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false).length
                                > factory.getBeanNamesForType(EpochScheduling.Processor.class, false, false).length)
                .isPresent();
    }

    /** Ahead of time, Spring passes the class of an existing proxy. That proxy will receive our advisor too. */
    @Override
    public Class<?> determineBeanType(Class<?> type, String name) {
        return SpringProxy.class.isAssignableFrom(type) ? type : super.determineBeanType(type, name);
    }

    /** Rejects setters before they run. */
    @Override
    public boolean postProcessAfterInstantiation(Object bean, String name) {
        var _ = isEligible(AopUtils.getTargetClass(bean));
        return true;
    }

    /** Rejects init methods before they run. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Class<?> type = AopUtils.getTargetClass(bean);
        if (isEligible(type)) {
            Optional<AbstractBeanDefinition> definition = beans.filter(factory -> factory.containsBeanDefinition(name))
                    .map(factory -> (AbstractBeanDefinition) factory.getMergedBeanDefinition(name));
            forEachPrimaryOnly(type, method -> {
                if (BeanCallbacks.includes(method, type, definition)) {
                    throw unusable(
                            method,
                            "it is an init or destroy method, which Spring calls on every instance. Use a"
                                    + " PrimaryLifecycle");
                }
            });
        }
        return bean;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        Object result = wrap(bean, name);
        if (result instanceof Advised advised && isIn(advised)) {
            forEachPrimaryOnly(AopUtils.getTargetClass(bean), this::checkIsGuardedInCircle);
            earlyWrappers.add(result);
        }
        return result;
    }

    /** Other post-processors receive a bean of a circle without its wrapper, and some keep it to call it later. */
    private void checkIsGuardedInCircle(Method method) {
        boolean isListener = method.getName().equals("onApplicationEvent")
                && ApplicationListener.class.isAssignableFrom(method.getDeclaringClass());
        boolean hasOtherScheduling = !AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class)
                        .isEmpty()
                && beans.orElseThrow().getBeanNamesForType(EpochScheduling.Processor.class, false, false).length == 0;
        if (isListener || hasOtherScheduling) {
            throw unusable(
                    method,
                    "Spring would call it on standbys too, because its bean is part of a circular reference. Break"
                            + " the circle, for example with @Lazy");
        }
    }

    /** Whether the wrapper has the guard. */
    boolean isIn(Advised wrapper) {
        return wrapper.indexOf(primaryOnly) >= 0;
    }

    Optional<Object> earlyWrapperOf(Object bean) {
        return earlyWrappers.stream()
                .filter(wrapper -> isSame(target(wrapper), target(bean)))
                .findFirst();
    }

    /** Returns the bean without its wrappers. */
    static Object target(Object bean) {
        Object inner = AopProxyUtils.getSingletonTarget(bean);
        return inner == null ? bean : target(inner);
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(Object one, Object other) {
        return one == other;
    }

    /** Spring itself replaces a bean of a circle by its early wrapper, but only if it gets the bare bean back. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return !AopUtils.isAopProxy(bean) && earlyWrapperOf(bean).isPresent() ? bean : wrap(bean, name);
    }

    private Object wrap(Object bean, String name) {
        Object result = super.postProcessAfterInitialization(bean, name);
        if (result instanceof Advised advised && isIn(advised)) {
            checkAsyncIsOutside(advised, AopUtils.getTargetClass(bean));
            wrapped.add(name);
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
            forEachPrimaryOnly(
                    targetClass,
                    method -> problem(method, targetClass).ifPresent(problem -> {
                        throw unusable(method, problem);
                    }));
            readSettings(targetClass);
            SelfCalls.forEachUnguarded(ClassUtils.getUserClass(targetClass), (method, caller) -> {
                throw unusable(
                        method,
                        caller + " calls it on this, which bypasses the guard, so it would run on every instance. Add"
                                + " @PrimaryOnly to the caller, or move one of them to another bean");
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
        if (CALLED_UNWRAPPED.stream().anyMatch(name -> AnnotatedElementUtils.isAnnotated(method, name))) {
            return Optional.of("Spring can't intercept @PostConstruct and @PreDestroy. Use a PrimaryLifecycle");
        }
        if (BeanCallbacks.isInjection(method, targetClass)) {
            return Optional.of("Spring calls it on every instance to inject a dependency. Use a PrimaryLifecycle");
        }
        if (isCalledAtStart(method, targetClass)) {
            return Optional.of(
                    "Spring calls it only once, so an instance that becomes primary later would never run it. Use an @EventListener for"
                            + " LeaseGrantedEvent");
        }
        if (method.getReturnType() != void.class && AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)) {
            return Optional.of("a standby would log an error at each run, because it has no value to return. Let the"
                    + " @Scheduled method return void");
        }
        if (AnnotatedElementUtils.isAnnotated(method, MESSAGE_MAPPING)) {
            return Optional.of("a standby would discard the messages. Start the listener on the primary only, with a"
                    + " PrimaryLifecycle");
        }
        if (MethodSettings.returnsLateResult(method)
                && !(MethodSettings.returnsFuture(method) && MethodSettings.isAsync(method, targetClass))) {
            return Optional.of("it returns before its work has ended, so the lease could be released too early."
                    + " Wait for the result in the method");
        }
        return WebRequests.problem(method);
    }

    /** An application joins its pool at the end of its start, and learns a little later whether it is primary. */
    private static boolean isCalledAtStart(Method method, Class<?> targetClass) {
        boolean isRunner = method.getName().equals("run")
                && (ApplicationRunner.class.isAssignableFrom(method.getDeclaringClass())
                        || CommandLineRunner.class.isAssignableFrom(method.getDeclaringClass()));
        return isRunner
                || Stream.of(listenedEvents(method, targetClass))
                        .anyMatch(event -> event == ContextRefreshedEvent.class
                                || SpringApplicationEvent.class.isAssignableFrom(event));
    }

    private static Class<?>[] listenedEvents(Method method, Class<?> targetClass) {
        if (method.getName().equals("onApplicationEvent") && ApplicationListener.class.isAssignableFrom(targetClass)) {
            return new Class<?>[] {
                ResolvableType.forClass(ApplicationListener.class, targetClass)
                        .getGeneric()
                        .toClass()
            };
        }
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        if (listener == null) {
            return new Class<?>[0];
        }
        return listener.classes().length == 0 ? method.getParameterTypes() : listener.classes();
    }
}
