package dev.coordinator.command;

import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.common.work.GroupSighting;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.common.work.StartWatch;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Wait until the group of one primary runs. Each command that starts or moves a group takes its verdict from here. */
public record ServiceStartWait(String host, Time time, BooleanSupplier isCancelled, Consumer<String> notices) {

    /** How long all looks may fail. */
    static final Duration BLIND_LIMIT = Duration.ofSeconds(90);

    private static final Duration NOTICE_AFTER = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(300);

    /** Follows what the host reports to the cluster about this epoch. */
    public StartVerdict await(ClusterClient cluster, String pool, long epoch) {
        return await(() -> {
            Pool current = PoolQueries.fetch(cluster, pool);
            Instance instance = PoolQueries.findInstance(cluster, pool, host).orElse(Instance.getDefaultInstance());
            return new ReportedWork(instance).sightingIn(current, epoch);
        });
    }

    /** Looks until there is a verdict. A look that fails is repeated. */
    public StartVerdict await(Supplier<GroupSighting> look) {
        long start = time.nanoTime();
        long seenNanos = start;
        boolean hasNotified = false;
        StartWatch watch = new StartWatch(host, time);
        do {
            try {
                if (watch.see(look.get())) {
                    return new StartVerdict(
                            watch.state(), watch.isSuccess() ? ExitStatus.OK : ExitStatus.FAILED, watch.text());
                }
                seenNanos = time.nanoTime();
            } catch (StatusRuntimeException | ClusterUnavailableException | UncheckedIOException failure) {
                if (hasPassed(BLIND_LIMIT, seenNanos)) {
                    String why = "its state can't be read: " + failure.getMessage();
                    return new StartVerdict(watch.state(), ExitStatus.UNAVAILABLE, watch.unknown(why));
                }
                continue;
            }
            if (!hasNotified && hasPassed(NOTICE_AFTER, start)) {
                hasNotified = true;
                notices.accept(
                        "coordctl: Waiting until the service runs on " + host + ". Ctrl-C stops only this command.");
            }
        } while (ClusterClient.sleep(time, PAUSE) && !isCancelled.getAsBoolean());
        return new StartVerdict(watch.state(), ExitStatus.FAILED, watch.unknown("the command was interrupted"));
    }

    private boolean hasPassed(Duration limit, long sinceNanos) {
        return time.since(sinceNanos).compareTo(limit) >= 0;
    }
}
