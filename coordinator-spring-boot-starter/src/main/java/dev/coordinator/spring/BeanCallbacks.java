package dev.coordinator.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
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

    private static final List<String> INIT_AND_DESTROY = List.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            "javax.annotation.PostConstruct",
            "javax.annotation.PreDestroy");

    private BeanCallbacks() {}

    /** Whether an annotation or an interface makes the method a callback. */
    static boolean isOfClass(Method method, Class<?> type) {
        return isInjected(method)
                || INIT_AND_DESTROY.stream().anyMatch(name -> AnnotatedElementUtils.isAnnotated(method, name))
                || (method.getParameterCount() == 0 && isOfInterface(method.getName(), type))
                || ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                        .anyMatch(known -> isAwareSetter(method, known));
    }

    /** Whether the definition of the bean makes the method a callback. */
    static boolean isOfDefinition(Method method, Class<?> type, AbstractBeanDefinition definition) {
        List<Class<?>> parameters = List.of(method.getParameterTypes());
        if (parameters.isEmpty()) {
            return isNamed(method, definition.getInitMethodNames()) || destroys(method, type, definition);
        }
        return parameters.equals(List.of(boolean.class)) && destroys(method, type, definition);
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
