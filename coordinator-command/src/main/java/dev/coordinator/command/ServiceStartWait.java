package dev.coordinator.command;

import com.google.common.collect.Comparators;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.work.GroupSighting;
import dev.coordinator.common.work.GroupSighting.SightedState;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Wait until the group of one primary runs. Each command that starts or moves a group takes its verdict from here. */
public record ServiceStartWait(String host, Time time, BooleanSupplier isCancelled, Consumer<String> notices) {

    /** Longer than a host lets a start take by default. A host that allows more reports that. */
    static final Duration USUAL_LIMIT = Duration.ofMinutes(11);

    /** A container may crash a few times while its database starts. */
    static final Duration PART_DOWN_LIMIT = Duration.ofSeconds(45);

    /** How long all looks may fail. */
    static final Duration BLIND_LIMIT = Duration.ofSeconds(90);

    private static final Duration NOTICE_AFTER = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(300);

    /** Follows what the host reports to the cluster about this epoch. */
    public StartVerdict await(ClusterClient cluster, String pool, long epoch) {
        return await(cluster, pool, (work, current) -> work.sightingIn(current, epoch));
    }

    /** The same for an installed program. */
    public StartVerdict awaitProgram(ClusterClient cluster, String pool, long epoch) {
        return await(cluster, pool, (work, current) -> work.sightingOfProgramIn(current, epoch));
    }

    private StartVerdict await(
            ClusterClient cluster, String pool, BiFunction<ReportedWork, Pool, GroupSighting> reading) {
        return await(() -> {
            Pool current = PoolQueries.fetch(cluster, pool);
            Instance instance = PoolQueries.findInstance(cluster, pool, host).orElse(Instance.getDefaultInstance());
            return reading.apply(new ReportedWork(instance), current);
        });
    }

    /** Looks until there is a verdict. A look that fails is repeated. */
    public StartVerdict await(Supplier<GroupSighting> look) {
        long start = time.nanoTime();
        long seenNanos = start;
        Optional<Long> firstDownNanos = Optional.empty();
        boolean hasNotified = false;
        Duration limit = USUAL_LIMIT;
        GroupSighting latest = new GroupSighting(SightedState.STARTING, "");
        do {
            try {
                latest = look.get();
                seenNanos = time.nanoTime();
            } catch (StatusRuntimeException | ClusterUnavailableException | UncheckedIOException failure) {
                if (hasPassed(BLIND_LIMIT, seenNanos)) {
                    return unknown(latest, ExitStatus.UNAVAILABLE, "its state can't be read: " + failure.getMessage());
                }
                continue;
            }
            if (latest.state() == SightedState.PART_DOWN && firstDownNanos.isEmpty()) {
                firstDownNanos = Optional.of(seenNanos);
            }
            limit = Comparators.max(limit, latest.allowedTime());
            boolean isFinal = switch (latest.state()) {
                case STARTING -> hasPassed(limit, start);
                case PART_DOWN -> hasPassed(PART_DOWN_LIMIT, firstDownNanos.orElseThrow());
                case RUNNING, NOT_REPORTED, LEASE_LOST -> true;
            };
            if (isFinal) {
                return verdictOn(latest, limit);
            }
            if (!hasNotified && hasPassed(NOTICE_AFTER, start)) {
                hasNotified = true;
                notices.accept(
                        "coordctl: Waiting until the service runs on " + host + ". Ctrl-C stops only this command.");
            }
        } while (ClusterClient.sleep(time, PAUSE) && !isCancelled.getAsBoolean());
        return unknown(latest, ExitStatus.FAILED, "the command was interrupted");
    }

    private StartVerdict verdictOn(GroupSighting last, Duration limit) {
        SightedState state = last.state();
        String reason = last.reason().isEmpty() ? "" : ": " + last.reason();
        return switch (state) {
            case RUNNING -> new StartVerdict(state, ExitStatus.OK, "The service runs on " + host);
            case NOT_REPORTED -> unknown(last, ExitStatus.OK, "that instance doesn't report it");
            case STARTING ->
                unknown(last, ExitStatus.FAILED, "it is still starting after " + DurationText.write(limit));
            case PART_DOWN -> new StartVerdict(state, ExitStatus.FAILED, "Not everything works on " + host + reason);
            case LEASE_LOST ->
                new StartVerdict(
                        state, ExitStatus.FAILED, host + " has lost the lease before its service ran" + reason);
        };
    }

    private StartVerdict unknown(GroupSighting last, ExitStatus status, String why) {
        return new StartVerdict(
                last.state(), status, "It is unknown whether the service runs on " + host + ", because " + why);
    }

    private boolean hasPassed(Duration limit, long sinceNanos) {
        return time.since(sinceNanos).compareTo(limit) >= 0;
    }
}
