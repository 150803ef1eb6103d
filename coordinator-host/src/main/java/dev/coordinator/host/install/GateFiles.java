package dev.coordinator.host.install;

import dev.coordinator.command.UsageException;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.GroupMember;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.InvocationLog;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.TiedUnits;
import dev.coordinator.host.service.UnitProperties;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Planner of the files that put the units of a group behind their gate. */
record GateFiles(HostPlan plan, HostCommands commands, FreedWork freed) {

    /** An empty file here hides the link of the same name by which a target starts a unit. The unit stays enabled. */
    private static final String MASKS = "/etc/systemd/system.control/";

    /**
     * Writes the files, and returns whether systemd has yet to load them.
     *
     * @param others the groups that stay installed
     */
    boolean write(Installation.InspectedService wanted, List<ManagedService> others) throws IOException {
        ManagedService group = wanted.service();
        HostUnit own = HostUnit.of(group);
        UnitOrder order = new UnitOrder(plan, commands, wanted.plan().units());
        boolean hasDependencies =
                TiedUnits.of(wanted.plan(), commands).stream().anyMatch(TiedUnits.TiedUnit::isDependency);
        plan.write(own.explanationFile(), explanation(group, own));
        boolean changes = false;
        for (GatedUnit unit : wanted.plan().units()) {
            for (ManagedService other : others) {
                if (isRuleOf(other, unit.ruleFile())) {
                    throw InstalledGroups.taken(unit.name(), other);
                }
            }
            requireOwn(unit.ruleFile(), unit.subject());
            changes |= plan.write(
                    unit.ruleFile(), unit.rule(group.gate(), own.explanationFile(), order.predecessorsOf(unit)));
            if (hasDependencies && !unit.isProvided()) {
                changes |= leaveOutOfBoot(unit.name());
            }
        }
        return changes || !isLoaded(wanted);
    }

    private static String explanation(ManagedService group, HostUnit own) {
        return """
                Coordinator lets %s start only on the primary of the pool %s.
                On all other hosts, systemd skips each start. Don't create the missing file by hand.

                This host's role, and the reason:  systemctl status %s
                To move it here, as an operator:   coordctl switchover %2$s --to HOST
                If the cluster is down:            sudo coordctl force-start %2$s
                """.formatted(group.subject(), group.pool(), own.unit());
    }

    /** Otherwise a standby that boots would start the unit's dependencies, and only then skip the unit. */
    private boolean leaveOutOfBoot(String unit) throws IOException {
        UnitProperties loaded = UnitProperties.of(commands, unit, "WantedBy,RequiredBy");
        boolean changes = plan.write(MASKS + "multi-user.target.wants/" + unit, ""); // It may be enabled later.
        for (String relation : List.of("WantedBy", "RequiredBy")) {
            for (String target : loaded.words(relation)) {
                String folder = target + (relation.equals("WantedBy") ? ".wants/" : ".requires/");
                if (!folder.equals("multi-user.target.wants/")
                        && (target.endsWith(".target") || isLinked(folder + unit))) {
                    changes |= plan.write(MASKS + folder + unit, "");
                }
            }
        }
        return changes;
    }

    /** As the clusters of PostgreSQL are to postgresql.service. */
    private boolean isLinked(String link) {
        return Stream.of(GatedUnit.FOLDER, "/run/systemd/generator/")
                .anyMatch(folder -> Files.isSymbolicLink(plan.path(folder + link)));
    }

    /** The containers a-b and a_b would have the same slice. */
    private void requireOwn(String file, String subject) throws IOException {
        if (plan.read(file)
                .filter(text -> !text.startsWith(GatedUnit.header(subject)))
                .isPresent()) {
            throw new UsageException(file + " exists, but is not the gate of " + subject + ". Check the name.");
        }
    }

    private static boolean isLoaded(Installation.InspectedService wanted) throws IOException {
        try {
            wanted.service().requireGate(wanted.plan());
            return true;
        } catch (UnsafeServiceException notLoaded) {
            return false;
        }
    }

    private boolean isRuleOf(ManagedService group, String file) throws IOException {
        return plan.read(file)
                .filter(text -> text.contains("PathExists=" + group.gate().lease() + "\n"))
                .isPresent();
    }

    /** Removes the files of a group that has been stopped, except those of some units. Returns whether there are any. */
    boolean remove(ManagedService group, List<String> keptUnits) throws IOException {
        for (GroupMember member : group.members()) {
            if (member.slice().isPresent()) {
                requireOwn(GatedUnit.FOLDER + member.slice().get(), member.subject());
            }
        }
        Map<String, String> rules = rulesOf(group);
        keptUnits.forEach(rules::remove);
        if (!rules.isEmpty()) {
            plan.add("Check that " + group.subject() + " has stopped", () -> requireStopped(group, rules.keySet()));
        }
        return remove(rules);
    }

    /** Removes these files, by their units. Returns whether there are any. */
    boolean remove(Map<String, String> rules) throws IOException {
        freed.keepFromStarting(rules);
        for (Map.Entry<String, String> rule : rules.entrySet()) {
            for (String folder : plan.list(MASKS, "*.{wants,requires}")) {
                plan.remove(folder + "/" + rule.getKey());
            }
            plan.remove(ProjectSteps.dropInOf(rule.getKey()));
            plan.remove(InvocationLog.dropInOf(rule.getKey()));
            plan.remove(rule.getValue());
        }
        return !rules.isEmpty();
    }

    /** The files by their units. It needs no inspection, because a member may be gone. */
    private Map<String, String> rulesOf(ManagedService group) throws IOException {
        Map<String, String> rules = new TreeMap<>();
        for (Map.Entry<String, String> rule : possibleRules(plan).entrySet()) {
            if (isRuleOf(group, rule.getValue())) {
                rules.put(rule.getKey(), rule.getValue());
            }
        }
        return rules;
    }

    /** The places that can have a rule, by their units. */
    static Map<String, String> possibleRules(HostPlan plan) throws IOException {
        Map<String, String> files = new TreeMap<>();
        for (String entry : plan.list(GatedUnit.FOLDER, "{*.d,coordinator-*}")) {
            String file = entry.endsWith(".d") ? entry + "/" + GatedUnit.DROP_IN : entry;
            if (Files.isRegularFile(plan.path(file))) {
                files.put(entry.substring(GatedUnit.FOLDER.length()).replaceFirst("\\.d$", ""), file);
            }
        }
        return files;
    }

    /** The stop of coordctl's unit succeeds even if its backstop has given up. */
    private static void requireStopped(ManagedService group, Set<String> units) throws IOException {
        Optional<GatedUnit> running;
        try {
            running = group.inspect().units().stream()
                    .filter(unit -> units.contains(unit.name()) && unit.hasProcess())
                    .findFirst();
        } catch (UnsafeServiceException | HostCommands.CommandFailedException removedOrChanged) {
            return; // It must still be possible to uninstall it.
        }
        if (running.isPresent()) {
            throw new IOException(running.get().subject() + " still has a process, so its gate stays");
        }
    }
}
