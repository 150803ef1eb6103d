package dev.coordinator.host.install;

import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.ManagedService;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The gates of groups whose settings are gone, as after a purge of the package. Each rule still names its installation. */
final class LeftoverGates {

    private static final Pattern INSTALLATION = Pattern.compile(
            "(?m)^Documentation=file:/etc/coordinator/service/(.+)\\.starts-only-on-the-primary\\.txt$");

    /** By the name of each installation: the files of its rules, by their units. */
    private final Map<String, Map<String, String>> rules = new TreeMap<>();

    LeftoverGates(HostPlan plan) throws IOException {
        for (Map.Entry<String, String> rule : GateFiles.possibleRules(plan).entrySet()) {
            Optional<String> name = plan.read(rule.getValue())
                    .flatMap(text -> INSTALLATION.matcher(text).results().findFirst())
                    .map(found -> found.group(1));
            if (name.isPresent()
                    && plan.read(new HostUnit(HostUnit.UnitKind.SERVICE, name.get()).settingsFile())
                            .isEmpty()) {
                rules.computeIfAbsent(name.get(), _ -> new TreeMap<>()).put(rule.getKey(), rule.getValue());
            }
        }
    }

    /**
     * Returns the files, by their units, of the installations with this name or with one of these members. A group is
     * named after its pool, and a single service after itself.
     */
    Map<String, String> rulesOf(String name, Optional<ManagedService> named, HostPlan plan) throws IOException {
        Map<String, String> found = new TreeMap<>();
        for (Map.Entry<String, Map<String, String>> installation : rules.entrySet()) {
            boolean isMeant = installation.getKey().equals(name);
            for (String file : installation.getValue().values()) {
                String text = plan.read(file).orElse("");
                isMeant |= named.stream()
                        .flatMap(group -> group.subjects().stream())
                        .anyMatch(subject -> text.startsWith(GatedUnit.header(subject)));
            }
            if (isMeant) {
                found.putAll(installation.getValue());
            }
        }
        return found;
    }

    /** Names what is left, and how to remove it; empty text if nothing is. */
    String advice() {
        return rules.isEmpty()
                ? ""
                : " Earlier installations have left the gates of "
                        + String.join(
                                ", ",
                                rules.values().stream()
                                        .flatMap(each -> each.keySet().stream())
                                        .toList())
                        + ". To remove those of one, name a member, as with --unit.";
    }
}
