package dev.coordinator.host.install;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.UnitProperties;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The {@code After=} that lets the units of a group stop in reverse, also at a shutdown. It must form no cycle with the order
 * that they have of their own, because systemd breaks a cycle by dropping any job.
 */
final class UnitOrder {

    private final HostPlan host;
    private final HostCommands commands;
    private final List<GatedUnit> units;
    private final Map<String, Set<String>> ownAfter = new HashMap<>();
    private final Map<String, UnitProperties> relations = new HashMap<>();

    UnitOrder(HostPlan host, HostCommands commands, List<GatedUnit> units) {
        this.host = host;
        this.commands = commands;
        this.units = units;
    }

    /**
     * Returns the earlier units that this one doesn't follow already.
     *
     * @throws UnsafeServiceException if one of them follows this one
     */
    List<String> predecessorsOf(GatedUnit unit) throws IOException {
        // At a boot, sockets come before all services.
        if (unit.name().endsWith(".socket")) {
            return List.of();
        }
        List<String> predecessors = new ArrayList<>();
        for (GatedUnit earlier : units.subList(0, units.indexOf(unit))) {
            // A restart of a later member must not wait for the job of a timer.
            if (earlier.isOnDemand()) {
                continue;
            }
            if (follows(earlier.name(), unit.name())) {
                throw new UnsafeServiceException(
                        "systemd starts " + unit.subject() + " before " + earlier.subject(), "Give them in that order");
            }
            if (!ownAfter(unit.name()).contains(earlier.name())) {
                predecessors.add(earlier.name());
            }
        }
        return List.copyOf(predecessors);
    }

    private boolean follows(String unit, String other) throws IOException {
        Set<String> reached = new HashSet<>(Set.of(unit));
        for (Deque<String> open = new ArrayDeque<>(reached); !open.isEmpty(); ) {
            for (String next : ownAfter(open.remove())) {
                // What lies before these two is the system itself.
                if (reached.add(next) && next.matches("(?!basic\\.|sysinit\\.).*\\.(service|target|timer)")) {
                    open.add(next);
                }
            }
        }
        return reached.contains(other);
    }

    /** Without what an earlier installation has added. systemd shows the {@code Before=} of a stopped unit only on that unit. */
    private Set<String> ownAfter(String unit) throws IOException {
        Set<String> known = ownAfter.get(unit);
        if (known != null) {
            return known;
        }
        Set<String> after = new HashSet<>(relations(unit).words("After"));
        for (GatedUnit member : units) {
            if (relations(member.name()).words("Before").contains(unit)) {
                after.add(member.name());
            }
        }
        String file = units.stream()
                .filter(member -> member.name().equals(unit))
                .map(GatedUnit::ruleFile)
                .findFirst()
                .orElse(GatedUnit.FOLDER + unit + ".d/" + GatedUnit.DROP_IN);
        host.read(file)
                .orElse("")
                .lines()
                .filter(line -> line.startsWith("After="))
                .flatMap(Splitter.on(CharMatcher.anyOf("= "))::splitToStream)
                .forEach(after::remove);
        ownAfter.put(unit, after);
        return after;
    }

    private UnitProperties relations(String unit) throws IOException {
        UnitProperties known = relations.get(unit);
        if (known == null) {
            known = UnitProperties.of(commands, unit, "After,Before");
            relations.put(unit, known);
        }
        return known;
    }
}
