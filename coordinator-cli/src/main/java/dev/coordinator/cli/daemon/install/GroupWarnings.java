package dev.coordinator.cli.daemon.install;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.connection.PoolQueries;
import dev.coordinator.cli.daemon.compose.ComposeProject;
import dev.coordinator.cli.daemon.compose.ProjectMounts;
import dev.coordinator.cli.daemon.guard.ServiceStopTime;
import dev.coordinator.cli.daemon.guard.StopTimeBudget;
import dev.coordinator.cli.daemon.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.cli.daemon.install.Installation.InspectedService;
import dev.coordinator.cli.daemon.install.TiedUnits.TiedUnit;
import dev.coordinator.cli.daemon.service.FloatingAddress;
import dev.coordinator.cli.daemon.service.HostCommands;
import dev.coordinator.cli.daemon.service.ManagedService;
import dev.coordinator.cli.daemon.service.MemberPlan;
import dev.coordinator.cli.daemon.service.ServicePlan;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.v1.internal.GroupLabels;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an operator must know before a group is installed. Each may be intended, so none prevents the installation. */
final class GroupWarnings {

    private final CommandContext cluster;
    private final HostCommands commands;
    private final ManagedService group;
    private final ServicePlan plan;
    private final ProjectOptions projectOptions;
    private final DaemonArguments arguments;
    private final List<String> warnings = new ArrayList<>();

    GroupWarnings(
            CommandContext cluster, HostCommands commands, InspectedService inspected, DaemonArguments arguments) {
        this.cluster = cluster;
        this.commands = commands;
        this.group = inspected.service();
        this.plan = inspected.plan();
        this.projectOptions = inspected.projectOptions();
        this.arguments = arguments;
    }

    /** The connection file and the id, if that isn't the host name, are for the command that it suggests. */
    List<String> collect(Path file, Optional<String> ownId, LeaseSettings lease, List<ManagedService> replaced)
            throws IOException, InterruptedException {
        Map<String, String> primaryLabels = labelsOfPrimary();
        String onPrimary = primaryLabels.getOrDefault(GroupLabels.MEMBERS, group.subject());
        if (!onPrimary.equals(group.subject())
                && replaced.stream().noneMatch(earlier -> earlier.gate().isOpen())) {
            warnings.add("The primary has installed " + SanitizedText.of(onPrimary)
                    + ". Give all hosts the same members: one that a host lacks can run there without the lease.");
        }
        addTies(file, ownId);
        for (MemberPlan member : plan.members()) {
            warnings.addAll(member.member().warnings());
            aboutStopTime(member, lease).ifPresent(warnings::add);
            member.member()
                    .doubtAfterInstallation()
                    .ifPresent(
                            doubt -> warnings.add(Character.toUpperCase(doubt.charAt(0)) + doubt.substring(1) + "."));
        }
        for (ComposeProject project : group.members(ComposeProject.class)) {
            for (ProjectStarter starter :
                    ProjectStarter.of(project, new HostPlan(cluster.root(), commands), commands)) {
                warnings.add(starter.unit() + " also runs Compose for " + project.subject()
                        + ". It fails on a standby, and can stop the project on the primary. Run: " + starter.remedy());
            }
            for (String mount : ProjectMounts.unmounted(
                    projectOptions.required(project.storage().paths()), commands)) {
                warnings.add(
                        mount + " isn't mounted, and " + project.subject() + " doesn't start unless it can mount it."
                                + " If it may run without that, add: --optional-mount " + mount);
            }
        }
        for (FloatingAddress address : group.members(FloatingAddress.class)) {
            AddressProbe probe = new AddressProbe(cluster, commands, address);
            probe.keepalivedWarning().ifPresent(warnings::add);
            if (!Splitter.on(' ')
                    .splitToList(primaryLabels.getOrDefault(GroupLabels.ADDRESSES, ""))
                    .contains(address.subject())) {
                probe.neighbourWarning().ifPresent(warnings::add);
            }
        }
        replaced.stream()
                .flatMap(earlier -> earlier.members().stream())
                .filter(member -> !(member instanceof FloatingAddress)
                        && !group.subjects().contains(member.subject()))
                .forEach(member -> warnings.add("No lease controls " + member.subject()
                        + " any more. It is stopped, but if it starts at boot, it can run on several hosts."));
        warnings.addAll(aboutOptions(group, option -> arguments.value(option).isPresent()));
        return warnings;
    }

    /** A short limit, such as the 5 s of nginx, marks a service that may be killed, not one that needs time. */
    static Optional<String> aboutStopTime(MemberPlan member, LeaseSettings lease) {
        boolean isShort = member.stopTimeout()
                .filter(limit -> limit.compareTo(StopTimeBudget.DEFAULT) <= 0)
                .isPresent();
        return isShort ? Optional.empty() : ServiceStopTime.warning(member, lease);
    }

    private void addTies(Path file, Optional<String> ownId) throws IOException {
        List<TiedUnit> ties = TiedUnits.of(plan, commands);
        ties.stream().map(GroupWarnings::describe).forEach(warnings::add);
        List<TiedUnit> includable = ties.stream().filter(TiedUnit::canBeMember).toList();
        if (includable.isEmpty()) {
            return;
        }
        Stream<String> members =
                Streams.concat(options(includable, true), group.options().stream(), options(includable, false));
        String command = Streams.concat(
                        Stream.of(file.toString(), "--pool=" + group.pool()),
                        members,
                        arguments.optionsBesideMembers("--id").stream(),
                        projectOptions.lasting(),
                        ownId.map(id -> "--id=" + id).stream())
                .map(word -> word.matches("[\\w./:@=,+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        warnings.add("To put " + includable.stream().map(TiedUnit::name).collect(Collectors.joining(", "))
                + " under the lease too: sudo coordctl install " + command);
    }

    private static Stream<String> options(List<TiedUnit> ties, boolean ofDependencies) {
        return ties.stream().filter(tie -> tie.isDependency() == ofDependencies).map(tie -> "--unit=" + tie.name());
    }

    static String describe(TiedUnit tie) {
        return risk(tie)
                + tie.bootCommand()
                        .filter(command -> tie.isDependency())
                        .map(command ->
                                " A standby doesn't start it at boot. If standbys need it, as for --health-command, run: "
                                        + command)
                        .orElse("");
    }

    private static String risk(TiedUnit tie) {
        if (tie.name().endsWith(".mount")) {
            return tie.member() + " is tied to " + tie.name()
                    + ", which no lease can control. It stays mounted after a move,"
                    + " so two hosts mount it. That destroys a file system that only one host may mount, such as ext4 on a shared disk.";
        }
        return tie.isDependency()
                ? tie.member() + " needs " + tie.name()
                        + ", which is outside the lease. It continues on a host that is no longer primary."
                : tie.name() + " depends on " + tie.member()
                        + " or starts it, but is outside the lease. It can run on a standby," + " and if it stops with "
                        + tie.member() + ", nothing starts it again.";
    }

    private Map<String, String> labelsOfPrimary() {
        try {
            return cluster.withCluster(client -> PoolQueries.fetch(client, group.pool()))
                    .getPrimary()
                    .getLabelsMap();
        } catch (StatusRuntimeException noSuchPool) {
            return Map.of();
        }
    }

    static List<String> aboutOptions(ManagedService group, Predicate<String> isGiven) {
        int addresses = group.members(FloatingAddress.class).size();
        List<String> found = new ArrayList<>();
        if (isGiven.test("--on-standby")) {
            found.add("--on-standby doesn't run if coordctl is killed, so what it should undo can stay on two hosts."
                    + (addresses == 0 ? " For an address, use --floating-ip." : ""));
        }
        if (isGiven.test("--on-primary") && addresses > 0) {
            found.add(
                    "--on-primary runs before this host has the address. For a script that needs it, use a member: see"
                            + " 'A script that needs the address' in the manual.");
        }
        if (isGiven.test("--health-command") && addresses < group.members().size()) {
            found.add(
                    "--health-command must succeed while " + group.subject()
                            + " is stopped, because standbys run it too. To check the running service, use --liveness-command.");
        }
        return found;
    }
}
