package dev.coordinator.system.faults;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Node whose threads can be held up and whose output can be blocked, with the JDK alone. */
final class SickNode {

    /** A grant in a pool with a name of 240 characters is logged in more than 300 bytes, and a pipe holds 64 KiB. */
    static final int GRANTS_TO_FILL_A_PIPE = 400;

    static final String LOG_WRITE = "com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage#appendEntries";
    private static final String FILE_WRITE = DurableFiles.class.getName() + "#writeText";
    private static final String LOG_READ = "com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage#getEntry";

    /** A request of another node for a part of this node's snapshot. */
    static final String SNAPSHOT_READ = "com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor#processRequest";

    private static final Duration FOREVER = Duration.ofHours(1);

    private final Debugger debugger;
    private volatile CompletableFuture<Boolean> outputIsRead = CompletableFuture.completedFuture(true);

    SickNode(String host) {
        debugger = new Debugger(host, FreePorts.draw());
    }

    /** JVM option that {@link #holdThreads} needs. */
    String debuggerOption() {
        return debugger.option();
    }

    /** As {@link ServerProcess#startPiped}. */
    ServerProcess start(List<String> wrapper, Path release, Path configuration, Path output, String options)
            throws IOException {
        ServerProcess process = ServerProcess.startPiped(wrapper, release, configuration, output, options);
        Threads.start("output", () -> collect(process.pipe(), output));
        return process;
    }

    /** The log collector of the node. */
    private void collect(InputStream pipe, Path output) {
        byte[] buffer = new byte[4_096];
        try (OutputStream file = Files.newOutputStream(output, StandardOpenOption.APPEND)) {
            for (int read = pipe.read(buffer); read >= 0; read = pipe.read(buffer)) {
                outputIsRead.join();
                file.write(buffer, 0, read);
            }
        } catch (IOException killed) {
            return;
        }
    }

    ThreadHolder holdThreads(Sickness sickness) throws IOException {
        return switch (sickness) {
            case HUNG_DISK -> hold(FOREVER, LOG_WRITE, FILE_WRITE);
            case SLOW_DISK -> hold(Duration.ofSeconds(1), LOG_WRITE, FILE_WRITE);
            case BLOCKED_APPLY_THREAD -> hold(FOREVER, LeaseStateMachine.class.getName() + "#apply");
            case BLOCKED_RAFT_LOCK -> hold(FOREVER, "com.alipay.sofa.jraft.storage.impl.LogManagerImpl#appendEntries");
            case BLOCKED_OUTPUT, LACK_OF_MEMORY -> throw new IllegalArgumentException(sickness + " holds no thread");
        };
    }

    /** Delays each sync, of which a write of term or vote has two. */
    ThreadHolder delaySyncs(Duration delay) throws IOException {
        return hold(delay, LOG_WRITE, "sun.nio.ch.FileChannelImpl#force");
    }

    /** Like {@link Sickness#HUNG_DISK}, but other nodes can't fetch old entries or a snapshot from this one either. */
    ThreadHolder hangReadsAndWrites() throws IOException {
        return hold(FOREVER, LOG_WRITE, FILE_WRITE, LOG_READ, SNAPSHOT_READ);
    }

    /** Lets some calls of a method pass, and blocks all later ones. The method is given as {@code class#method}. */
    ThreadHolder blockAfter(int freeCalls, String method) throws IOException {
        return ThreadHolder.start(debugger, FOREVER, freeCalls, method);
    }

    private ThreadHolder hold(Duration delay, String... methods) throws IOException {
        return ThreadHolder.start(debugger, delay, 0, methods);
    }

    /** Stops reading the output until the result is closed. The caller must make the node fill the pipe. */
    AutoCloseable blockOutput() {
        CompletableFuture<Boolean> isRead = new CompletableFuture<>();
        outputIsRead = isRead;
        return () -> isRead.complete(true);
    }
}
