package dev.coordinator.cli.setup;

import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.revision.RevisionRefusedException;
import dev.coordinator.server.revision.RevocationStore;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.PushRevisionRequest;
import dev.coordinator.v1.PushRevisionResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The machines of one cluster, their network, and the list of nodes that Raft would replicate. */
final class SimulatedCluster {

    private final Path folder;
    private final ManualTime time;
    private final Map<NodeId, SimulatedMachine> machines = new TreeMap<>();
    private Roster roster;
    private int storageIds = StorageId.FIRST.number();

    final String id;

    /** @param files the node file for each address */
    SimulatedCluster(Path folder, Map<String, NodeFile> files, Map<String, String> dataFiles, ManualTime time)
            throws IOException {
        this.folder = folder;
        this.time = time;
        this.id = files.values().iterator().next().clusterId();
        for (Map.Entry<String, NodeFile> each : files.entrySet()) {
            create(each.getKey(), each.getValue(), StorageId.FIRST, dataFiles);
        }
        Roster first =
                new Roster(1, machines().stream().map(machine -> machine.self).toList());
        machines().forEach(machine -> machine.roster = first);
        roster = first;
    }

    private SimulatedMachine create(String address, NodeFile file, StorageId storageId, Map<String, String> dataFiles)
            throws IOException {
        ClusterMember member = member(new NodeId(file.node()), storageId, address);
        SimulatedMachine machine = new SimulatedMachine(
                Files.createTempDirectory(folder, "machine"),
                member,
                file,
                dataFiles,
                node -> Optional.ofNullable(machines.get(node)),
                time);
        machines.put(member.id(), machine);
        return machine;
    }

    private static ClusterMember member(NodeId node, StorageId storageId, String address) {
        HostPort api = HostPort.parse(address).orElseThrow();
        return new ClusterMember(node, storageId, api, new HostPort(api.host(), api.port() + 1), MemberState.MEMBER);
    }

    List<SimulatedMachine> machines() {
        return List.copyOf(machines.values());
    }

    boolean isMember(SimulatedMachine machine) {
        return roster.members().containsValue(machine.self);
    }

    int size() {
        return roster.members().size();
    }

    /** Installs a node with empty data, in place of any of its name. It waits until it is added. */
    SimulatedMachine installJoining(String address, NodeFile file) throws IOException {
        return create(address, file, new StorageId(++storageIds), RevocationStore.filesToJoin());
    }

    void add(SimulatedMachine machine) {
        roster = roster.with(machine.self);
    }

    void remove(SimulatedMachine machine) {
        roster = roster.without(machine.self.id());
        machines.remove(machine.self.id());
    }

    void move(SimulatedMachine machine, String address, NodeFile file) throws IOException {
        machine.move(member(machine.self.id(), machine.self.storageId(), address), file);
        add(machine);
    }

    /** @param applies whether a member that is reachable gets the newest roster in this second */
    void runOneSecond(Predicate<SimulatedMachine> applies) {
        time.advance(Duration.ofSeconds(1));
        for (SimulatedMachine machine : machines()) {
            if (machine.isReachable() && isMember(machine) && applies.test(machine)) {
                machine.roster = roster;
            }
            machine.tick();
        }
    }

    Optional<SimulatedMachine> at(Endpoint address) {
        return machines().stream()
                .filter(machine -> machine.self.api().toString().equals(address.toString()))
                .findFirst();
    }

    /**
     * Responds as the API of a node does.
     *
     * @param meanwhile runs while the node is busy with this request
     */
    CallResult<PushRevisionResponse> serve(
            Endpoint address, String token, PushRevisionRequest request, Runnable meanwhile) {
        Optional<SimulatedMachine> found = at(address).filter(SimulatedMachine::isReachable);
        if (found.isEmpty()) {
            return failure(address, Status.UNAVAILABLE.asRuntimeException());
        }
        SimulatedMachine machine = found.get();
        Optional<AuthenticationFailure> rejection = machine.rejection(token);
        if (rejection.isPresent()) {
            return failure(address, ApiErrors.toException(ApiErrors.unauthenticated(rejection.get())));
        }
        if (machine.isBusy) {
            return failure(
                    address, ApiErrors.toException(ApiErrors.limitReached("revisions", "revision at a time", 1)));
        }
        machine.isBusy = true;
        meanwhile.run();
        machine.isBusy = false;
        return machine.isReachable() && machines.containsValue(machine)
                ? install(machine, address, request)
                : failure(address, Status.UNAVAILABLE.asRuntimeException());
    }

    private static CallResult<PushRevisionResponse> install(
            SimulatedMachine machine, Endpoint address, PushRevisionRequest request) {
        try {
            return new CallResult<>(
                    Optional.of(machine.running().orElseThrow().target().install(request)), Optional.empty());
        } catch (RevisionRefusedException refused) {
            String why = String.valueOf(refused.getMessage());
            return failure(
                    address,
                    ApiErrors.toException(
                            refused.isAboutTheNode()
                                    ? ApiErrors.filesNotManaged(why)
                                    : ApiErrors.revisionRefused(why)));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static CallResult<PushRevisionResponse> failure(Endpoint address, StatusRuntimeException why) {
        return new CallResult<>(Optional.empty(), Optional.of(new FailedAttempt(address, why, true)));
    }
}
