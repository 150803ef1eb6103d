package dev.coordinator.cli.fleet;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ErrorReporter;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.ProgressBar;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runner of one task per pool, a few at a time. Each thread has its own connection. */
final class PoolWorkers {

    /** Number of pools that are read at the same time. */
    static final int READERS = 16;

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);

    private final CommandContext context;
    private final CancellationSignal stop;
    private List<Endpoint> endpoints;

    PoolWorkers(CommandContext context) {
        context.validateOutputFormat();
        this.context = context;
        this.stop = new CancellationSignal(context.time());
        this.endpoints = context.endpoints();
    }

    /** From now on, Ctrl-C starts no further task and ends all waiting, so that the command can report. */
    void stopOnInterrupt() {
        context.onInterrupt(stop::cancel, REPORT_TIMEOUT);
    }

    /** Lists the pools that the caller may read. Fails at once if no node responds. */
    List<Pool> listPools(String prefix) {
        try (ClusterClient cluster = connect()) {
            ListPoolsResponse all = PoolQueries.listPools(
                    prefix,
                    PoolQueries.MAX_PAGE_SIZE,
                    Integer.MAX_VALUE,
                    page -> cluster.read(PoolServiceGrpc.getListPoolsMethod(), page.build()));
            endpoints = cluster.endpointsByLastResponse();
            return all.getPoolsList();
        }
    }

    /** Runs a request that tells whether a node responds, so that a wrong address fails at once. */
    void requireCluster() {
        try (ClusterClient cluster = connect()) {
            cluster.read(
                    PoolServiceGrpc.getListPoolsMethod(),
                    ListPoolsRequest.newBuilder().setPageSize(1).build());
            endpoints = cluster.endpointsByLastResponse();
        }
    }

    /** Runs requests that concern no single pool, on the calling thread. */
    <R> R call(Function<PatientClient, R> requests) {
        try (ClusterClient cluster = connect()) {
            return requests.apply(new PatientClient(cluster, stop));
        }
    }

    private ClusterClient connect() {
        return context.clusterClient(endpoints, context.timeout()).preferLastResponder();
    }

    /** As {@link #forEach}, for tasks that only read. Shows a progress bar, and returns the results in order. */
    <T, R> List<R> read(List<T> items, BiFunction<PatientClient, T, Optional<R>> task) {
        Map<Integer, Optional<R>> results = new TreeMap<>();
        ProgressBar bar = new ProgressBar(context);
        try {
            forEach(IntStream.range(0, items.size()).boxed().toList(), READERS, (client, index) -> {
                Optional<R> result = task.apply(client, items.get(index));
                synchronized (results) {
                    results.put(index, result);
                    bar.update((double) results.size() / items.size(), "reading pools");
                }
            });
        } finally {
            bar.clear();
        }
        return results.values().stream().flatMap(Optional::stream).toList();
    }

    /**
     * Runs the tasks, and waits for them. The first exception stops the others, and is thrown.
     *
     * @throws CancellationException after Ctrl-C
     */
    <T> void forEach(List<T> items, int parallel, BiConsumer<PatientClient, T> task) {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Runnable work = () -> {
            try (ClusterClient cluster = connect()) {
                PatientClient client = new PatientClient(cluster, stop);
                for (T next = waiting.poll(); next != null && !stop.isCancelled(); next = waiting.poll()) {
                    task.accept(client, next);
                }
            } catch (RuntimeException | Error e) {
                failure.compareAndSet(null, e);
                stop.cancel();
            }
        };
        List<Thread> threads = Stream.generate(() -> new Thread(work, "coordctl-pools"))
                .limit(Math.min(parallel, items.size()))
                .toList();
        threads.forEach(Thread::start);
        threads.forEach(Uninterruptibles::joinUninterruptibly);
        Throwable first = failure.get();
        if (first != null) {
            Throwables.throwIfUnchecked(first);
        }
        if (stop.isCancelled()) {
            throw new CancellationException();
        }
    }

    /** Prints why a run ended early, and returns its exit status. */
    ExitStatus reportAbort(RuntimeException failure) {
        ExitStatus status = failure instanceof CancellationException
                ? ExitStatus.FAILED
                : new ErrorReporter(context).report(failure);
        context.printError("Stopped before the end. Run the same command again to finish.");
        return status;
    }
}
