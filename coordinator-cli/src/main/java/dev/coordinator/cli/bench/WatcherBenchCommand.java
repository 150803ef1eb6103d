package dev.coordinator.cli.bench;

import com.google.common.collect.Maps;
import dev.coordinator.cli.bench.BenchEnvironment.BenchException;
import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.Formats;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "watchers",
        description = {
            "Measure how long many watchers wait to learn of a new primary.",
            "All watchers watch the same pools, which get their first primary one after the other. "
                    + "Latencies count from when the new primary's check-in was due. A node accepts 1000 watches, "
                    + "unless its api.limits.max_watches says otherwise.",
        },
        footer = {
            "",
            "  coordctl bench watchers --watchers 1000 --pools 500",
        })
public final class WatcherBenchCommand extends CliCommand {

    private static final int MAX_WATCHERS = 10_000;
    private static final int MAX_NOTIFICATIONS = 10_000_000;
    private static final int MAX_RATE = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Option(
            names = "--watchers",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of watchers. Default: ${DEFAULT-VALUE}.")
    private int watchers;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of pools per second that get their first primary. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Mixin
    private final LoadOptions load = new LoadOptions();

    @Override
    public Integer call() {
        load.check();
        CommonOptions.requireRange("--watchers", watchers, 1, MAX_WATCHERS);
        CommonOptions.requireRange("--watchers times --pools", (long) watchers * load.pools, 1, MAX_NOTIFICATIONS);
        CommonOptions.requireRange("--rate", rate, 1, MAX_RATE);
        return BenchEnvironment.run(context, load.amongOthers, this::measure).code();
    }

    private BenchReport measure(BenchEnvironment environment) {
        List<SimulatedInstance> instances =
                load.simulatedInstances(environment.prefix()).subList(0, load.pools);
        Map<String, SimulatedInstance> firsts = Maps.uniqueIndex(instances, SimulatedInstance::pool);
        List<Endpoint> nodes = environment.endpoints(load.nodes);
        try (WatcherLoad watches = new WatcherLoad(
                        environment.cluster(), nodes, load.connections, watchers, environment.prefix(), firsts);
                LoadGenerator generator = new LoadGenerator(
                        environment.time(),
                        1,
                        instances,
                        CallStyle.session.clientFactory(environment, List.of(), load.nodes))) {
            environment.onStop(generator::stop);
            if (!watches.awaitSynced(TIMEOUT)) {
                throw new BenchException("Not all watches received the current state within 30s. " + watches.failure());
            }
            String what = Formats.count(watchers, "watcher") + " over " + Formats.count(load.connections, "connection")
                    + ", and "
                    + Formats.count(load.pools, "pool") + " that get their first primary, " + rate
                    + " per second";
            return new Measurement(environment)
                    .measure(what, "notification", Duration.ofDays(1), () -> runPhase(environment, generator, watches));
        }
    }

    private LatencyRecorder runPhase(BenchEnvironment environment, LoadGenerator generator, WatcherLoad watches) {
        LoadPhase loadPhase = LoadPhase.once(
                environment.time(),
                load.inFlight,
                load.registrationTimeout(),
                Duration.ofSeconds(1).dividedBy(rate));
        LatencyRecorder checkIns = generator.runPhase(
                loadPhase, new Measurement(environment).countProgress(load.pools, "pools have a primary"));
        int expected = Math.toIntExact(checkIns.responses() * watchers);
        boolean all = watches.awaitNotifications(expected, LoadWorker.FINAL_RESPONSE_TIMEOUT);
        LatencyRecorder latencies = watches.latencies();
        if (!all) {
            latencies.failed(
                    "not notified within " + LoadWorker.FINAL_RESPONSE_TIMEOUT.toSeconds() + "s",
                    expected - latencies.responses());
        }
        checkIns.failures().forEach(latencies::failed);
        return latencies;
    }

    /**
     * Load of many watchers on the same pools. Measures how long each one waits to learn of a new primary, from when
     * its check-in was due.
     */
    static final class WatcherLoad implements AutoCloseable {

        private final Time time;
        private final Map<String, SimulatedInstance> instanceByPool;
        private final CountDownLatch synced;
        private final Semaphore notifications = new Semaphore(0);
        private final LatencyRecorder latencies = new LatencyRecorder();
        private volatile String failure = "";
        private final List<ManagedChannel> channels = new ArrayList<>();
        private final EventLoopGroup loops = GrpcChannels.newEventLoops("coordctl-watchers", 1);

        /**
         * Opens the watches.
         *
         * @param expected the instance that becomes primary, by pool
         */
        WatcherLoad(
                ClusterClient cluster,
                List<Endpoint> nodes,
                int connections,
                int watchers,
                String prefix,
                Map<String, SimulatedInstance> expected) {
            this.time = cluster.time();
            this.instanceByPool = expected;
            this.synced = new CountDownLatch(watchers);
            for (int connection = 0; connection < connections; connection++) {
                channels.add(cluster.openChannel(nodes.get(connection % nodes.size()), loops));
            }
            WatchRequest request = WatchRequest.newBuilder().setPrefix(prefix).build();
            for (int watcher = 0; watcher < watchers; watcher++) {
                ClientCall<WatchRequest, WatchResponse> call = channels.get(watcher % connections)
                        .newCall(PoolServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
                call.start(new WatchLatencyListener(call), new Metadata());
                call.sendMessage(request);
                call.halfClose();
                call.request(1);
            }
        }

        /**
         * Waits until all watches have received the current state. Returns false after this time, or if a watch has
         * failed.
         */
        boolean awaitSynced(Duration timeout) {
            return time.awaitUninterruptibly(timeout, synced::await)
                    && failure().isEmpty();
        }

        /** Waits for this number of notifications, over all watches. Returns false after this time. */
        boolean awaitNotifications(int count, Duration timeout) {
            return time.awaitUninterruptibly(timeout, (amount, unit) -> notifications.tryAcquire(count, amount, unit));
        }

        /** Reason for the end of a watch; empty if none has ended. */
        String failure() {
            return failure;
        }

        /** Returns a copy of the latencies so far. */
        LatencyRecorder latencies() {
            synchronized (latencies) {
                LatencyRecorder copy = new LatencyRecorder();
                copy.add(latencies);
                return copy;
            }
        }

        private void recordChange(Change change) {
            SimulatedInstance instance = instanceByPool.get(change.getPool());
            if (instance != null && change.getKind() == ChangeKind.CHANGE_KIND_GRANTED) {
                synchronized (latencies) {
                    latencies.recordResponse(time.nanoTime() - instance.dueNanos());
                }
                notifications.release();
            }
        }

        @Override
        public void close() {
            channels.forEach(ManagedChannel::shutdownNow);
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(TimeUnit.SECONDS.toMillis(1));
        }

        private final class WatchLatencyListener extends ClientCall.Listener<WatchResponse> {

            private final ClientCall<WatchRequest, WatchResponse> call;

            WatchLatencyListener(ClientCall<WatchRequest, WatchResponse> call) {
                this.call = call;
            }

            @Override
            public void onMessage(WatchResponse message) {
                call.request(1);
                if (message.hasSynced()) {
                    synced.countDown();
                } else if (message.hasChange()) {
                    recordChange(message.getChange());
                }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                failure = CheckInClient.label(status);
                synced.countDown();
            }
        }
    }
}
