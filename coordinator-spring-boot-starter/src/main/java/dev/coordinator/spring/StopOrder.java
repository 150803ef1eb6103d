package dev.coordinator.spring;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Order of a shutdown: {@link PrimaryLifecycle} beans stop before the components that they use. The registry of JMS
 * listeners has the same phase as the pools. If Spring stopped it first, a bean could no longer wait for the message
 * in progress.
 */
final class StopOrder {

    private StopOrder() {}

    /** Covers the beans that exist by now. Spring stops a component after those that depend on it. */
    static void declare(ConfigurableListableBeanFactory beans) {
        Set<String> used = new LinkedHashSet<>();
        for (String name : beans.getBeanNamesForType(PrimaryLifecycle.class)) {
            addDependencies(beans, name, used);
        }
        used.remove(JobPools.NAME);
        for (String name : used) {
            if (beans.getSingleton(name) instanceof SmartLifecycle component
                    && component.getPhase() == JobPools.PHASE) {
                beans.registerDependentBean(name, JobPools.NAME);
            }
        }
    }

    /** Spring may wait for the runs only when it destroys their executors. The leases must be held until then. */
    static void destroyExecutorsFirst(ConfigurableListableBeanFactory beans) {
        for (String executor : beans.getBeanNamesForType(Executor.class, false, false)) {
            beans.registerDependentBean(JobPools.NAME, executor);
        }
    }

    /** The indirect ones count too: a bean may leave its components to a helper. */
    private static void addDependencies(ConfigurableListableBeanFactory beans, String name, Set<String> used) {
        for (String dependency : beans.getDependenciesForBean(name)) {
            if (used.add(dependency)) {
                addDependencies(beans, dependency, used);
            }
        }
    }
}
