package dev.coordinator.cli;

import com.google.rpc.Code;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.PreferSiteResponse;
import dev.coordinator.v1.Primary;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/** Pools of a fake node with its policy. */
final class FakePools {

    private static final int PAGE_SIZE = 2;

    private final TreeMap<String, Pool.Builder> pools = new TreeMap<>();
    private final Map<String, Map<String, Instance.Builder>> instances = new HashMap<>();

    /** The operations so far, such as {@code prefer ams for *}. */
    final List<String> operations = new CopyOnWriteArrayList<>();

    /** Runs before each operation, and may change the pools or throw a rejection. */
    volatile Consumer<String> before = operation -> {};

    final GetPolicyResponse.Builder policy =
            GetPolicyResponse.newBuilder().setMaxLeaseTtlMs(10_800_000).setRestoreWaitMs(10_800_000);

    final ListSitesResponse.Builder sites = ListSitesResponse.newBuilder();

    FakePools(FakeNode node) {
        serve(node, PoolServiceGrpc.getListPoolsMethod(), this::page);
        serve(
                node,
                PoolServiceGrpc.getGetPoolMethod(),
                request -> GetPoolResponse.newBuilder()
                        .setPool(pool(request.getPool()))
                        .build());
        serve(node, PoolServiceGrpc.getListInstancesMethod(), request -> {
            ListInstancesResponse.Builder response = ListInstancesResponse.newBuilder();
            instancesOf(request.getPool()).values().forEach(response::addInstances);
            return response.build();
        });
        serve(node, PolicyServiceGrpc.getGetPolicyMethod(), request -> policy.build());
        serve(node, PolicyServiceGrpc.getPreferSiteMethod(), request -> {
            record("prefer " + request.getSite() + " for " + request.getPrefix() + "*");
            return PreferSiteResponse.getDefaultInstance();
        });
        serve(node, OverviewServiceGrpc.getListSitesMethod(), request -> sites.build());
    }

    private <Q, A> void serve(FakeNode node, MethodDescriptor<Q, A> method, Function<Q, A> answer) {
        node.answers(method, request -> {
            synchronized (this) {
                return answer.apply(request);
            }
        });
    }

    private void record(String operation) {
        before.accept(operation);
        operations.add(operation);
    }

    private ListPoolsResponse page(ListPoolsRequest request) {
        ListPoolsResponse.Builder page = ListPoolsResponse.newBuilder();
        pools.tailMap(request.getPageToken(), false).values().stream()
                .filter(pool -> pool.getName().startsWith(request.getPrefix()))
                .limit(PAGE_SIZE)
                .forEach(page::addPools);
        return page.setNextPageToken(
                        page.getPoolsCount() < PAGE_SIZE
                                ? ""
                                : page.getPools(PAGE_SIZE - 1).getName())
                .build();
    }

    /** Adds a pool whose first instance is primary. */
    Pool.Builder add(String name, String... ids) {
        pools.put(
                name,
                Pool.newBuilder()
                        .setName(name)
                        .setState(PoolState.POOL_STATE_HELD)
                        .setSettings(Samples.SETTINGS));
        instances.put(name, new TreeMap<>());
        for (String id : ids) {
            instancesOf(name)
                    .put(
                            id,
                            Instance.newBuilder()
                                    .setInstanceId(id)
                                    .setLive(true)
                                    .setFresh(true)
                                    .setElectable(true)
                                    .putLabels("host", id.substring(0, 1)));
        }
        grant(name, ids[0]);
        return pool(name);
    }

    void grant(String name, String id) {
        Pool.Builder pool = pool(name);
        pool.setPrimary(Primary.newBuilder()
                .setInstanceId(id)
                .setEpoch(pool.getPrimary().getEpoch() + 1));
    }

    Pool.Builder pool(String name) {
        return Optional.ofNullable(pools.get(name)).orElseThrow(() -> FakeNode.refusal(Code.NOT_FOUND, "no pool"));
    }

    private Map<String, Instance.Builder> instancesOf(String pool) {
        return Objects.requireNonNull(instances.get(pool));
    }
}
