package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Fence of {@link PrimaryOnly#fenced}. It wraps each {@link DataSource} bean, which then gives a {@link FencedConnection}
 * to a fenced call. An application without a fenced method keeps its beans as they are.
 */
final class DatabaseFence extends AbstractBeanFactoryAwareAdvisingPostProcessor {

    private final ConfigurableListableBeanFactory beans;
    private final PrimaryOnlyPostProcessor wrappers;
    private final Set<String> wrapped = ConcurrentHashMap.newKeySet();
    private final ScopedValue<FenceRow> current = ScopedValue.newInstance();

    DatabaseFence(ConfigurableListableBeanFactory beans, PrimaryOnlyPostProcessor wrappers) {
        this.beans = beans;
        this.wrappers = wrappers;
        this.advisor = new DefaultPointcutAdvisor((MethodInterceptor) this::fenceConnection);
        setProxyTargetClass(true);
    }

    /** Runs a call, and fences the connections that it gets on this thread. */
    @Nullable
    Object call(String pool, Epoch epoch, MethodInvocation call) throws Throwable {
        FenceRow row = new FenceRow(pool, epoch.number());
        if (!current.isBound() || !current.get().equals(row)) {
            checkSeesAllConnections(call.getMethod().getName() + "() can't be fenced, because ");
        }
        return ScopedValue.where(current, row).<@Nullable Object, Throwable>call(call::proceed);
    }

    private void checkSeesAllConnections(String refusal) {
        List<String> sources = List.of(beans.getBeanNamesForType(DataSource.class, true, false));
        if (sources.isEmpty()) {
            throw new IllegalStateException(refusal + "the application has no DataSource bean");
        }
        for (String name : sources) {
            if (!wrapped.contains(name) && beans.containsSingleton(name)) {
                throw new IllegalStateException(refusal + "the DataSource '" + name + "' was created before the method"
                        + " was known. Declare the method's bean with its class, and inject no DataSource into a"
                        + " BeanPostProcessor");
            }
        }
        if (TransactionSynchronizationManager.getResourceMap().values().stream()
                .anyMatch(DatabaseFence::isConnection)) {
            throw new IllegalStateException(refusal + "its caller has a transaction or an EntityManager open. Fence the"
                    + " method that begins the transaction. For a web request, set spring.jpa.open-in-view=false");
        }
    }

    /** By name, because the application may lack these modules. */
    private static boolean isConnection(Object resource) {
        String type = resource.getClass().getName();
        return type.startsWith("org.springframework.jdbc.") || type.startsWith("org.springframework.orm.");
    }

    private @Nullable Object fenceConnection(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        return result instanceof Connection connection && current.isBound()
                ? FencedConnection.of(connection, current.get())
                : result;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!isEligible(bean.getClass())) {
            return bean;
        }
        wrapped.add(name);
        return super.postProcessAfterInitialization(bean, name);
    }

    @Override
    protected boolean isEligible(Class<?> type) {
        return DataSource.class.isAssignableFrom(type) && wrappers.methods().anyMatch(MethodSettings::isFenced);
    }

    /** The wrapper keeps the class of the bean, unless that is final. */
    @Override
    protected void customizeProxyFactory(ProxyFactory factory) {
        Class<?> type = factory.getTargetClass();
        if (type != null && Modifier.isFinal(type.getModifiers())) {
            factory.setProxyTargetClass(false);
            factory.setInterfaces(ClassUtils.getAllInterfacesForClass(type));
        }
    }
}
