package dev.coordinator.spring;

import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Order of a shutdown: {@link PrimaryLifecycle} beans stop before the components that they use. The registry of JMS
 * listeners has the same phase as the membership. If Spring stopped it first, a bean could no longer wait for the message
 * in progress.
 */
final class StopOrder {

    private StopOrder() {}

    /** Call it when the beans exist. Spring stops a component after those that depend on it. */
    static void declare(ConfigurableListableBeanFactory beans, ApplicationMembership membership) {
        for (String membershipName : beans.getBeanNamesForType(ApplicationMembership.class)) {
            Stream.of(beans.getBeanNamesForType(PrimaryLifecycle.class))
                    .flatMap(name -> Stream.of(beans.getDependenciesForBean(name)))
                    .filter(name -> beans.getSingleton(name) instanceof SmartLifecycle component
                            && component.getPhase() == membership.getPhase())
                    .forEach(name -> beans.registerDependentBean(name, membershipName));
        }
    }
}
