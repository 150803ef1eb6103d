package dev.coordinator.host.install;

import dev.coordinator.command.Risk;
import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.host.service.ManagedService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The values of {@code --accept} from the previous {@code install}. Each holds until its subject changes. */
record EarlierDeclarations(List<String> names) {

    static final String OPTION = "--accept=";

    /** It describes how a member behaves, which no inspection can see. */
    private static final String SHORT_RUNS = "short-runs=";

    /** A program or crontab has them among the options of its unit. */
    static EarlierDeclarations in(List<String> options) {
        return new EarlierDeclarations(options.stream()
                .filter(word -> word.startsWith(OPTION))
                .map(word -> word.substring(OPTION.length()))
                .toList());
    }

    /** @param standbyHook the new value of {@code --on-standby}, whose declaration doesn't name its subject */
    static EarlierDeclarations of(List<ManagedService> replaced, Optional<String> standbyHook, HostPlan host)
            throws IOException {
        List<String> names = new ArrayList<>();
        for (ManagedService group : replaced) {
            names.addAll(group.declarations());
            if (!host.optionsOf(HostUnit.of(group)).contains("--on-standby=" + standbyHook.orElse(""))) {
                names.remove(ServiceOptions.RISK_OF_STANDBY_HOOK.name());
            }
        }
        return new EarlierDeclarations(names);
    }

    /** Returns those whose risk is still there. */
    EarlierDeclarations stillNeededFor(List<Risk> risks) {
        List<String> present = risks.stream().map(Risk::name).toList();
        return new EarlierDeclarations(names.stream()
                .filter(name -> present.contains(name) || name.startsWith(SHORT_RUNS))
                .toList());
    }

    /** These come first, so that an unchanged installation gets the same settings. */
    List<String> and(List<String> given) {
        return Stream.concat(names.stream(), given.stream()).distinct().toList();
    }
}
