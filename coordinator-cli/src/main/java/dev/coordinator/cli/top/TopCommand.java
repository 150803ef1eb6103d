package dev.coordinator.cli.top;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.cli.top.ClusterSnapshot.TimePoint;
import dev.coordinator.cli.top.TopLoop.TerminalScreen;
import dev.coordinator.cli.top.ViewState.SortOrder;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.Formats;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "top",
        description = {
            "Show a live view of the cluster: nodes, rates, and pools with problems first.",
            "If a node fails, it continues with another one. Press ? for help, q to quit.",
        },
        footer = {
            "",
            "  coordctl top",
            "  coordctl top --prefix shop/ --sort lease --interval 1s",
            "",
            "The timeout for each request is 1s, or --timeout if that is shorter.",
        })
public final class TopCommand extends CliCommand {

    private static final Duration MIN_INTERVAL = Duration.ofMillis(200);
    private static final Duration MAX_INTERVAL = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only pools whose names start with this.")
    private String prefix = "";

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            defaultValue = "2s",
            description = "Refresh interval, longer if the cluster is slow; 200ms to 1h. Default: ${DEFAULT-VALUE}.")
    private Duration interval = Duration.ZERO;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Maximum number of pools, the first by name; 1 to 100000. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Option(
            names = "--sort",
            paramLabel = "ORDER",
            defaultValue = "trouble",
            description = "Sort order: trouble, name, lease or change. Default: ${DEFAULT-VALUE}.")
    private String sort = "";

    @Override
    public Integer call() {
        ViewState view = ViewState.first(order());
        check();
        try (ClusterClient cluster = context.clusterClient();
                PollingThread polling = new PollingThread(context.time(), newPoller(cluster), interval);
                TerminalScreen screen = JLineScreen.open(context.coloursWanted())) {
            context.interrupts().onInterrupt(screen::close);
            polling.start();
            new TopLoop(context.time(), screen, new ScreenRenderer(context.zone()), opened -> {
                        polling.select(opened);
                        return polling.snapshot();
                    })
                    .run(view);
        }
        return 0;
    }

    private ClusterPoller newPoller(ClusterClient cluster) {
        return new ClusterPoller(cluster, Comparators.min(cluster.timeout(), TIMEOUT), prefix, limit);
    }

    private SortOrder order() {
        List<String> names =
                Stream.of(SortOrder.values()).map(Formats::fromEnum).toList();
        if (!names.contains(sort)) {
            throw new UsageException("--sort: " + String.join(", ", names) + "; not '" + sort + "'.");
        }
        return SortOrder.valueOf(sort.toUpperCase(Locale.ROOT));
    }

    private void check() {
        CommonOptions.requireRange("--interval", interval, MIN_INTERVAL, MAX_INTERVAL);
        CommonOptions.requireRange("--limit", limit, 1, 100_000);
        if (context.json()) {
            throw new UsageException(
                    "top needs an interactive terminal. Programs can use 'coordctl pools -o json' and 'coordctl watch"
                            + " -o json'.");
        }
        if (context.terminalIsDumb()) {
            throw new UsageException(
                    "top needs a terminal that can move the cursor, but the TERM variable says that this"
                            + " one can't. Use 'coordctl pools', 'coordctl status' or 'coordctl watch' instead.");
        }
    }

    /**
     * Thread that polls the cluster until it is closed.
     *
     * <p>A poll starts one interval after the start of the previous one, but only after a pause of four times the duration
     * of the previous poll. So the polls use at most a fifth of the time, however large or slow the cluster is.
     */
    static final class PollingThread implements AutoCloseable {

        private static final int PAUSE_FACTOR = 4;
        private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

        private final Time time;
        private final ClusterPoller poller;
        private final Duration interval;
        private final Semaphore wake = new Semaphore(0);
        private final Thread thread =
                Thread.ofPlatform().name("coordctl-top").daemon().unstarted(this::run);
        private volatile ClusterSnapshot snapshot;
        private volatile String opened = "";
        private volatile boolean closed;
        private volatile Optional<RuntimeException> pollingError = Optional.empty();

        PollingThread(Time time, ClusterPoller poller, Duration interval) {
            this.time = time;
            this.poller = poller;
            this.interval = interval;
            this.snapshot = ClusterSnapshot.none(TimePoint.now(time));
        }

        void start() {
            thread.start();
        }

        ClusterSnapshot snapshot() {
            pollingError.ifPresent(failure -> {
                throw new IllegalStateException("reading the cluster failed", failure);
            });
            return snapshot;
        }

        /** Selects the pool to read from now on; the list of pools if the name is empty. */
        void select(String pool) {
            if (!pool.equals(opened)) {
                opened = pool;
                wake.release();
            }
        }

        private void run() {
            try {
                while (!closed) {
                    long began = time.nanoTime();
                    snapshot = poller.poll(snapshot, opened);
                    long took = time.nanoTime() - began;
                    long pauseNanos = Math.max(interval.toNanos() - took, took * PAUSE_FACTOR);
                    if (time.await(Duration.ofNanos(pauseNanos), wake::tryAcquire)) {
                        wake.drainPermits();
                    }
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException failure) {
                pollingError = Optional.of(failure);
            }
        }

        @Override
        public void close() {
            closed = true;
            thread.interrupt();
            Uninterruptibles.joinUninterruptibly(thread, CLOSE_TIMEOUT);
        }
    }
}
