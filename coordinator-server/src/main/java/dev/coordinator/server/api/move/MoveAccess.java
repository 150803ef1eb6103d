package dev.coordinator.server.api.move;

import com.google.rpc.Code;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.Precondition;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.query.HandoverSignals;
import dev.coordinator.server.api.query.PoolScanner;
import dev.coordinator.server.api.query.PoolScanner.PoolVisitor;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolMove;
import io.grpc.Context;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Access of one move to the cluster, with the rights of its caller. It outlasts an election. Once the move has ended, each
 * method throws the reason. Safe for use by any thread that has the context of the call.
 */
final class MoveAccess {

    /** After this time without a leader, the caller should try another node. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    private final MoveEndpoint node;
    private final MoveOrder order;
    private final Caller caller = Caller.current();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

    MoveAccess(MoveEndpoint node, MoveOrder order) {
        this.node = node;
        this.order = order;
    }

    /**
     * Pool at one moment.
     *
     * @param actions what operators have done since its plan, including this move
     */
    record PoolReading(MovePlanner planner, List<Change> history, List<Change> actions) {

        Pool pool() {
            return planner.pool();
        }
    }

    Time time() {
        return node.time;
    }

    /** Why the caller may not change a pool. A reader's dry run shows the plan that an operator would get. */
    Optional<String> denial(String pool) {
        boolean isReadersDryRun =
                order.request().getDryRun() && !caller.isPermitted(RequiredPermission.ofAnyPool(Permission.OPERATE));
        return isReadersDryRun || caller.isPermitted(RequiredPermission.ofPool(Permission.OPERATE, pool))
                ? Optional.empty()
                : Optional.of(caller.principal() + " may not operate it");
    }

    boolean seesAllPools() {
        return caller.isPermitted(RequiredPermission.ofAllPools(Permission.READ));
    }

    Stream<String> sitesOfNodes() {
        LinkMatrix links = node.links.get();
        return links.nodes().stream().flatMap(id -> links.siteOf(id).stream()).map(SiteName::value);
    }

    /** Makes a plan from the present state, with {@link #scan} and {@link #compute}. Fails at once without a leader. */
    <T> T plan(Supplier<T> planner) {
        return holding(node.planning, () -> {
            node.queries.catchUp(ReadConsistency.LINEARIZABLE);
            return planner.get();
        });
    }

    void scan(PoolVisitor visitor) {
        node.scanner.scanAndWait(visitor, node.queries);
    }

    /** Runs work that is too long for a virtual thread. */
    void compute(Runnable work) {
        node.queries.readAndConvert(ReadConsistency.STALE, LeaseStateMachine::pools, (_, pools) -> {
            work.run();
            return pools;
        });
    }

    /** Reads a pool; empty if it no longer exists. Reads of many threads share a commit. */
    Optional<PoolReading> read(PoolMove plan) {
        record Copy(PoolView view, List<InstanceView> instances, List<Change> history, List<Change> actions) {}
        PoolName name = new PoolName(plan.getPool());
        Function<LeaseStateMachine, Optional<Copy>> query = machine -> machine.view(name)
                .map(view -> new Copy(
                        view,
                        PoolScanner.instances(machine, name),
                        machine.history(name).orElseThrow(),
                        machine.actionsAfter(name, plan.getLastAction())));
        Function<Copy, PoolReading> converter = copy -> new PoolReading(
                MovePlanner.of(copy.view(), copy.instances(), time().millis()), copy.history(), copy.actions());
        return patiently(() -> holding(
                node.pendingRequests,
                () -> node.queries.readAndConvert(
                        ReadConsistency.LINEARIZABLE, query, (_, copy) -> copy.map(converter))));
    }

    /**
     * Applies an operation unless the pool has changed since it was read. Commands of many threads share a commit.
     *
     * @param call the method of the API that does the same, for the audit log
     * @return why it was rejected, or its outcome is unknown; empty if it was applied
     */
    Optional<ApiException> operate(Pool seen, Operation operation, String call, String request) {
        Precondition unchanged =
                new Precondition(seen.getPrimary().getEpoch(), Optional.empty(), OptionalLong.of(seen.getLastAction()));
        Command command =
                new Command.Operate(new PoolName(seen.getName()), operation, order.requester(), Optional.of(unchanged));
        return holding(node.pendingRequests, () -> {
            Optional<ApiException> error = Optional.empty();
            try {
                node.commands.execute(command, RetryAdvice.SAME_REQUEST, CommandResult.OperationAccepted.class);
            } catch (ApiException failed) {
                error = Optional.of(failed);
            }
            node.auth.auditOperation(
                    caller,
                    call,
                    RequiredPermission.ofPool(Permission.OPERATE, seen.getName()),
                    request,
                    error.map(failed -> io.grpc.Status.fromCodeValue(
                                            failed.status().getCode())
                                    .withDescription(failed.getMessage()))
                            .orElse(io.grpc.Status.OK));
            return error;
        });
    }

    /** Repeats a read while it fails in a way that may pass. */
    <T> T patiently(Supplier<T> read) {
        long beganNanos = time().nanoTime();
        while (true) {
            try {
                return read.get();
            } catch (ApiException error) {
                if (!mayPass(error) || time().since(beganNanos).compareTo(PATIENCE) >= 0) {
                    throw error;
                }
                sleep(RETRY_PAUSE);
            }
        }
    }

    static boolean mayPass(ApiException error) {
        return error.status().getCode() == Code.UNAVAILABLE_VALUE
                || error.status().getCode() == Code.RESOURCE_EXHAUSTED_VALUE;
    }

    HandoverSignals handovers() {
        return node.handovers;
    }

    void sleep(Duration pause) {
        await(new Semaphore(0), pause);
    }

    /** Waits for a signal, but no longer than this. */
    void await(Semaphore signal, Duration limit) {
        requireRunning();
        try {
            var _ = time().await(limit, signal::tryAcquire);
        } catch (InterruptedException _) {
            throw new ApiException(ApiErrors.nodeStopping());
        }
    }

    private <T> T holding(Semaphore permits, Supplier<T> work) {
        permits.acquireUninterruptibly();
        try {
            requireRunning();
            return work.get();
        } finally {
            permits.release();
        }
    }

    /** Ends the move in all its threads. The first reason counts. */
    void end(RuntimeException reason) {
        failure.compareAndSet(null, reason);
    }

    void requireRunning() {
        if (node.isClosed()) {
            end(new ApiException(ApiErrors.nodeStopping()));
        } else if (Context.current().isCancelled()) {
            end(new ApiException(com.google.rpc.Status.newBuilder()
                    .setCode(Code.CANCELLED_VALUE)
                    .build()));
        }
        RuntimeException reason = failure.get();
        if (reason != null) {
            throw reason;
        }
    }
}
