package dev.coordinator.spring;

import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * Second guard for {@code void} methods with {@link PrimaryOnly} and {@code @Async}, which runs on the caller's thread. This
 * post-processor has no order, so it follows that of {@code @Async}.
 */
final class AsyncCallers implements BeanPostProcessor {

    private final Advisor advisor;
    private final PrimaryOnlyPostProcessor guards;

    AsyncCallers(MethodInterceptor interceptor, PrimaryOnlyPostProcessor guards) {
        this.guards = guards;
        advisor = new DefaultPointcutAdvisor(
                new StaticMethodMatcherPointcut() {
                    @Override
                    public boolean matches(Method called, Class<?> type) {
                        Method method = ClassUtils.getMostSpecificMethod(called, type);
                        return method.getReturnType() == void.class
                                && AnnotatedElementUtils.hasAnnotation(method, PrimaryOnly.class)
                                && MethodSettings.isAsync(method, type);
                    }
                },
                interceptor);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised wrapper && guards.isIn(wrapper) && !wrapper.isFrozen()) {
            wrapper.addAdvisor(0, advisor);
        }
        return bean;
    }
}
