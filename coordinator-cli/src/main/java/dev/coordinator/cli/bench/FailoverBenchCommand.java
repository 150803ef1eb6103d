package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.BenchEnvironment.BenchException;
import dev.coordinator.cli.bench.FailoverBenchCommand.FailoverLatencyBenchmark.FailoverTrigger;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.text.Formats;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "failover",
        description = {
            "Measure how long a failover takes until the next primary is notified.",
            "The instances use the client library. For --by death, the time counts from the end of the "
                    + "dead primary's lease, because no other instance may be primary before.",
        },
        footer = {
            "",
            "  coordctl bench failover",
            "  coordctl bench failover --by death --moves 100",
        })
public final class FailoverBenchCommand extends CliCommand {

    private static final int MAX_MOVES = 10_000;

    @Option(
            names = "--by",
            paramLabel = "CAUSE",
            defaultValue = "resign",
            description = "Trigger of the failover. resign: the primary releases its lease. switchover: an operator "
                    + "requests it. death: the primary stops checking in. Default: ${DEFAULT-VALUE}.")
    private FailoverTrigger trigger = FailoverTrigger.resign;

    @Option(
            names = "--moves",
            paramLabel = "N",
            defaultValue = "50",
            description = "Number of failovers. Default: ${DEFAULT-VALUE}.")
    private int moves;

    @Option(
            names = "--among-others",
            description = "Run even if the cluster has other pools. Their instances are affected by the load.")
    private boolean amongOthers;

    @Override
    public Integer call() {
        CommonOptions.requireRange("--moves", moves, 1, MAX_MOVES);
        return BenchEnvironment.run(context, amongOthers, this::measure).code();
    }

    private BenchReport measure(BenchEnvironment environment) {
        String cause = switch (trigger) {
            case resign -> "a resignation";
            case switchover -> "a switchover";
            case death -> "a death";
        };
        String what =
                "Failover after " + cause + ", until the next primary is notified, " + Formats.count(moves, "time");
        try (FailoverLatencyBenchmark benchmark = new FailoverLatencyBenchmark(environment, trigger, moves)) {
            environment.onStop(benchmark::stop);
            return new Measurement(environment).measure(what, "failover", Duration.ofDays(1), benchmark::run);
        }
    }

    /** Failover benchmark: replaces primaries and measures how long it takes until the next one is notified. */
    static final class FailoverLatencyBenchmark implements AutoCloseable {

        private static final Duration TIMEOUT = Duration.ofSeconds(15);
        private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
        private static final Duration MOVE_INTERVAL = Duration.ofMillis(20);
        private static final Duration INTERVAL = Duration.ofSeconds(1);
        private static final Duration TTL = Duration.ofSeconds(3);
        private static final int POOLS = 10;
        private static final String NOT_NOTIFIED = "no new primary within 15s";
        private static final String DEAD = "dead";

        private final Time time;
        private final BenchEnvironment environment;
        private final FailoverTrigger trigger;
        private final int moves;
        private final Coordinator one;
        private final Coordinator other;
        private final CancellationSignal cancellation;
        private final LatencyRecorder latencies = new LatencyRecorder();

        FailoverLatencyBenchmark(BenchEnvironment environment, FailoverTrigger trigger, int moves) {
            this.time = environment.time();
            this.cancellation = new CancellationSignal(time);
            this.environment = environment;
            this.trigger = trigger;
            this.moves = moves;
            this.one = environment.commandContext().trialClientBuilder().connect();
            this.other = environment.commandContext().trialClientBuilder().connect();
        }

        /** Ends the benchmark after the current failover. Thread-safe. */
        void stop() {
            cancellation.cancel();
        }

        LatencyRecorder run() {
            if (trigger == FailoverTrigger.death) {
                runDeaths();
            } else {
                runMoves();
            }
            return latencies;
        }

        /**
         * Resignations and switchovers, in a few pools in turn: an instance that has just released a lease ranks last
         * for a while.
         */
        private void runMoves() {
            List<FailoverPool> pools = new ArrayList<>();
            List<String> primaries = new ArrayList<>();
            for (int pool = 0; pool < Math.min(POOLS, moves); pool++) {
                FailoverPool failoverPool = pool(pool);
                failoverPool.join(one, "a");
                primaries.add(failoverPool
                        .awaitPrimary(TIMEOUT)
                        .orElseThrow(() -> new BenchException("No instance became primary of a new pool within 15s."))
                        .instance());
                failoverPool.join(other, "b");
                pools.add(failoverPool);
            }
            pools.forEach(this::awaitRegistration);
            for (int move = 0; move < moves && !cancellation.isCancelled(); move++) {
                int pool = move % pools.size();
                cancellation.sleep(MOVE_INTERVAL);
                long begin = time.nanoTime();
                begin(pools.get(pool), primaries.get(pool));
                Optional<FailoverPool.PrimaryNotified> next = pools.get(pool).awaitPrimary(TIMEOUT);
                next.ifPresent(primaryNotified -> primaries.set(pool, primaryNotified.instance()));
                recordFailover(begin, next);
            }
        }

        private void begin(FailoverPool failoverPool, String primary) {
            if (trigger == FailoverTrigger.resign) {
                failoverPool.resign(primary);
            } else {
                environment
                        .cluster()
                        .writeOnce(
                                PoolOperationsServiceGrpc.getSwitchOverMethod(),
                                SwitchOverRequest.newBuilder()
                                        .setPool(failoverPool.pool())
                                        .setRequestedBy(
                                                environment.commandContext().userAtHost())
                                        .build());
            }
        }

        /**
         * Deaths, each in its own pool, a few at a time: the primary checks in once, then only the standby continues.
         */
        private void runDeaths() {
            Deque<DeadPrimary> dying = new ArrayDeque<>();
            for (int move = 0; move < moves && !cancellation.isCancelled(); move++) {
                dying.add(begin(pool(move)));
                if (dying.size() == POOLS) {
                    await(dying.remove());
                }
            }
            while (!dying.isEmpty() && !cancellation.isCancelled()) {
                await(dying.remove());
            }
        }

        /** @param endNanos end of its lease, at most one commit early, by {@link Time#nanoTime} */
        private record DeadPrimary(FailoverPool failoverPool, long endNanos) {}

        private DeadPrimary begin(FailoverPool failoverPool) {
            long sentNanos = time.nanoTime();
            CheckInResponse response = environment
                    .cluster()
                    .read(
                            LeaseServiceGrpc.getCheckInMethod(),
                            CheckInRequest.newBuilder()
                                    .setPool(failoverPool.pool())
                                    .setInstanceId(DEAD)
                                    .build());
            if (response.getRole() != Role.ROLE_PRIMARY) {
                throw new BenchException("The first instance of a new pool did not become primary.");
            }
            failoverPool.join(one, "standby");
            cancellation.sleep(MOVE_INTERVAL);
            return new DeadPrimary(failoverPool, sentNanos + TTL.toNanos());
        }

        private void await(DeadPrimary death) {
            recordFailover(death.endNanos, death.failoverPool.awaitPrimary(TIMEOUT));
        }

        /**
         * Records a failover. Stops after a timeout: the cluster is unavailable, and each further one would wait as
         * long.
         */
        private void recordFailover(long beginNanos, Optional<FailoverPool.PrimaryNotified> primaryNotified) {
            if (primaryNotified.isPresent()) {
                latencies.recordResponse(primaryNotified.get().atNanos() - beginNanos);
            } else {
                latencies.failed(cancellation.isCancelled() ? "interrupted" : NOT_NOTIFIED, 1);
                cancellation.cancel();
            }
            long done = latencies.responses() + latencies.failed();
            environment.progress().update((double) done / moves, done + " of " + moves + " failovers");
        }

        /** Creates a pool with a short check-in interval and lease, so that a death is detected soon. */
        private FailoverPool pool(int number) {
            String name = environment.prefix() + number;
            environment
                    .cluster()
                    .read(
                            PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                            UpdatePoolSettingsRequest.newBuilder()
                                    .setPool(name)
                                    .setSettings(PoolSettings.newBuilder()
                                            .setCheckInIntervalMs(INTERVAL.toMillis())
                                            .setLeaseTtlMs(TTL.toMillis()))
                                    .setRequestedBy(environment.commandContext().userAtHost())
                                    .build());
            return new FailoverPool(time, name);
        }

        private void awaitRegistration(FailoverPool failoverPool) {
            long end = time.nanoTime() + TIMEOUT.toNanos();
            while (!failoverPool.areAllRegistered()) {
                if (time.nanoTime() - end > 0 || cancellation.isCancelled()) {
                    throw new BenchException("The instances of a new pool could not register.");
                }
                cancellation.sleep(POLL_INTERVAL);
            }
        }

        @Override
        public void close() {
            one.close();
            other.close();
        }

        /** Triggers of a failover. The names are the values of the option. */
        enum FailoverTrigger {
            resign,
            switchover,
            death
        }

        /**
         * Pool for failover benchmarks: its instances use the client library, and record when they are notified that
         * they are primary.
         */
        static final class FailoverPool {

            /** An instance was notified that it is primary. */
            record PrimaryNotified(String instance, long atNanos) {}

            private final Time time;
            private final String pool;
            private final Map<String, Membership> members = new ConcurrentHashMap<>();
            private final BlockingQueue<PrimaryNotified> notifications = new LinkedBlockingQueue<>();

            FailoverPool(Time time, String pool) {
                this.time = time;
                this.pool = pool;
            }

            String pool() {
                return pool;
            }

            void join(Coordinator coordinator, String instance) {
                members.put(instance, coordinator.join(Member.of(pool, instance), new PrimaryListener() {
                    @Override
                    public void onPrimary(Epoch epoch) {
                        notifications.add(new PrimaryNotified(instance, time.nanoTime()));
                    }

                    @Override
                    public void onStandby(StandbyReason reason) {
                        // There is nothing to stop.
                    }
                }));
            }

            /** Waits for the next primary; empty if there is none in this time. */
            Optional<PrimaryNotified> awaitPrimary(Duration timeout) {
                try {
                    return time.poll(notifications, timeout);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    return Optional.empty();
                }
            }

            /** Whether all instances are registered, so that any of them can become primary. */
            boolean areAllRegistered() {
                return members.values().stream().allMatch(Membership::isRegistered);
            }

            void resign(String instance) {
                Optional.ofNullable(members.get(instance)).ifPresent(Membership::release);
            }
        }
    }
}
