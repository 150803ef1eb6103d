package dev.coordinator.host.linux;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Watch for the next change of files, of the network links, or the end of a process. Java's own watch has only folders. It doesn't say
 * what has changed, and may also report a change from before it was armed. Safe for use by any thread.
 *
 * <p>The numbers and layouts are those of Linux on x86-64 and AArch64.
 */
public final class KernelWatch implements AutoCloseable {

    /** Each needs a descriptor. */
    static final int MAX_PROCESSES = 256;

    private static final int CLOEXEC = 0x80000;
    private static final int NONBLOCK = 0x800;
    private static final int ENOENT = 2;

    private static final short AF_NETLINK = 16;
    private static final int SOCK_RAW = 3;
    private static final int NETLINK_ROUTE = 0;
    private static final int RTMGRP_LINK = 1;

    /** IN_MODIFY to IN_MOVE_SELF without the events of reading, and IN_ONESHOT. */
    private static final int NEXT_CHANGE = 0x80000fc6;

    private static final int EPOLL_CTL_ADD = 1;
    private static final int EPOLL_CTL_MOD = 3;

    /** EPOLLIN and EPOLLONESHOT. */
    private static final int READABLE_ONCE = 0x40000001;

    /** What is left after so many reads only ends the next wait early. */
    private static final int MAX_READS = 100;

    /** Changes come in bursts. After the end of a service's process, systemd runs its commands before it shows that end. */
    private static final int SETTLE_MILLIS = 200;

    private final NativeLibc libc;
    private final List<Integer> lasting = new ArrayList<>();
    private final List<Integer> processes = new ArrayList<>();
    private final Set<Integer> watches = new HashSet<>();
    private final int epoll;
    private final int files;
    private final int links;
    private final int closing;
    private volatile boolean isClosed;

    private KernelWatch(NativeLibc libc) throws IOException {
        this.libc = libc;
        try {
            epoll = keep(libc.call("epoll_create1", CLOEXEC));
            files = keep(libc.call("inotify_init1", CLOEXEC | NONBLOCK));
            links = keep(libc.call("socket", AF_NETLINK, SOCK_RAW | CLOEXEC | NONBLOCK, NETLINK_ROUTE));
            closing = keep(libc.call("eventfd", 0, CLOEXEC));
            byte[] address = ByteBuffer.allocate(12)
                    .order(ByteOrder.nativeOrder())
                    .putShort(0, AF_NETLINK)
                    .putInt(8, RTMGRP_LINK)
                    .array();
            libc.call("bind", links, address, address.length);
            List.of(files, links, closing).forEach(source -> awaitOnce(EPOLL_CTL_ADD, source));
        } catch (ErrnoException e) {
            closeAll(lasting);
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Opens a watch that is not yet armed.
     *
     * @param onChange runs on the thread of the watch
     * @throws IOException at a limit of the host, such as that of inotify instances
     */
    public static KernelWatch open(NativeLibc libc, Runnable onChange) throws IOException {
        KernelWatch watch = new KernelWatch(libc);
        Thread.ofPlatform().daemon().name("kernel-watch").start(() -> watch.reportChanges(onChange));
        return watch;
    }

    /**
     * Reports the next change. Look at the watched things after this call, so that you miss none.
     *
     * @param paths a folder stands for its entries, and a missing path for the nearest folder that exists
     * @return false if a change may go unreported
     */
    public synchronized boolean arm(List<Path> paths, List<Long> processIds) {
        if (isClosed || processIds.size() > MAX_PROCESSES) {
            return false;
        }
        closeAll(processes);
        // Most kernels keep the watches of a cgroup that was removed.
        watches.forEach(watch -> libc.callUnchecked("inotify_rm_watch", files, watch));
        watches.clear();
        try {
            for (int source : List.of(files, links)) {
                discardEvents(source);
                awaitOnce(EPOLL_CTL_MOD, source);
            }
            paths.forEach(this::watch);
            for (long id : processIds) {
                int process = libc.pidfdOpen(id);
                processes.add(process);
                awaitOnce(EPOLL_CTL_ADD, process);
            }
            return true;
        } catch (ErrnoException atLimitOrProcessHasEnded) {
            return false;
        }
    }

    private void watch(Path path) {
        try {
            watches.add(libc.call("inotify_add_watch", files, path, NEXT_CHANGE));
        } catch (ErrnoException e) {
            Path folder = path.getParent();
            if (e.errno() != ENOENT || folder == null) {
                throw e;
            }
            watch(folder);
            // It may have appeared before its folder was watched.
            watches.add(libc.callUnchecked("inotify_add_watch", files, path, NEXT_CHANGE));
        }
    }

    private void discardEvents(int source) {
        byte[] events = new byte[4096];
        for (int i = 0; i < MAX_READS; i++) {
            if (libc.callUnchecked("read", source, events, events.length) <= 0) {
                return;
            }
        }
    }

    private void awaitOnce(int operation, int source) {
        libc.call("epoll_ctl", epoll, operation, source, new int[] {READABLE_ONCE, 0, 0, 0});
    }

    /** This thread closes the descriptors itself, so that it never waits for one that was reused. */
    private void reportChanges(Runnable onChange) {
        int[] event = new int[4];
        while (!isClosed) {
            if (libc.callUnchecked("epoll_wait", epoll, event, 1, -1) > 0 && !isClosed) {
                libc.callUnchecked("poll", 0, 0, SETTLE_MILLIS);
                onChange.run();
            }
        }
        synchronized (this) {
            closeAll(processes);
            closeAll(lasting);
        }
    }

    private int keep(int descriptor) {
        lasting.add(descriptor);
        return descriptor;
    }

    private void closeAll(List<Integer> descriptors) {
        descriptors.forEach(descriptor -> libc.callUnchecked("close", descriptor));
        descriptors.clear();
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            libc.call("eventfd_write", closing, 1);
        }
    }
}
