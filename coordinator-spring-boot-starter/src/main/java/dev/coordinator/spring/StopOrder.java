package dev.coordinator.spring;

import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Order of a shutdown: {@link PrimaryLifecycle} beans stop before the components that they use. The registry of JMS
 * listeners has the same phase as the membership. If Spring stopped it first, a bean could no longer wait for the message
 * in progress.
 */
final class StopOrder {

    private StopOrder() {}

    /** Covers the beans that exist by now. Spring stops a component after those that depend on it. */
    static void declare(ConfigurableListableBeanFactory beans, ApplicationMembership membership) {
        Set<String> used = new LinkedHashSet<>();
        for (String name : beans.getBeanNamesForType(PrimaryLifecycle.class)) {
            used.addAll(BeanDependencies.of(beans, name));
        }
        for (String membershipName : beans.getBeanNamesForType(ApplicationMembership.class)) {
            used.stream()
                    .filter(name -> beans.getSingleton(name) instanceof SmartLifecycle component
                            && component.getPhase() == membership.getPhase()
                            && !(component instanceof ApplicationMembership || component instanceof JobPools))
                    .forEach(name -> beans.registerDependentBean(name, membershipName));
        }
    }
}
