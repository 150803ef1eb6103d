package dev.coordinator.host.install;

import dev.coordinator.client.Incarnation;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.ClusterClient.OutcomeUnknownException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.host.install.Installation.PoolMember;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The instances of the groups, programs and crontabs that are installed on this host. The cluster reports such an instance as missing
 * when it doesn't run, so it must learn of one that a command has removed.
 */
final class InstalledInstances {

    private static final String SETTINGS_SUFFIX = ".env";

    private final CommandContext context;
    private final HostCommands commands;

    /** Each with the content of its connection file. */
    private final Map<PoolMember, String> before;

    /** Create it before the first change. */
    InstalledInstances(CommandContext context, HostCommands commands) throws IOException {
        this.context = context;
        this.commands = commands;
        this.before = read();
    }

    private Map<PoolMember, String> read() throws IOException {
        HostPlan host = new HostPlan(context.root(), commands);
        Map<PoolMember, String> installed = new LinkedHashMap<>();
        for (UnitKind kind : List.of(UnitKind.SERVICE, UnitKind.PROGRAM, UnitKind.CRONTAB)) {
            for (String file : host.list(kind.folder(), "*" + SETTINGS_SUFFIX)) {
                String settings = host.read(file).orElse("");
                String name = file.substring(kind.folder().length() + 1, file.length() - SETTINGS_SUFFIX.length());
                Optional<String> connection = host.read(new HostUnit(kind, name).connectionFile());
                if (settings.startsWith(UnitSettings.HEADER) && connection.isPresent()) {
                    installed.put(
                            kind == UnitKind.CRONTAB
                                    ? UnitSettings.memberOfCrontab(settings, commands)
                                    : UnitSettings.memberOf(settings, commands),
                            connection.get());
                }
            }
        }
        return installed;
    }

    /** Tells the cluster of each instance that is no longer installed. Returns a warning for each that it may still miss. */
    List<String> reportRemoved() throws IOException {
        Map<PoolMember, String> removed = new LinkedHashMap<>(before);
        removed.keySet().removeAll(read().keySet());
        List<String> warnings = new ArrayList<>();
        removed.forEach((member, connection) -> {
            if (!report(member, connection)) {
                warnings.add("the cluster doesn't know that " + member.id() + " has left the pool " + member.pool()
                        + " for good, so 'coordctl doctor' may report it as missing. To end that, run: coordctl cordon "
                        + member.pool() + " " + member.id() + " --for 24h");
            }
        });
        return warnings;
    }

    private boolean report(PoolMember member, String connection) {
        try (ClusterClient cluster = context.withConnection(connection).clusterClient()) {
            Optional<Instance> marked = PoolQueries.findInstance(cluster, member.pool(), member.id())
                    .filter(instance -> instance.getWork().getHost().getInstalled());
            if (marked.filter(Instance::getLive).isPresent()) {
                return false; // Another host may use the id, and must not be replaced.
            }
            if (marked.isPresent()) {
                removeMark(cluster, member);
            }
            return true;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() == Status.Code.NOT_FOUND;
        } catch (ClusterUnavailableException | OutcomeUnknownException | UsageException _) {
            return false;
        }
    }

    /** Checks in without a report, as a process that can't become primary, and leaves. */
    private static void removeMark(ClusterClient cluster, PoolMember member) {
        CheckInRequest.Builder checkIn = CheckInRequest.newBuilder()
                .setPool(member.pool())
                .setInstanceId(member.id())
                .setIncarnation(Incarnation.random().number())
                .setElectable(false)
                .setUnelectableReason("uninstalled");
        long nonce = cluster.writeOnce(
                        LeaseServiceGrpc.getCheckInMethod(), checkIn.setSeq(1).build())
                .getNonce();
        if (nonce != 0) {
            cluster.writeOnce(
                    LeaseServiceGrpc.getCheckInMethod(),
                    checkIn.setSeq(2).setNonce(nonce).build());
        }
        cluster.write(
                LeaseServiceGrpc.getLeaveMethod(),
                LeaveRequest.newBuilder()
                        .setPool(member.pool())
                        .setInstanceId(member.id())
                        .setIncarnation(checkIn.getIncarnation())
                        .setSeq(3)
                        .build());
    }
}
