package dev.coordinator.cli.daemon.install;

import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.cli.connection.PoolQueries;
import dev.coordinator.cli.daemon.install.HostUnit.UnitKind;
import dev.coordinator.cli.daemon.install.Installation.PoolMember;
import dev.coordinator.cli.daemon.run.FailedUnit;
import dev.coordinator.cli.daemon.service.HostCommands;
import dev.coordinator.cli.daemon.service.UnitProperties;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Instance;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

/** Wait until an installed unit does its work. That systemd has started it says nothing about that. */
final class JoinWait {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** A program or service that fails at its start must not pass for one that runs. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    /** @param role "primary", "standby", or empty if the unit has none */
    record JoinOutcome(String role, boolean isWorking, boolean hasFailed, String text) {

        JoinOutcome(String role, boolean isWorking, String text) {
            this(role, isWorking, false, text);
        }
    }

    private final CommandContext context;
    private final HostCommands commands;
    private final Installation installed;

    JoinWait(CommandContext context, HostCommands commands, Installation installed) {
        this.context = context;
        this.commands = commands;
        this.installed = installed;
    }

    JoinOutcome await() throws IOException, InterruptedException {
        Time time = context.time();
        long start = time.nanoTime();
        long since = start;
        String process = mainProcess();
        JoinOutcome latest = pending("has not started");
        try (ClusterClient cluster = context.clusterClient()) {
            while (time.since(start).compareTo(LIMIT) < 0) {
                if (process.equals("0") || !process.equals(mainProcess())) {
                    return pending("has ended");
                }
                JoinOutcome now = look(cluster);
                if (!now.equals(latest)) {
                    latest = now;
                    since = time.nanoTime();
                }
                if (latest.hasFailed() || (time.since(since).compareTo(STEADY) >= 0 && latest.isWorking())) {
                    break;
                }
                time.sleep(PAUSE);
            }
        }
        return latest;
    }

    private String mainProcess() throws IOException {
        return UnitProperties.of(commands, installed.unit().unit(), "MainPID").get("MainPID");
    }

    private JoinOutcome look(ClusterClient cluster) throws IOException {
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
            return pending("has not joined its pool");
        }
    }

    private JoinOutcome lookAt(PoolMember member, ClusterClient cluster) throws IOException {
        Optional<Instance> instance = PoolQueries.findInstance(cluster, member.pool(), member.id())
                .filter(found -> found.getLive() && !found.getLeft());
        if (instance.isEmpty()) {
            return pending("has not joined the pool " + member.pool());
        }
        if (installed.unit().kind() == UnitKind.CRONTAB
                && !instance.get().getUnelectableReason().startsWith(FailedUnit.REASON_PREFIX)) {
            return new JoinOutcome(
                    "", true, "This host has joined the jobs of " + member.pool() + ". See: coordctl jobs");
        }
        if (!instance.get().getElectable()) {
            JoinOutcome unelectable =
                    pending("is unelectable (" + instance.get().getUnelectableReason() + ")");
            // A service may still be stopping, and then recovers.
            return new JoinOutcome("", false, installed.service().isEmpty(), unelectable.text());
        }
        String primary = PoolQueries.fetch(cluster, member.pool()).getPrimary().getInstanceId();
        if (primary.isEmpty()) {
            return pending("has joined the pool " + member.pool() + ", but that has no primary");
        }
        String subject =
                installed.service().map(each -> each.service().subject()).orElse("the program");
        if (!primary.equals(member.id())) {
            return new JoinOutcome(
                    "standby",
                    true,
                    "This host is a standby in the pool " + member.pool() + ": " + subject + " runs on " + primary
                            + ".");
        }
        return installed.service().isEmpty() || installed.service().get().plan().runs()
                ? new JoinOutcome(
                        "primary",
                        true,
                        "This host is primary of the pool " + member.pool() + ": " + subject + " runs here.")
                : pending("is primary, but " + subject + " doesn't run");
    }

    private JoinOutcome pending(String state) {
        String unit = installed.unit().unit();
        return new JoinOutcome("", false, unit + " is installed, but it " + state + ". See: journalctl --unit " + unit);
    }
}
