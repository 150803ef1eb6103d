package dev.coordinator.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** Setters, init and destroy methods of a bean. Spring calls them without the wrapper, or while no instance is primary. */
final class BeanCallbacks {

    private static final List<String> INJECTING = List.of(
            "org.springframework.beans.factory.annotation.Autowired",
            "org.springframework.beans.factory.annotation.Value",
            "jakarta.annotation.Resource",
            "jakarta.inject.Inject",
            "javax.annotation.Resource",
            "javax.inject.Inject");

    private BeanCallbacks() {}

    /** Whether Spring calls the method to pass a dependency to the new bean. */
    static boolean isInjection(Method method, Class<?> type) {
        return isInjected(method)
                || ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                        .anyMatch(known -> isAwareSetter(method, known));
    }

    static boolean isInjected(AnnotatedElement member) {
        return INJECTING.stream().anyMatch(name -> AnnotatedElementUtils.isAnnotated(member, name));
    }

    /** An application's interface can extend {@link Aware} and add methods for its own work. */
    private static boolean isAwareSetter(Method method, Class<?> known) {
        return Aware.class.isAssignableFrom(known)
                && ((known.getName().startsWith("org.springframework.")
                                && ClassUtils.hasMethod(known, method.getName(), method.getParameterTypes()))
                        || Stream.of(known.getInterfaces()).anyMatch(parent -> isAwareSetter(method, parent)));
    }

    static boolean includes(Method method, Class<?> type, Optional<AbstractBeanDefinition> definition) {
        List<Class<?>> parameters = List.of(method.getParameterTypes());
        if (parameters.isEmpty()
                && (isOfInterface(method.getName(), type)
                        || definition
                                .filter(bean -> isNamed(method, bean.getInitMethodNames()))
                                .isPresent())) {
            return true;
        }
        return (parameters.isEmpty() || parameters.equals(List.of(boolean.class)))
                && definition.filter(bean -> destroys(method, type, bean)).isPresent();
    }

    private static boolean isOfInterface(String method, Class<?> type) {
        return switch (method) {
            case "afterPropertiesSet" -> InitializingBean.class.isAssignableFrom(type);
            case "afterSingletonsInstantiated" -> SmartInitializingSingleton.class.isAssignableFrom(type);
            case "destroy" -> DisposableBean.class.isAssignableFrom(type);
            case "start", "stop" -> SmartLifecycle.class.isAssignableFrom(type);
            default -> false;
        };
    }

    private static boolean destroys(Method method, Class<?> type, AbstractBeanDefinition definition) {
        String[] names = definition.getDestroyMethodNames();
        boolean isInferred = names == null
                ? AutoCloseable.class.isAssignableFrom(type)
                : List.of(names).contains(AbstractBeanDefinition.INFER_METHOD);
        if (!isInferred) {
            return isNamed(method, names);
        }
        String inferred = ClassUtils.hasMethod(type, "close") ? "close" : "shutdown";
        return !DisposableBean.class.isAssignableFrom(type)
                && method.getName().equals(inferred)
                && method.getParameterCount() == 0
                && ClassUtils.hasMethod(type, inferred);
    }

    private static boolean isNamed(Method method, String @Nullable [] names) {
        return names != null
                && Stream.of(names)
                        .anyMatch(name -> name.equals(method.getName())
                                || name.equals(ClassUtils.getQualifiedMethodName(method)));
    }
}
