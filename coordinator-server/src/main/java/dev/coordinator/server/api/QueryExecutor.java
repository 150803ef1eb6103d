package dev.coordinator.server.api;

import static dev.coordinator.server.lease.CommandResult.Rejected.unknownInstance;
import static dev.coordinator.server.lease.CommandResult.Rejected.unknownPool;

import com.google.protobuf.MessageLite;
import com.google.rpc.Status;
import dev.coordinator.server.api.ApiErrors.ReplicationErrors;
import dev.coordinator.server.api.CommandDispatcher.ResponseMapper;
import dev.coordinator.server.api.FieldViolations.Validated;
import dev.coordinator.server.lease.InstanceId;
import dev.coordinator.server.lease.LeaseStateMachine;
import dev.coordinator.server.lease.PoolName;
import dev.coordinator.server.lease.PoolView.InstanceView;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.v1.Consistency;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Executes reads for clients. Only the query itself blocks the state; responses are built afterwards, on the thread
 * that has read.
 */
final class QueryExecutor {

    private final StateReader stateReader;
    private final ReplicationErrors errors;

    QueryExecutor(StateReader stateReader, ReplicationErrors errors) {
        this.stateReader = stateReader;
        this.errors = errors;
    }

    /** Processes the result of a query, now or later. */
    interface ResultHandler<T> {
        void handle(long logIndex, T result);
    }

    /** Reads from a pool, or responds that the pool doesn't exist. */
    <T, R> void readPool(
            PoolName pool,
            ReadConsistency consistency,
            Function<LeaseStateMachine, Optional<T>> query,
            Responder<R> responder,
            ResponseMapper<T, R> mapper) {
        run(
                consistency,
                query,
                responder,
                (logIndex, result) -> result.ifPresentOrElse(
                        found -> responder.buildAndSend(() -> mapper.of(logIndex, found)),
                        () -> responder.fail(ApiErrors.rejected(unknownPool(pool)))));
    }

    /** Result of a search for an instance. */
    private record InstanceLookup(boolean isPool, Optional<InstanceView> instance) {}

    /** Reads an instance, or responds that the pool or the instance doesn't exist. */
    <R> void readInstance(
            PoolName pool,
            InstanceId id,
            ReadConsistency consistency,
            Responder<R> responder,
            ResponseMapper<InstanceView, R> mapper) {
        run(
                consistency,
                machine -> new InstanceLookup(machine.view(pool).isPresent(), machine.instance(pool, id)),
                responder,
                (logIndex, found) -> found.instance()
                        .ifPresentOrElse(
                                view -> responder.buildAndSend(() -> mapper.of(logIndex, view)),
                                () -> responder.fail(ApiErrors.rejected(
                                        found.isPool() ? unknownInstance("instance_id", id) : unknownPool(pool)))));
    }

    /** Runs a query and sends the response. */
    <T, R> void read(
            ReadConsistency consistency,
            Function<LeaseStateMachine, T> query,
            Responder<R> responder,
            ResponseMapper<T, R> mapper) {
        run(
                consistency,
                query,
                responder,
                (logIndex, result) -> responder.buildAndSend(() -> mapper.of(logIndex, result)));
    }

    /** Runs a query, or responds that there is no result. */
    <T> void run(
            ReadConsistency consistency,
            Function<LeaseStateMachine, T> query,
            Responder<?> responder,
            ResultHandler<T> handler) {
        read(consistency, query, new StateReader.ReadCallback<>() {
            @Override
            public void succeeded(long logIndex, T result) {
                handler.handle(logIndex, result);
            }

            @Override
            public void failed(CommandFailure failure) {
                responder.fail(toError(failure));
            }
        });
    }

    <T> void read(
            ReadConsistency consistency,
            Function<LeaseStateMachine, T> query,
            StateReader.ReadCallback<T> readCallback) {
        switch (consistency) {
            case LINEARIZABLE -> stateReader.readLinearizable(query, readCallback);
            case STALE -> stateReader.readStale(query, readCallback);
        }
    }

    Status toError(CommandFailure failure) {
        return errors.toError(failure, ReplicationErrors.RetryAdvice.SAME_REQUEST);
    }

    /** Consistency of a read. */
    enum ReadConsistency {
        /** Linearizable: sees every decision that was sent to a client before. */
        LINEARIZABLE,
        /** Sees what this node has applied, which may be behind the leader. */
        STALE;

        static ReadConsistency parse(Consistency wire, int number, FieldViolations violations) {
            return switch (wire) {
                case CONSISTENCY_UNSPECIFIED, CONSISTENCY_LINEARIZABLE -> LINEARIZABLE;
                case CONSISTENCY_STALE -> STALE;
                case UNRECOGNIZED -> {
                    violations.add("consistency", "LINEARIZABLE or STALE", number);
                    yield LINEARIZABLE;
                }
            };
        }
    }

    /**
     * Page of a list. Limited in the number of messages, and in bytes, so that clients accept it with their default
     * limits.
     *
     * @param nextToken for the next page; empty: this is the last
     */
    record ResultPage<M extends MessageLite>(List<M> messages, String nextToken) {

        private static final int MAX_BYTES = 1 << 20;

        /**
         * Creates a page.
         *
         * @param rows one more than fits on the page, if there are more
         * @param shown whether the caller may see a row; hidden rows count, so the page may be shorter
         */
        static <R, M extends MessageLite> ResultPage<M> cut(
                List<R> rows, int size, Predicate<R> shown, Function<R, M> message, Function<R, String> key) {
            List<M> messages = new ArrayList<>();
            long bytes = 0;
            for (int i = 0; i < rows.size(); i++) {
                if (i == size || bytes >= MAX_BYTES) {
                    return new ResultPage<>(messages, PageRequest.tokenAfter(key.apply(rows.get(i - 1))));
                }
                if (shown.test(rows.get(i))) {
                    M next = message.apply(rows.get(i));
                    bytes += next.getSerializedSize();
                    messages.add(next);
                }
            }
            return new ResultPage<>(messages, "");
        }

        /**
         * Parameters of a request for a page.
         *
         * @param after the last row of the previous page
         * @param size at most this many rows
         */
        record PageRequest<K>(Optional<K> after, int size) {

            private static final int MAX_SIZE = 1000;
            private static final int DEFAULT_SIZE = 100;

            static <K> Validated<PageRequest<K>> parse(
                    int size, String token, Function<String, K> key, FieldViolations violations) {
                violations.require(
                        size >= 0 && size <= MAX_SIZE,
                        "page_size",
                        "1 to " + MAX_SIZE + ", or 0 for " + DEFAULT_SIZE,
                        size);
                Optional<K> after = Optional.empty();
                try {
                    after = token.isEmpty() ? after : Optional.of(key.apply(decode(token)));
                } catch (IllegalArgumentException e) {
                    violations.add("page_token", "the token from the previous page", token);
                }
                PageRequest<K> page = new PageRequest<>(after, size == 0 ? DEFAULT_SIZE : size);
                return violations.validated(() -> page);
            }

            /** Returns the token for the page after {@code last}. */
            static String tokenAfter(String last) {
                return Base64.getUrlEncoder().withoutPadding().encodeToString(last.getBytes(StandardCharsets.UTF_8));
            }

            private static String decode(String token) {
                return new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
            }
        }
    }
}
