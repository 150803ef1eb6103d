package dev.coordinator.server.api.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Operation;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.MovePlan;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.MovePrimariesResponse;
import dev.coordinator.v1.MoveServiceGrpc;
import dev.coordinator.v1.MoveState;
import dev.coordinator.v1.MoveSummary;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolMove;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.PreferSiteRequest;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pools of a test node, whose instances follow each handover while a move runs. Instance {@code fra1} has the labels
 * {@code host=fra}, {@code site=fra} and {@code id=fra1}.
 */
final class TestFleet implements AutoCloseable {

    final TestNode node;

    /** Pools whose primaries don't stop. */
    final Set<String> stubborn = new HashSet<>();

    private final Channel admin;
    private final Map<String, Map<String, CheckInRequest.Builder>> instances = new TreeMap<>();
    private int commandsBefore;

    TestFleet(TestNode node, Channel admin) {
        this.node = node;
        this.admin = admin;
    }

    static TestFleet start() {
        try {
            TestNode node = TestNode.start();
            node.log.finalizeUpgrade();
            return new TestFleet(node, node.channel());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        node.close();
    }

    /** Adds instances to a pool. The first one of a new pool is primary. */
    void add(String pool, String... ids) {
        for (String id : ids) {
            String host = id.replaceAll("\\d", "");
            CheckInRequest.Builder request = CheckInRequest.newBuilder()
                    .setPool(pool)
                    .setInstanceId(id)
                    .putAllLabels(Map.of("host", host, "site", host, "id", id));
            instances.computeIfAbsent(pool, _ -> new TreeMap<>()).put(id, request);
            change(pool, id, _ -> {});
        }
    }

    /** Changes what an instance reports, and checks it in. */
    void change(String pool, String id, Consumer<CheckInRequest.Builder> change) {
        CheckInRequest.Builder request = instance(pool, id);
        change.accept(request);
        checkIn(request);
    }

    private CheckInRequest.Builder instance(String pool, String id) {
        return Objects.requireNonNull(instances.getOrDefault(pool, Map.of()).get(id));
    }

    private void checkIn(CheckInRequest.Builder request) {
        LeaseServiceGrpc.newBlockingStub(admin).checkIn(request.build());
    }

    void leave(String pool, String id) {
        LeaseServiceGrpc.newBlockingStub(admin)
                .leave(LeaveRequest.newBuilder().setPool(pool).setInstanceId(id).build());
    }

    PoolOperationsServiceGrpc.PoolOperationsServiceBlockingStub operations() {
        return PoolOperationsServiceGrpc.newBlockingStub(admin);
    }

    void cordon(String pool, String id, String comment) {
        operations()
                .cordon(CordonRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(id)
                        .setRequestedBy("bob")
                        .setComment(comment)
                        .build());
    }

    void pause(String pool) {
        operations()
                .pause(PauseRequest.newBuilder()
                        .setPool(pool)
                        .setRequestedBy("bob")
                        .build());
    }

    void switchOver(String pool, String to) {
        operations()
                .switchOver(SwitchOverRequest.newBuilder()
                        .setPool(pool)
                        .setTo(to)
                        .setRequestedBy("bob")
                        .build());
    }

    void set(String pool, PoolSettings.Builder settings) {
        PoolServiceGrpc.newBlockingStub(admin)
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool(pool)
                        .setSettings(settings)
                        .build());
    }

    void prefer(String site) {
        PolicyServiceGrpc.newBlockingStub(admin)
                .preferSite(PreferSiteRequest.newBuilder().setSite(site).build());
    }

    /** Lets the primary have the job {@code nightly}, which can be held. */
    void setJob(String pool, boolean isRunning) {
        long now = node.time.instant().getEpochSecond();
        change(
                pool,
                primary(pool),
                request -> request.putLabels("coordinator/jobs", "nightly|0 3 * * *|UTC")
                        .setJobReport(JobReport.newBuilder()
                                .addJobs(JobDescription.newBuilder().setName("nightly"))));
        String record =
                "{\"next\":%d,\"due\":%d,\"result\":\"%s\"}".formatted(now + 86_400, now, isRunning ? "running" : "ok");
        checkIn(instance(pool, primary(pool))
                .clone()
                .setCheckpointWrite(CheckpointWrite.newBuilder()
                        .setEpoch(pool(pool).getPrimary().getEpoch())
                        .putValues("job/nightly", record)));
    }

    Pool pool(String name) {
        return PoolServiceGrpc.newBlockingStub(admin)
                .getPool(GetPoolRequest.newBuilder().setPool(name).build())
                .getPool();
    }

    String primary(String pool) {
        return pool(pool).getPrimary().getInstanceId();
    }

    /** By the names of the pools. */
    List<String> primaries() {
        return instances.keySet().stream().map(this::primary).toList();
    }

    /** Completes the running handovers. */
    void handOver() {
        for (Pool pool : PoolServiceGrpc.newBlockingStub(admin)
                .listPools(ListPoolsRequest.newBuilder().setPageSize(1_000).build())
                .getPoolsList()) {
            if (pool.getState() == PoolState.POOL_STATE_DRAINING && stubborn.contains(pool.getName())) {
                node.log.pass(pool.getCallOffInMs());
                checkIn(instance(pool.getName(), pool.getPrimary().getInstanceId())
                        .clone()
                        .setHoldingEpoch(pool.getPrimary().getEpoch()));
            } else if (pool.getState() == PoolState.POOL_STATE_DRAINING) {
                checkIn(instance(pool.getName(), pool.getPrimary().getInstanceId())
                        .clone()
                        .setRelease(true));
                checkIn(instance(pool.getName(), pool(pool.getName()).getDesignated()));
            }
        }
    }

    /** The operations since the last move began, such as {@code orders: cordon a1}, by pool. Rejected ones count too. */
    List<String> steps() {
        return node.log.commands().stream()
                .skip(commandsBefore)
                .flatMap(command -> command instanceof Command.Operate operate ? Stream.of(operate) : Stream.empty())
                .filter(operate -> !operate.requester().name().contains("bob"))
                .sorted(Comparator.comparing(Command.Operate::pool))
                .map(operate -> operate.pool() + ": "
                        + switch (operate.operation()) {
                            case Operation.Switchover(var to, var interrupts) ->
                                "switch to " + to.orElseThrow() + (interrupts ? " at once" : "");
                            case Operation.Cordon cordon -> "cordon " + cordon.instance();
                            case Operation.Uncordon(var instance) -> "uncordon " + instance;
                            case Operation.HoldJobs _ -> "hold jobs";
                            default -> operate.operation().toString();
                        })
                .toList();
    }

    Move begin(MovePrimariesRequest.Builder request) {
        return begin(admin, request);
    }

    Move begin(Channel channel, MovePrimariesRequest.Builder request) {
        commandsBefore = node.log.commands().size();
        Move move = new Move(channel.newCall(MoveServiceGrpc.getMovePrimariesMethod(), CallOptions.DEFAULT));
        ClientCalls.asyncServerStreamingCall(move.call, request.build(), move);
        return move;
    }

    @CanIgnoreReturnValue
    Move run(MovePrimariesRequest.Builder request) {
        return begin(request).finish();
    }

    /** The request that confirms the plan of this moment. */
    MovePrimariesRequest.Builder confirm(MovePrimariesRequest.Builder request) {
        return request.clone()
                .setConfirmed(MovePlan.newBuilder()
                        .addAllPools(run(request.clone().setDryRun(true)).pools.values().stream()
                                .filter(move -> move.getState() == MoveState.MOVE_STATE_PLANNED)
                                .toList()));
    }

    /** Advances the node's clock until a condition holds. */
    void passUntil(String what, Callable<Boolean> condition) {
        await(what).pollInSameThread().pollInterval(Duration.ofMillis(2)).until(() -> {
            node.time.advance(Duration.ofMillis(100));
            return condition.call();
        });
    }

    /** Call as its caller sees it. */
    final class Move implements StreamObserver<MovePrimariesResponse> {

        final ClientCall<MovePrimariesRequest, MovePrimariesResponse> call;
        final Map<String, PoolMove> pools = new ConcurrentSkipListMap<>();
        final Set<String> warnings = new CopyOnWriteArraySet<>();
        volatile MoveSummary summary = MoveSummary.getDefaultInstance();
        private final CompletableFuture<Boolean> end = new CompletableFuture<>();
        private volatile boolean isFinished;

        private Move(ClientCall<MovePrimariesRequest, MovePrimariesResponse> call) {
            this.call = call;
        }

        @CanIgnoreReturnValue
        Move finish() {
            passUntil("the end of the move", () -> {
                handOver();
                return end.isDone();
            });
            assertThat(end.join()).as("the last message").isTrue();
            return this;
        }

        /** Waits for the error with which the call ends. */
        String error() {
            passUntil("the end of the move", end::isDone);
            return end.handle((_, error) -> String.valueOf(error)).join();
        }

        /** Such as {@code orders DONE a1>b1 [a1] note}. */
        List<String> lines() {
            return pools.values().stream()
                    .map(move -> Stream.of(
                                    move.getPool(),
                                    move.getState().name().replace("MOVE_STATE_", ""),
                                    move.getTo().isEmpty() ? "" : move.getFrom() + ">" + move.getTo(),
                                    move.getInstanceIdsCount() == 0
                                            ? ""
                                            : move.getInstanceIdsList().toString(),
                                    move.getJob(),
                                    move.getNote())
                            .filter(part -> !part.isEmpty())
                            .collect(Collectors.joining(" ")))
                    .toList();
        }

        /** Such as {@code a 2>0}. */
        List<String> hosts() {
            return summary.getHostsList().stream()
                    .map(host -> host.getValue() + " " + host.getBefore() + ">" + host.getAfter())
                    .toList();
        }

        @Override
        public void onNext(MovePrimariesResponse message) {
            message.getPoolsList().forEach(move -> pools.put(move.getPool(), move));
            if (message.hasSummary()) {
                summary = message.getSummary();
                warnings.addAll(summary.getWarningsList());
            }
            isFinished = message.getFinished();
        }

        @Override
        public void onError(Throwable error) {
            end.completeExceptionally(error);
        }

        @Override
        public void onCompleted() {
            end.complete(isFinished);
        }
    }
}
