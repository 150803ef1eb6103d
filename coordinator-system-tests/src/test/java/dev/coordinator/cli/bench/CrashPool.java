package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Primary;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Pool with default settings whose primary is killed again and again. Each successor is a new process that has never
 * been primary, and is the next one to be killed.
 */
final class CrashPool {

    /** Time in which a new standby begins to wait for news, as it does for the rest of its life. */
    private static final Duration SETTLING = Duration.ofSeconds(2);

    /** How the cluster learns of a crash. */
    enum Mode {
        /** The instances a and b take turns. The time counts from the kill. */
        AGENT,
        /** The instance a is restarted. The time counts from the call that joins. */
        STATE_DIRECTORY
    }

    /** Starter of a {@link CrashClient}'s program in this pool. */
    interface Launcher {
        TimedProcess start(String instance) throws IOException;
    }

    private record Run(String instance, TimedProcess process) {}

    private record Work(long startNanos, long joiningNanos, long epoch) {}

    private final String name;
    private final Mode mode;
    private final Launcher launcher;
    private final Channel cluster;
    private Run primary;
    private Run successor;
    private long epoch;
    private long settledNanos = System.nanoTime();

    /** Returns when the first primary works. */
    CrashPool(String name, Mode mode, Launcher launcher, Channel cluster) throws IOException, InterruptedException {
        this.name = name;
        this.mode = mode;
        this.launcher = launcher;
        this.cluster = cluster;
        primary = successor = start("a");
        primary.process().send("\n");
        epoch = awaitWork(primary).epoch();
    }

    /** Starts the next process. A standby joins; a restart pauses before it creates its client. */
    void prepareSuccessor() throws IOException, InterruptedException {
        successor = start(mode == Mode.AGENT && primary.instance().equals("a") ? "b" : "a");
        if (mode == Mode.AGENT) {
            successor.process().send("\n");
            await().pollInterval(Duration.ofMillis(50))
                    .untilAsserted(() -> assertThat(read().getNextInLineList())
                            .as("next in line in %s, with %s", name, successor)
                            .containsExactly(successor.instance()));
            settledNanos = System.nanoTime() + SETTLING.toNanos();
        }
    }

    /** Kills the primary, and returns the time until its successor has started to work. */
    Duration crash() throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(settledNanos - System.nanoTime());
        assertThat(primary.process().line("stopped"))
                .as("end of the work of %s", primary)
                .isEmpty();
        long killedNanos = primary.process().kill();
        if (mode == Mode.STATE_DIRECTORY) {
            primary.process().awaitExit();
            successor.process().send("\n");
        }
        Work work = awaitWork(successor);

        assertThat(work.startNanos() - killedNanos)
                .as("nanoseconds without overlap in %s", name)
                .isPositive();
        assertThat(work.epoch()).as("epoch in %s", name).isGreaterThan(epoch);
        assertThat(read().getPrimary())
                .as("primary of %s", name)
                .extracting(Primary::getInstanceId, Primary::getEpoch)
                .containsExactly(successor.instance(), work.epoch());
        primary = successor;
        epoch = work.epoch();
        return Duration.ofNanos(work.startNanos() - (mode == Mode.AGENT ? killedNanos : work.joiningNanos()));
    }

    private Run start(String instance) throws IOException, InterruptedException {
        TimedProcess process = launcher.start(instance);
        process.awaitLine("ready");
        return new Run(instance, process);
    }

    private static Work awaitWork(Run run) throws InterruptedException {
        String[] words = run.process().awaitLine("working ").text().split(" ", -1);
        return new Work(Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
    }

    private Pool read() {
        return PoolServiceGrpc.newBlockingStub(cluster)
                .getPool(GetPoolRequest.newBuilder().setPool(name).build())
                .getPool();
    }
}
