package dev.coordinator.lease.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Check by TLC.
 *
 * @param config name of the model's configuration file
 * @param bounds constants that differ from that file's
 * @param broken the rule that is switched off, if any
 * @param property the only property to check; empty for all guarantees
 */
record ModelCheck(String config, Map<String, String> bounds, Optional<String> broken, Optional<String> property) {

    private static final Set<String> INVARIANTS = Set.of("S1", "S7", "S9", "NoWaitForDeadDesignated");

    ModelCheck {
        bounds = Collections.unmodifiableMap(new TreeMap<>(bounds));
    }

    /** Checks all guarantees of the complete model. */
    static ModelCheck allGuarantees(String config) {
        return new ModelCheck(config, Map.of(), Optional.empty(), Optional.empty());
    }

    static ModelCheck without(String rule, String config, String property) {
        return new ModelCheck(config, Map.of(), Optional.of(rule), Optional.of(property));
    }

    /** Checks that the event that {@code property} excludes does happen. */
    static ModelCheck witness(String property, String config) {
        return new ModelCheck(config, Map.of(), Optional.empty(), Optional.of(property));
    }

    ModelCheck with(String constant, String value) {
        Map<String, String> more = new TreeMap<>(bounds);
        more.put(constant, value);
        return new ModelCheck(config, more, broken, property);
    }

    /** Configuration for this check. */
    String configuration(String text) {
        List<String> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            String first = line.strip().split(" ", 2)[0];
            if (first.equals("Broken")) {
                lines.add("  Broken = {" + broken.map(rule -> '"' + rule + '"').orElse("") + "}");
            } else if (bounds.containsKey(first)) {
                lines.add("  " + first + " = " + bounds.get(first));
            } else if (property.isEmpty() || !(first.equals("INVARIANTS") || first.equals("PROPERTIES"))) {
                lines.add(line);
            }
        }
        property.ifPresent(name -> lines.add((INVARIANTS.contains(name) ? "INVARIANT " : "PROPERTY ") + name));
        return String.join("\n", lines) + "\n";
    }

    @Override
    public String toString() {
        return property.orElse("all guarantees")
                + broken.map(rule -> " without " + rule).orElse("") + ", " + config
                + (bounds.isEmpty() ? "" : " " + bounds);
    }
}
