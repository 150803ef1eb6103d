package dev.coordinator.spring;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The beans that listen to {@link ContextRefreshedEvent}, as far as they concern the start of the primary. */
final class RefreshListeners {

    private static final ResolvableType REFRESH = ResolvableType.forClass(ContextRefreshedEvent.class);
    private static final ResolvableType GRANT =
            ResolvableType.forClassWithGenerics(PayloadApplicationEvent.class, LeaseGrantedEvent.class);

    private final ConfigurableListableBeanFactory beans;

    RefreshListeners(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /**
     * Returns Spring's registries of JMS, Kafka, RabbitMQ and Pulsar listeners. They only note that the event has come, so it
     * may come twice. From then on, each start includes the listeners without auto-start.
     */
    @SuppressWarnings("unchecked")
    List<ApplicationListener<ContextRefreshedEvent>> registries() {
        return Arrays.stream(beans.getSingletonNames())
                .map(beans::getSingleton)
                .filter(bean -> bean instanceof ApplicationListener<?> && isRegistry(bean))
                .map(bean -> (ApplicationListener<ContextRefreshedEvent>) bean)
                .toList();
    }

    /** They have no common type, and may be absent. */
    private static boolean isRegistry(Object bean) {
        return bean instanceof SmartLifecycle
                && isOfSpring(bean)
                && ClassUtils.getUserClass(bean).getName().endsWith("ListenerEndpointRegistry");
    }

    private static boolean isOfSpring(@Nullable Object bean) {
        return bean != null && AopUtils.getTargetClass(bean).getName().startsWith("org.springframework.");
    }

    /** Whether one of the application's own has a bean of the primary injected, directly or through others. */
    boolean useWorkOfPrimary() {
        // Only the definition of its bean has the event of a lambda expression.
        String[] declared = beans.getBeanNamesForType(
                ResolvableType.forClassWithGenerics(ApplicationListener.class, REFRESH), false, false);
        return Stream.concat(
                        Arrays.stream(declared),
                        Arrays.stream(beans.getSingletonNames()).filter(name -> listensTo(REFRESH, name)))
                .filter(name -> !isOfSpring(beans.getSingleton(name)))
                .flatMap(name -> BeanDependencies.of(beans, name).stream())
                .anyMatch(name -> beans.getSingleton(name) instanceof PrimaryLifecycle || listensTo(GRANT, name));
    }

    /** A listener of all events doesn't count, because nothing says that it uses this one. */
    private boolean listensTo(ResolvableType event, String name) {
        return listenersOf(name)
                .anyMatch(listener -> listener.supportsEventType(event)
                        && !listener.supportsEventType(ResolvableType.forClass(ApplicationEvent.class)));
    }

    private Stream<GenericApplicationListener> listenersOf(String name) {
        Object bean = beans.getSingleton(name);
        if (bean == null) {
            return Stream.empty();
        }
        Stream<GenericApplicationListener> itself = bean instanceof ApplicationListener<?> listener
                ? Stream.of(new GenericApplicationListenerAdapter(listener))
                : Stream.empty();
        return Stream.concat(itself, annotatedMethods(name, AopUtils.getTargetClass(bean)));
    }

    private static Stream<GenericApplicationListener> annotatedMethods(String name, Class<?> type) {
        if (!AnnotationUtils.isCandidateClass(type, EventListener.class)) {
            return Stream.empty();
        }
        try {
            return Arrays.stream(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                    .filter(method -> AnnotatedElementUtils.hasAnnotation(method, EventListener.class))
                    .<GenericApplicationListener>map(method -> new ApplicationListenerMethodAdapter(name, type, method))
                    .toList()
                    .stream();
        } catch (RuntimeException | LinkageError missingClass) {
            return Stream.empty(); // Spring finds no listener in such a bean either.
        }
    }
}
