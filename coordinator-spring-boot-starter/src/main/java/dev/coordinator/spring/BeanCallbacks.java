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
import org.springframework.beans.factory.support.RootBeanDefinition;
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

    private static final List<Class<?>> INTERFACES = List.of(
            InitializingBean.class, SmartInitializingSingleton.class, DisposableBean.class, SmartLifecycle.class);

    private BeanCallbacks() {}

    /** Whether an annotation or an interface makes the method a callback. */
    static boolean isOfClass(Method method, Class<?> type) {
        Class<?> origin = ClassUtils.getInterfaceMethodIfPossible(method, type).getDeclaringClass();
        return isInjected(method)
                || INIT_AND_DESTROY.stream().anyMatch(name -> AnnotatedElementUtils.isAnnotated(method, name))
                || INTERFACES.stream()
                        .anyMatch(each -> each.isAssignableFrom(type) && ClassUtils.hasMethod(each, method))
                || (Aware.class.isAssignableFrom(origin) && origin.getName().startsWith("org.springframework."));
    }

    /** Whether the definition of the bean makes the method a callback. Only a named destroy method can have a parameter. */
    static boolean isOfDefinition(Method method, Class<?> type, AbstractBeanDefinition definition) {
        if (method.getParameterCount() > 0) {
            return List.of(method.getParameterTypes()).equals(List.of(boolean.class))
                    && isNamed(method, definition.getDestroyMethodNames());
        }
        RootBeanDefinition inferred = new RootBeanDefinition(type);
        inferred.setDestroyMethodNames(definition.getDestroyMethodNames());
        inferred.resolveDestroyMethodIfNecessary();
        return isNamed(method, definition.getInitMethodNames()) || isNamed(method, inferred.getDestroyMethodNames());
    }

    static boolean isInjected(AnnotatedElement member) {
        return INJECTING.stream().anyMatch(name -> AnnotatedElementUtils.isAnnotated(member, name));
    }

    private static boolean isNamed(Method method, String @Nullable [] names) {
        return names != null
                && Stream.of(names)
                        .anyMatch(name -> name.equals(method.getName())
                                || name.equals(ClassUtils.getQualifiedMethodName(method)));
    }
}
