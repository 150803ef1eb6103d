package dev.coordinator.host.install;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ServiceStartWait;
import dev.coordinator.command.StartVerdict;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.common.work.GroupSighting.SightedState;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.host.install.Installation.InspectedService;
import dev.coordinator.host.install.Installation.PoolMember;
import dev.coordinator.host.run.FailedUnit;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.UnitProperties;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Wait until an installed unit does its work. That systemd has started it says nothing about that. */
final class JoinWait {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** A program or service that fails at its start must not pass for one that runs. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    /** The start may fail on another host, and this one then takes over. */
    private static final int MAX_PRIMARIES = 3;

    /**
     * @param role "primary", "standby", or empty if the unit has none
     * @param term that of the pool's primary, if the unit has a role
     */
    record JoinOutcome(String role, boolean isWorking, boolean hasFailed, String text, Optional<SeenTerm> term) {

        JoinOutcome(String role, boolean isWorking, String text) {
            this(role, isWorking, false, text, Optional.empty());
        }
    }

    record SeenTerm(String primary, long epoch) {}

    private final CommandContext context;
    private final HostCommands commands;
    private final Installation installed;
    private Optional<String> ownWarning = Optional.empty();
    private Optional<String> primaryWarning = Optional.empty();

    /** A unit that has refused its work exits when it sees the repair, and systemd starts it again. */
    private boolean mayRestart;

    /** @param mayBeRepaired whether the host was changed, but the unit was left running */
    JoinWait(CommandContext context, HostCommands commands, Installation installed, boolean mayBeRepaired) {
        this.mayRestart = mayBeRepaired;
        this.context = context;
        this.commands = commands;
        this.installed = installed;
    }

    JoinOutcome await() throws IOException, InterruptedException {
        try (ClusterClient cluster = context.clusterClient()) {
            for (int primaries = 1; ; primaries++) {
                JoinOutcome joined = awaitRole(cluster);
                if (joined.term().isEmpty()) {
                    return joined;
                }
                PoolMember member = installed.member().orElseThrow();
                SeenTerm term = joined.term().get();
                boolean isPrimary = term.primary().equals(member.id());
                ServiceStartWait wait =
                        new ServiceStartWait(term.primary(), context.time(), () -> false, context::printNotice);
                if (installed.service().isEmpty()) {
                    return isPrimary ? ofProgram(joined, wait.await(cluster, member.pool(), term.epoch())) : joined;
                }
                StartVerdict verdict = wait.await(cluster, member.pool(), term.epoch());
                if (verdict.state() != SightedState.LEASE_LOST || isPrimary || primaries == MAX_PRIMARIES) {
                    return ofGroup(joined, term.primary(), verdict);
                }
            }
        }
    }

    private JoinOutcome ofProgram(JoinOutcome joined, StartVerdict verdict) {
        return verdict.isSuccess() ? joined : ofOwnStart(joined, verdict);
    }

    private JoinOutcome ofGroup(JoinOutcome joined, String primary, StartVerdict verdict) {
        boolean isPrimary = joined.role().equals("primary");
        String place = isPrimary ? "here" : "on " + primary;
        if (verdict.state() == SightedState.RUNNING) {
            // Another host may still have other members.
            String subject =
                    isPrimary ? installed.service().orElseThrow().service().subject() : "the service";
            return new JoinOutcome(
                    joined.role(), true, describeRole(primary) + ": " + subject + " runs " + place + ".");
        }
        if (isPrimary) {
            return ofOwnStart(joined, verdict);
        }
        // A repair begins with the standbys, so the fault of another host must not fail it.
        primaryWarning = Optional.of(verdict.text() + ". See " + place + ": journalctl --unit "
                + installed.unit().unit());
        return joined;
    }

    /** For a primary whose work was not seen to run. */
    private JoinOutcome ofOwnStart(JoinOutcome joined, StartVerdict verdict) {
        String unit = installed.unit().unit();
        String text = verdict.text() + ". See here: journalctl --unit " + unit;
        return verdict.state() == SightedState.LEASE_LOST
                ? new JoinOutcome("", false, unit + " is installed, but " + text)
                : new JoinOutcome(joined.role(), verdict.isSuccess(), joined.text() + " " + text);
    }

    private JoinOutcome awaitRole(ClusterClient cluster) throws IOException, InterruptedException {
        Time time = context.time();
        long start = time.nanoTime();
        long since = start;
        String process = mainProcess();
        JoinOutcome latest = pending("has not started");
        while (time.since(start).compareTo(LIMIT) < 0) {
            String current = mainProcess();
            boolean hasEnded = current.equals("0") || !current.equals(process);
            if (hasEnded && !mayRestart) {
                return pending("has ended");
            }
            if (hasEnded && !current.equals("0")) {
                process = current;
                mayRestart = false;
            }
            JoinOutcome now = hasEnded ? pending("has ended") : look(cluster);
            if (!now.equals(latest)) {
                latest = now;
                since = time.nanoTime();
            }
            if (latest.hasFailed() || (time.since(since).compareTo(STEADY) >= 0 && latest.isWorking())) {
                return latest;
            }
            time.sleep(PAUSE);
        }
        return latest.isWorking() ? pending("has no steady role") : latest;
    }

    /** For a standby: what it has last reported against its own start, and why its group wasn't seen to run on the primary. */
    List<String> warnings() {
        return Stream.concat(ownWarning.stream(), primaryWarning.stream()).toList();
    }

    private String mainProcess() throws IOException {
        return UnitProperties.of(commands, installed.unit().unit(), "MainPID").get("MainPID");
    }

    private JoinOutcome look(ClusterClient cluster) {
        if (installed.member().isEmpty()) {
            return Files.exists(context.root().resolve("run/coordinator-agent/api.sock"))
                    ? new JoinOutcome(
                            "",
                            true,
                            "The agent runs. Users of the group coordinator-agent may connect to its"
                                    + " sockets in /run/coordinator-agent.")
                    : pending("has opened no socket");
        }
        try {
            return lookAt(installed.member().get(), cluster);
        } catch (StatusRuntimeException | ClusterUnavailableException notYet) {
            return pending("can't be seen in its pool (" + notYet.getMessage() + ")");
        }
    }

    private JoinOutcome lookAt(PoolMember member, ClusterClient cluster) {
        Optional<Instance> instance = PoolQueries.findInstance(cluster, member.pool(), member.id())
                .filter(found -> found.getLive() && !found.getLeft());
        if (instance.isEmpty()) {
            return pending("has not joined the pool " + member.pool());
        }
        if (installed.unit().kind() == UnitKind.CRONTAB
                && !instance.get().getUnelectableReason().startsWith(FailedUnit.REASON_PREFIX)) {
            return new JoinOutcome(
                    "",
                    true,
                    "This host has joined the jobs of " + member.pool() + ". See: sudo coordctl jobs --connection "
                            + installed.unit().connectionFile());
        }
        if (!instance.get().getElectable() && !givesWay(instance.get())) {
            JoinOutcome unelectable =
                    pending("is unelectable (" + instance.get().getUnelectableReason() + ")");
            // A service may still be stopping, and then recovers.
            return new JoinOutcome("", false, installed.service().isEmpty(), unelectable.text(), Optional.empty());
        }
        Primary primary = PoolQueries.fetch(cluster, member.pool()).getPrimary();
        String id = primary.getInstanceId();
        if (id.isEmpty()) {
            return pending("has joined the pool " + member.pool() + ", but that has no primary");
        }
        boolean isPrimary = id.equals(member.id());
        if (isPrimary && instance.get().getRole() == Role.ROLE_STANDBY) {
            return pending("waits until the lease of its earlier process has ended");
        }
        ownWarning = isPrimary ? Optional.empty() : new ReportedWork(instance.get()).warning();
        // A program reports whether it works only if it has a liveness check.
        String hint = installed.service().isPresent()
                ? ""
                : " For the output of the program, run on " + id + ": journalctl --unit "
                        + installed.unit().unit();
        return new JoinOutcome(
                isPrimary ? "primary" : "standby",
                true,
                false,
                describeRole(id) + "." + hint,
                Optional.of(new SeenTerm(id, primary.getEpoch())));
    }

    /** Such a host is unelectable, but is a standby: it takes over if no other one does. */
    private boolean givesWay(Instance instance) {
        return installed.service().filter(InspectedService::givesWay).isPresent()
                && instance.getRole() != Role.ROLE_PRIMARY
                && !instance.getUnelectableReason().startsWith(FailedUnit.REASON_PREFIX)
                && new ReportedWork(instance).doubt().isPresent();
    }

    private String describeRole(String primary) {
        PoolMember member = installed.member().orElseThrow();
        return "This host is " + (primary.equals(member.id()) ? "primary of" : "a standby in") + " the pool "
                + member.pool();
    }

    private JoinOutcome pending(String state) {
        String unit = installed.unit().unit();
        return new JoinOutcome("", false, unit + " is installed, but it " + state + ". See: journalctl --unit " + unit);
    }
}
