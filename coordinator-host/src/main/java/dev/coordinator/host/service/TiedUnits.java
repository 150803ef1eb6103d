package dev.coordinator.host.service;

import dev.coordinator.command.Risk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The units that are tied to a member, but are outside the group. systemd starts the dependencies of a unit before it asks
 * its gate, and a unit that the gate has skipped satisfies {@code Requires=}. So both kinds can run on a standby.
 */
public final class TiedUnits {

    public static final Pattern ENGINE =
            Pattern.compile("(docker|containerd|podman|crio|snap\\.docker\\.dockerd)\\.(service|socket)");

    private static final List<String> DEPENDENCIES = List.of("Requires", "Wants", "BindsTo", "Upholds");
    private static final List<String> DEPENDENTS =
            List.of("RequiredBy", "WantedBy", "BoundBy", "UpheldBy", "RequisiteOf", "ConsistsOf", "TriggeredBy");
    public static final Pattern OF_APPLICATION = Pattern.compile(
            "(?!systemd-|coordctl-|coordinator-|dbus\\.|-\\.|tmp\\.mount).*\\.(service|timer|socket|path|mount)");

    /**
     * One such unit.
     *
     * @param isDependency whether the member needs it; otherwise it needs or starts the member
     * @param bootCommand lets it start at each boot; empty if a target starts it already
     */
    public record TiedUnit(
            String name, String member, boolean isDependency, boolean canBeMember, Optional<String> bootCommand) {

        public Risk risk() {
            String declaration = "outside-lease=" + name;
            if (name.endsWith(".mount")) {
                return new Risk(
                        declaration,
                        member + " is tied to " + name + ", which no lease can control. It stays mounted after a move,"
                                + " so two hosts mount it. That destroys a file system that only one host may mount, such as ext4 on a shared disk",
                        "Use a file system that all hosts may mount at once, and mount it at the boot");
            }
            return new Risk(
                    declaration,
                    isDependency
                            ? member + " needs " + name
                                    + ", which is outside the lease. It continues on a host that is no longer primary"
                            : name + " depends on " + member
                                    + " or starts it, but is outside the lease. It can run on a standby, and if it stops with "
                                    + member + ", nothing starts it again",
                    canBeMember ? "Make it a member, with --unit " + name : "Remove that dependency");
        }
    }

    private final HostCommands commands;
    private final Set<String> seen = new HashSet<>();
    private final List<TiedUnit> found = new ArrayList<>();

    private TiedUnits(HostCommands commands) {
        this.commands = commands;
    }

    /** Each comes after those that it needs. */
    public static List<TiedUnit> of(ServicePlan plan, HostCommands commands) throws IOException {
        TiedUnits ties = new TiedUnits(commands);
        ties.seen.addAll(plan.unitsToStop());
        ties.seen.addAll(plan.sockets());
        for (GatedUnit unit : plan.units()) {
            if (!unit.isProvided()) {
                ties.search(unit.name(), true);
                ties.search(unit.name(), false);
            }
        }
        return ties.found;
    }

    private void search(String member, boolean forDependencies) throws IOException {
        List<String> relations = forDependencies ? DEPENDENCIES : DEPENDENTS;
        UnitProperties loaded = UnitProperties.of(commands, member, String.join(",", relations));
        for (String name : relations.stream()
                .flatMap(relation -> loaded.words(relation).stream())
                .sorted()
                .toList()) {
            if (OF_APPLICATION.matcher(name).matches() && !ENGINE.matcher(name).matches() && seen.add(name)) {
                consider(name, member, forDependencies);
            }
        }
    }

    private void consider(String name, String member, boolean isDependency) throws IOException {
        UnitProperties unit =
                UnitProperties.of(commands, name, "LoadState,Type,RequiredBy,WantedBy,FragmentPath,UnitFileState");
        if (!unit.is("LoadState", "loaded") || (name.endsWith(".mount") && belongsToHost(unit))) {
            return;
        }
        int place = found.size();
        search(name, isDependency);
        found.add(
                isDependency ? found.size() : place,
                new TiedUnit(
                        name,
                        member,
                        isDependency,
                        name.matches(".*\\.(service|timer|socket)") && !unit.is("Type", "oneshot"),
                        bootCommand(name, unit)));
    }

    /** {@code enable} does nothing for a unit without the section [Install]. */
    private static Optional<String> bootCommand(String name, UnitProperties unit) {
        if (unit.words("RequiredBy", "WantedBy").stream().anyMatch(other -> other.endsWith(".target"))) {
            return Optional.empty();
        }
        String word = name.contains("\\") ? "'" + name + "'" : name;
        return Optional.of("sudo systemctl "
                + (unit.is("UnitFileState", "disabled") ? "enable --now " : "add-wants multi-user.target ") + word);
    }

    /** Every host mounts it at its boot, with or without the service. */
    private static boolean belongsToHost(UnitProperties mount) {
        return mount.get("FragmentPath").isEmpty()
                || mount.words("RequiredBy", "WantedBy").stream()
                        .anyMatch(unit -> unit.matches("(local-fs|remote-fs|sysinit|basic|multi-user)\\.target"));
    }
}
