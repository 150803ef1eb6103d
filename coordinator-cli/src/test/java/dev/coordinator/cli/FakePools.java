package dev.coordinator.cli;

import com.google.rpc.Code;
import dev.coordinator.command.FakeNode;
import dev.coordinator.common.move.DrainPlan;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.CordonResponse;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.HoldJobsResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.PreferSiteResponse;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewDrainResponse;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.StatusResponse;
import dev.coordinator.v1.Suspension;
import dev.coordinator.v1.SwitchOverResponse;
import dev.coordinator.v1.UncordonResponse;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Pools of a fake node that follow switchovers and cordons. Instance {@code a1} has the label {@code host=a}. */
final class FakePools {

    private static final int PAGE_SIZE = 2;
    private static final int MAX_LISTED_INSTANCES = 32;

    private final TreeMap<String, Pool.Builder> pools = new TreeMap<>();
    private final Map<String, Map<String, Instance.Builder>> instances = new HashMap<>();

    /** The operations so far, such as {@code orders: cordon a1}. */
    final List<String> operations = new CopyOnWriteArrayList<>();

    /** Runs before each operation, and may change the pools or throw a rejection. */
    volatile Consumer<String> before = operation -> {};

    /** Runs before each read of a single pool, and may change the pools. */
    volatile Consumer<String> beforeRead = pool -> {};

    /** Pools whose handovers are cancelled. */
    final Set<String> stubborn = ConcurrentHashMap.newKeySet();

    /** Runs before each plan of a drain. It may change the pools, and returns the request that the node sees. */
    volatile UnaryOperator<PreviewDrainRequest> beforePlan = request -> request;

    final GetPolicyResponse.Builder policy =
            GetPolicyResponse.newBuilder().setMaxLeaseTtlMs(10_800_000).setRestoreWaitMs(10_800_000);

    final ListSitesResponse.Builder sites = ListSitesResponse.newBuilder();

    /** The status of a node of release 2.0.0 whose upgrade was never finalized. */
    final StatusResponse.Builder status =
            StatusResponse.newBuilder().setRulesVersion(9).setNewestRulesVersion(10);

    FakePools(FakeNode node) {
        serve(node, ClusterServiceGrpc.getStatusMethod(), request -> status.build());
        serve(node, PoolServiceGrpc.getListPoolsMethod(), this::page);
        serve(node, PoolServiceGrpc.getGetPoolMethod(), this::read);
        serve(node, OverviewServiceGrpc.getPreviewDrainMethod(), this::planDrain);
        serve(node, PoolServiceGrpc.getListInstancesMethod(), request -> {
            ListInstancesResponse.Builder response = ListInstancesResponse.newBuilder();
            instancesOf(request.getPool()).values().forEach(response::addInstances);
            return response.build();
        });
        serve(
                node,
                PoolServiceGrpc.getGetHistoryMethod(),
                request -> GetHistoryResponse.newBuilder()
                        .addChanges(Change.newBuilder()
                                .setKind(ChangeKind.CHANGE_KIND_DRAIN_CALLED_OFF)
                                .setText("a1 stays primary: it did not stop in time"))
                        .build());
        serve(node, PoolOperationsServiceGrpc.getSwitchOverMethod(), request -> {
            record(request.getPool() + ": switch to " + request.getTo());
            if (pool(request.getPool()).getPrimary().getInstanceId().equals(request.getTo())) {
                throw FakeNode.refusal(Code.FAILED_PRECONDITION, "is primary");
            }
            pool(request.getPool()).setState(PoolState.POOL_STATE_DRAINING).setTarget(request.getTo());
            return SwitchOverResponse.getDefaultInstance();
        });
        serve(node, PolicyServiceGrpc.getGetPolicyMethod(), request -> policy.build());
        serve(node, PolicyServiceGrpc.getPreferSiteMethod(), request -> {
            record("prefer " + request.getSite() + " for " + request.getPrefix() + "*");
            return PreferSiteResponse.getDefaultInstance();
        });
        serve(node, JobServiceGrpc.getHoldJobsMethod(), request -> {
            record(request.getPool() + ": hold jobs");
            pool(request.getPool()).getJobsBuilderList().forEach(job -> job.setHeldForMs(20_000));
            return HoldJobsResponse.getDefaultInstance();
        });
        serve(node, OverviewServiceGrpc.getListSitesMethod(), request -> sites.build());
        serve(node, PoolOperationsServiceGrpc.getCordonMethod(), request -> {
            record(request.getPool() + ": cordon " + request.getInstanceId());
            cordon(request.getPool(), request.getInstanceId(), request.getComment());
            return CordonResponse.getDefaultInstance();
        });
        serve(node, PoolOperationsServiceGrpc.getUncordonMethod(), request -> {
            record(request.getPool() + ": uncordon " + request.getInstanceId());
            instance(request.getPool(), request.getInstanceId()).clearCordon();
            return UncordonResponse.getDefaultInstance();
        });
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
        if (request.getPageSize() == 1 && pools.containsKey(request.getPrefix())) {
            return readWithInstances(request.getPrefix());
        }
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

    private ListPoolsResponse readWithInstances(String name) {
        Pool pool = read(GetPoolRequest.newBuilder().setPool(name).build()).getPool();
        ListPoolsResponse.Builder page = ListPoolsResponse.newBuilder().addPools(pool);
        if (instancesOf(name).size() <= MAX_LISTED_INSTANCES) {
            instancesOf(name).values().forEach(page.addInstancesBuilder().setPool(name)::addInstances);
        }
        return page.build();
    }

    /** Plans with the code of a real node. */
    private PreviewDrainResponse planDrain(PreviewDrainRequest sent) {
        PreviewDrainRequest request = beforePlan.apply(sent);
        DrainPlan plan = new DrainPlan(request, DurationText::rough);
        List<Pool.Builder> asked = pools.values().stream()
                .filter(pool -> request.getPool().isEmpty() || request.getPool().equals(pool.getName()))
                .toList();
        for (Pool.Builder pool : asked) {
            for (Instance.Builder instance : instancesOf(pool.getName()).values()) {
                plan.countCordon(instance.getLabelsMap(), instance.getCordon().getComment());
                if (instance.getInstanceId().equals(pool.getPrimary().getInstanceId())) {
                    plan.countPrimary(instance.getLabelsMap());
                }
            }
        }
        for (Pool.Builder pool : asked) {
            plan.add(
                    pool.build(),
                    instancesOf(pool.getName()).values().stream()
                            .map(Instance.Builder::build)
                            .toList());
        }
        return plan.response();
    }

    /** Starts a run of a scheduled job in a pool. */
    Job.Builder startJob(String pool, String job) {
        return pool(pool).addJobsBuilder().setName(job).setResult(JobResult.JOB_RESULT_RUNNING);
    }

    /** A handover ends after it was seen once. */
    private GetPoolResponse read(GetPoolRequest request) {
        beforeRead.accept(request.getPool());
        Pool.Builder pool = pool(request.getPool());
        GetPoolResponse response = GetPoolResponse.newBuilder().setPool(pool).build();
        if (!pool.getTarget().isEmpty() && !stubborn.contains(pool.getName())) {
            grant(pool.getName(), pool.getTarget());
        }
        pool.setState(PoolState.POOL_STATE_HELD).clearTarget();
        return response;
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

    /** Adds a pool whose first instance is primary. Instance {@code fra1} has the label {@code site=fra}. */
    Pool.Builder addInSites(String name, String... ids) {
        add(name, ids);
        instancesOf(name)
                .forEach((id, instance) ->
                        instance.putLabels("host", id).putLabels("site", id.substring(0, id.length() - 1)));
        return pool(name);
    }

    void remove(String name) {
        pools.remove(name);
    }

    void grant(String name, String id) {
        Pool.Builder pool = pool(name);
        pool.setPrimary(Primary.newBuilder()
                .setInstanceId(id)
                .setEpoch(pool.getPrimary().getEpoch() + 1));
    }

    Suspension.Builder cordon(String pool, String id, String comment) {
        return instance(pool, id).getCordonBuilder().setActor("bob").setComment(comment);
    }

    Pool.Builder pool(String name) {
        return Optional.ofNullable(pools.get(name)).orElseThrow(() -> FakeNode.refusal(Code.NOT_FOUND, "no pool"));
    }

    Instance.Builder instance(String pool, String id) {
        return Objects.requireNonNull(instancesOf(pool).get(id));
    }

    private Map<String, Instance.Builder> instancesOf(String pool) {
        return Objects.requireNonNull(instances.get(pool));
    }

    /** The primary of each pool, by the names of the pools. */
    synchronized List<String> primaries() {
        return pools.values().stream()
                .map(pool -> pool.getPrimary().getInstanceId())
                .toList();
    }
}
