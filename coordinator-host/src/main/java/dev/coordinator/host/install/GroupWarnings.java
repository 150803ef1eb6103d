package dev.coordinator.host.install;

import com.google.common.collect.Streams;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.Risk;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.compose.ProjectMounts;
import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.host.guard.ServiceStopTime;
import dev.coordinator.host.guard.StopTimeBudget;
import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.install.Installation.InspectedService;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.ServicePlan;
import dev.coordinator.host.service.TiedUnits;
import dev.coordinator.host.service.TiedUnits.TiedUnit;
import dev.coordinator.v1.HostReport;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an operator must know before a group is installed. A warning prevents nothing, and a risk must be declared. */
final class GroupWarnings {

    private final CommandContext cluster;
    private final HostCommands commands;
    private final ManagedService group;
    private final ServicePlan plan;
    private final ProjectOptions projectOptions;
    private final DaemonArguments arguments;
    private final List<String> accepted;
    private final List<String> warnings = new ArrayList<>();

    GroupWarnings(
            CommandContext cluster, HostCommands commands, InspectedService inspected, DaemonArguments arguments) {
        this.cluster = cluster;
        this.commands = commands;
        this.group = inspected.service();
        this.plan = inspected.plan();
        this.projectOptions = inspected.projectOptions();
        this.arguments = arguments;
        this.accepted = inspected.accepted();
    }

    /** The connection file and the id, if that isn't the host name, are for the command that it suggests. */
    List<String> collect(Path file, Optional<String> ownId, LeaseSettings lease, List<ManagedService> replaced)
            throws IOException, InterruptedException {
        List<String> onPrimary = reportOfPrimary().getMembersList();
        if (!onPrimary.isEmpty()
                && !onPrimary.equals(group.reportedMembers())
                && replaced.stream().noneMatch(earlier -> earlier.gate().isOpen())) {
            warnings.add("The primary has installed " + SanitizedText.of(ReportedWork.subjectOf(onPrimary))
                    + ". Give all hosts the same members. Until then, doctor reports a problem.");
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
        warnings.addAll(aboutOptions(group, option -> arguments.value(option).isPresent()));
        return warnings;
    }

    List<Risk> risks() throws IOException, InterruptedException {
        List<Risk> risks = new ArrayList<>(group.risks(plan));
        risks.addAll(omittedMembers());
        if (arguments.value("--on-standby").isPresent()) {
            risks.add(ServiceOptions.RISK_OF_STANDBY_HOOK);
        }
        for (FloatingAddress address : group.members(FloatingAddress.class)) {
            // A host may become primary during the probe.
            Optional<String> neighbour =
                    isOfPrimary(address) ? Optional.empty() : new AddressProbe(cluster, commands, address).neighbour();
            if (neighbour.isPresent() && !isOfPrimary(address)) {
                risks.add(address.riskOfUseBy(
                        "The machine " + neighbour.get() + " has " + address.subject() + " outside the pool"));
            }
        }
        return risks;
    }

    /** A member that this command takes out of a group is stopped and disabled. */
    private List<Risk> omittedMembers() throws IOException {
        List<String> gated = new ArrayList<>(group.subjects());
        gated.addAll(plan.unitsToStop());
        gated.addAll(plan.sockets());
        new InstalledGroups(cluster.root(), commands).all().forEach(each -> gated.addAll(each.subjects()));
        return OmittedMembers.risks(reportOfPrimary().getMembersList(), gated, commands);
    }

    private boolean isOfPrimary(FloatingAddress address) {
        return reportOfPrimary().getFloatingIpsList().contains(address.subject());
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
        ties.stream()
                .filter(this::isAccepted)
                .flatMap(tie -> aboutBoot(tie).stream())
                .forEach(warnings::add);
        List<TiedUnit> includable = ties.stream()
                .filter(tie -> tie.canBeMember() && !isAccepted(tie))
                .toList();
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
                        accepted.stream().map(name -> "--accept=" + name),
                        ownId.map(id -> "--id=" + id).stream())
                .map(word -> word.matches("[\\w./:@=,+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        warnings.add("To put " + includable.stream().map(TiedUnit::name).collect(Collectors.joining(", "))
                + " under the lease too: sudo coordctl install " + command);
    }

    private static Stream<String> options(List<TiedUnit> ties, boolean ofDependencies) {
        return ties.stream().filter(tie -> tie.isDependency() == ofDependencies).map(tie -> "--unit=" + tie.name());
    }

    private boolean isAccepted(TiedUnit tie) {
        return accepted.contains(tie.risk().name());
    }

    static Optional<String> aboutBoot(TiedUnit tie) {
        if (!tie.isDependency()) {
            return Optional.empty();
        }
        return tie.bootCommand()
                .map(command -> "A standby doesn't start " + tie.name()
                        + " at boot. If standbys need it, as for --health-command, run: " + command);
    }

    private HostReport reportOfPrimary() {
        try {
            return cluster.withCluster(client -> PoolQueries.findInstance(
                            client,
                            group.pool(),
                            PoolQueries.fetch(client, group.pool()).getPrimary().getInstanceId()))
                    .map(primary -> primary.getWork().getHost())
                    .orElse(HostReport.getDefaultInstance());
        } catch (StatusRuntimeException noSuchPool) {
            return HostReport.getDefaultInstance();
        }
    }

    static List<String> aboutOptions(ManagedService group, Predicate<String> isGiven) {
        int addresses = group.members(FloatingAddress.class).size();
        List<String> found = new ArrayList<>();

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
