package dev.coordinator.server.api.query;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.v1.InstancesOfPool;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import java.util.List;
import java.util.Optional;

/**
 * Pool in a response to {@code ListPools}.
 *
 * @param instances all of them, if they were requested and are few
 */
record ListedPool(PoolView view, Optional<List<InstanceView>> instances) {
    /** Limits how long a page keeps the state locked, and by how much its last pool exceeds the size of a page. */
    private static final int MAX_INSTANCES = 32;

    static List<ListedPool> read(
            LeaseStateMachine machine, ListPoolsRequest request, Optional<PoolName> after, int max) {
        return machine.list(request.getPrefix(), after, max).stream()
                .map(view -> new ListedPool(
                        view,
                        request.getWithInstances()
                                ? machine.instances(view.name(), Optional.empty(), MAX_INSTANCES + 1)
                                        .filter(all -> all.size() <= MAX_INSTANCES)
                                : Optional.empty()))
                .toList();
    }

    String name() {
        return view.name().value();
    }

    /** Returns the part of a response that concerns this pool. Parts are joined by merging them. */
    ListPoolsResponse part(Pool pool) {
        ListPoolsResponse.Builder part = ListPoolsResponse.newBuilder().addPools(pool);
        instances.ifPresent(all -> part.addInstances(InstancesOfPool.newBuilder()
                .setPool(name())
                .addAllInstances(
                        all.stream().map(PoolProtoMapper::instanceWithoutInfo).toList())));
        return part.build();
    }
}
