package dev.coordinator.common.net;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** File descriptors of this process. Clients may not use all of them, because the log, snapshots and peers need some too. */
public final class FileDescriptors {

    /** For files that are opened later, connections to other nodes and webhooks, and connections that are being refused. */
    private static final int RESERVE = 256;

    /** For event loops, which may not have started yet. */
    private static final int RESERVE_PER_PROCESSOR = 6;

    /** Even with a limit that leaves no reserve, a node must serve some clients. */
    private static final int MIN_CONNECTIONS = 64;

    private static final FairQuota FOR_CLIENTS = new FairQuota(
            ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? connections(
                            unix.getMaxFileDescriptorCount(),
                            unix.getOpenFileDescriptorCount(),
                            Runtime.getRuntime().availableProcessors())
                    : Integer.MAX_VALUE);

    private FileDescriptors() {}

    /** The descriptors that connections of clients may use, on all listeners together. */
    public static FairQuota forClients() {
        return FOR_CLIENTS;
    }

    /** @param limit negative if the process has none */
    static int connections(long limit, long open, int processors) {
        long left = limit < 0 ? Long.MAX_VALUE : limit - open - RESERVE - (long) RESERVE_PER_PROCESSOR * processors;
        return Math.clamp(left, MIN_CONNECTIONS, Integer.MAX_VALUE);
    }
}
