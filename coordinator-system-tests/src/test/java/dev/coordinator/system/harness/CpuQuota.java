package dev.coordinator.system.harness;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Limit of the CPU time of each node in a benchmark, which leaves the rest of the machine to the load. Each process gets
 * a cgroup of its own, of version 1 or 2. {@code -Dcpu.percent} sets the limit in percent of a core; 0 means none.
 */
public final class CpuQuota implements AutoCloseable {

    /** Three nodes and their load then have equal shares of two cores. */
    public static final int HALF_A_CORE = 50;

    private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/cpu");
    private static final Path VERSION_2 = Path.of("/sys/fs/cgroup");
    private static final boolean IS_VERSION_1 = Files.exists(VERSION_1.resolve("cpu.cfs_quota_us"));
    private static final Path ROOT = IS_VERSION_1 ? VERSION_1 : VERSION_2;
    private static final long PERIOD_MICROS = 100_000;

    private final int percent;
    private final List<ProcessHandle> limited = new ArrayList<>();
    private final Thread cleanupAtExit = new Thread(this::removeGroups, "cpu-quota-cleanup");

    /** Fails at once if this process can't set a quota. */
    public CpuQuota(int defaultPercent) throws IOException {
        percent = Integer.parseInt(System.getProperty("cpu.percent", Integer.toString(defaultPercent)));
        if (percent < 0) {
            throw new IllegalArgumentException("-Dcpu.percent must be 0 or more, but is " + percent);
        }
        if (percent > 0 && !(Files.isWritable(ROOT) && hasCpuController())) {
            throw new IOException("This benchmark gives each node a CPU quota. That needs root, and writable cgroups"
                    + " with the cpu controller in " + ROOT + ". To run it without a quota, use -Dcpu.percent=0.");
        }
        Runtime.getRuntime().addShutdownHook(cleanupAtExit);
    }

    private static boolean hasCpuController() throws IOException {
        Path enabled = VERSION_2.resolve("cgroup.subtree_control");
        return IS_VERSION_1
                || (Files.exists(enabled)
                        && List.of(Files.readString(enabled).split("\\s", -1)).contains("cpu"));
    }

    /** Gives each of these running processes the quota. */
    public synchronized void limit(List<ProcessHandle> processes) throws IOException {
        if (percent == 0) {
            return;
        }
        long quotaMicros = PERIOD_MICROS * percent / 100;
        for (ProcessHandle process : processes) {
            Path group = Files.createDirectory(groupOf(process));
            limited.add(process);
            if (IS_VERSION_1) {
                Files.writeString(group.resolve("cpu.cfs_period_us"), Long.toString(PERIOD_MICROS));
                Files.writeString(group.resolve("cpu.cfs_quota_us"), Long.toString(quotaMicros));
            } else {
                Files.writeString(group.resolve("cpu.max"), quotaMicros + " " + PERIOD_MICROS);
            }
            Files.writeString(group.resolve("cgroup.procs"), Long.toString(process.pid()));
        }
    }

    private static Path groupOf(ProcessHandle process) {
        return ROOT.resolve("coordinator-bench-" + process.pid());
    }

    /** Kills the limited processes, because only an empty cgroup can be removed. */
    @Override
    public void close() {
        removeGroups();
        Runtime.getRuntime().removeShutdownHook(cleanupAtExit);
    }

    private synchronized void removeGroups() {
        for (ProcessHandle process : limited) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        for (ProcessHandle process : limited) {
            await("the removal of " + groupOf(process))
                    .ignoreExceptions()
                    .untilAsserted(() -> Files.deleteIfExists(groupOf(process)));
        }
        limited.clear();
    }

    @Override
    public String toString() {
        return percent == 0 ? "no CPU quota" : percent + " % of a core per node";
    }
}
