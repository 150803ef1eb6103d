package dev.coordinator.spring;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.AbstractApplicationEventMulticaster;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;

/**
 * Listeners of {@link LeaseGrantedEvent} and {@link LeaseLostEvent}. The lease is held until they have returned, so they
 * are called on the starter's own thread, and one that would return before its work has ended is refused.
 */
final class LeaseListeners implements EventListenerFactory, Ordered, SmartInitializingSingleton {

    private static final List<Class<?>> EVENTS = List.of(LeaseGrantedEvent.class, LeaseLostEvent.class);

    private final ApplicationContext context;
    private volatile boolean exist;

    LeaseListeners(ApplicationContext context) {
        this.context = context;
    }

    /** Whether a bean listens to one of the two events. */
    boolean exist() {
        return exist;
    }

    /** Bypasses the executor and the error handler of a multicaster. After a failed stop, the other listeners still stop. */
    void publish(Object payload) {
        if (context instanceof ConfigurableApplicationContext own && !own.isActive()) {
            return; // The work has outlasted the application.
        }
        PayloadApplicationEvent<Object> event = new PayloadApplicationEvent<>(context, payload);
        List<Throwable> failures = new ArrayList<>();
        for (ApplicationContext each = context; each != null; each = each.getParent()) {
            ApplicationEventMulticaster multicaster = each.getBean(
                    AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME,
                    ApplicationEventMulticaster.class);
            if (multicaster instanceof SimpleApplicationEventMulticaster simple) {
                SimpleApplicationEventMulticaster direct = new SimpleApplicationEventMulticaster();
                listenersOf(simple, event).forEach(direct::addApplicationListener);
                direct.setErrorHandler(payload instanceof LeaseLostEvent ? failures::add : null);
                multicaster = direct;
            }
            multicaster.multicastEvent(event);
        }
        if (!failures.isEmpty()) {
            RuntimeException failure = new IllegalStateException("a listener has failed", failures.removeFirst());
            failures.forEach(failure::addSuppressed);
            throw failure;
        }
    }

    /** Spring shows them only to subclasses. */
    @SuppressWarnings("unchecked")
    private static Collection<ApplicationListener<?>> listenersOf(
            AbstractApplicationEventMulticaster multicaster, ApplicationEvent event) {
        try {
            Method lookup = AbstractApplicationEventMulticaster.class.getDeclaredMethod(
                    "getApplicationListeners", ApplicationEvent.class, ResolvableType.class);
            lookup.setAccessible(true);
            return (Collection<ApplicationListener<?>>)
                    lookup.invoke(multicaster, event, ResolvableType.forInstance(event));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("can't find the listeners of " + event, e);
        }
    }

    /** Whether the method is an {@code @EventListener} for one of the two events. */
    static boolean includes(Method method) {
        return MethodSettings.listenedEvents(method).stream().anyMatch(EVENTS::contains);
    }

    /** Spring asks this for each {@code @EventListener}, also of lazy beans. It only checks the method. */
    @Override
    public boolean supportsMethod(Method method) {
        if (includes(method)) {
            exist = true;
            check(method, method.getDeclaringClass());
        }
        return false;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (Class<?> payload : EVENTS) {
            ResolvableType event = ResolvableType.forClassWithGenerics(PayloadApplicationEvent.class, payload);
            Stream.of(context.getBeanNamesForType(
                            ResolvableType.forClassWithGenerics(ApplicationListener.class, event), false, false))
                    .<Class<?>>flatMap(name -> Stream.ofNullable(context.getType(name)))
                    .map(ClassUtils::getUserClass)
                    .forEach(type -> {
                        exist = true;
                        Method method = ClassUtils.getMethodIfAvailable(
                                type, "onApplicationEvent", PayloadApplicationEvent.class);
                        if (method != null) {
                            check(method, type);
                        }
                    });
        }
    }

    private void check(Method method, Class<?> type) {
        boolean isAsync = MethodSettings.isAsync(method, type)
                && context.getBeanNamesForType(AsyncAnnotationBeanPostProcessor.class, false, false).length > 0;
        if (isAsync || MethodSettings.returnsLateResult(method)) {
            throw new IllegalStateException(
                    method + " can't listen to the events of the lease: it returns before its work"
                            + " has ended, so the lease could be released too early. Remove @Async, and return void");
        }
    }

    @Override
    public ApplicationListener<?> createApplicationListener(String beanName, Class<?> type, Method method) {
        throw new IllegalStateException("this factory supports no method");
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
