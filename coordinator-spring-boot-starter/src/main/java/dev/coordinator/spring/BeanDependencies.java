package dev.coordinator.spring;

import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** The beans that are injected into a bean. The indirect ones count too: a bean may leave its components to a helper. */
final class BeanDependencies {

    private BeanDependencies() {}

    static Set<String> of(ConfigurableListableBeanFactory beans, String name) {
        Set<String> used = new LinkedHashSet<>();
        add(beans, name, used);
        return used;
    }

    private static void add(ConfigurableListableBeanFactory beans, String name, Set<String> used) {
        for (String dependency : beans.getDependenciesForBean(name)) {
            if (used.add(dependency)) {
                add(beans, dependency, used);
            }
        }
    }
}
