package dev.coordinator.host.agent;

import dev.coordinator.host.linux.ErrnoException;
import dev.coordinator.host.linux.NativeLibc;
import dev.coordinator.v1.ProcessIdentity;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Monitor of Linux processes, with one pidfd for each subscription and one thread that sleeps in epoll.
 *
 * <p>A pidfd becomes readable when the last thread of its process has exited, even if the parent has not reaped it
 * yet. It stays unreadable while the process is stopped or frozen, and never refers to a later process with the same
 * id.
 */
final class PidfdMonitor implements ProcessMonitor {

    private static final long STOP_TOKEN = 0;

    private record Watched(int pidfd, Runnable onExit) {}

    private final LinuxCalls linux;
    private final ProcFiles proc;
    private final Consumer<String> reporter;
    private final int epoll;
    private final int stopSignal;

    /** Keyed by tokens that are never reused, unlike the numbers of descriptors. */
    private final Map<Long, Watched> byToken = new HashMap<>();

    private long lastToken = STOP_TOKEN;
    private boolean closed;

    private PidfdMonitor(LinuxCalls linux, ProcFiles proc, Consumer<String> reporter) {
        this.linux = linux;
        this.proc = proc;
        this.reporter = reporter;
        epoll = linux.epollCreate();
        stopSignal = linux.eventfd();
        linux.epollAdd(epoll, stopSignal, STOP_TOKEN);
    }

    /** Starts a monitor. If this system can't support one, reports why, and returns one that explains it to each caller. */
    static ProcessMonitor start(Consumer<String> reporter) {
        try {
            LinuxCalls linux = new LinuxCalls(NativeLibc.load());
            requirePidfds(linux);
            PidfdMonitor monitor = new PidfdMonitor(linux, new ProcFiles(Path.of("/proc")), reporter);
            Thread.ofPlatform().daemon().name("process-exits").start(monitor::deliverExits);
            return monitor;
        } catch (IOException | ErrnoException e) {
            String problem = "the agent can't watch processes: " + e.getMessage();
            reporter.accept(problem);
            return new Unavailable(problem);
        }
    }

    private static void requirePidfds(LinuxCalls linux) throws IOException {
        try {
            linux.close(linux.pidfdOpen((int) ProcessHandle.current().pid()));
        } catch (ErrnoException e) {
            throw new IOException(
                    "pidfd_open fails with errno " + e.errno()
                            + ". It needs Linux 5.3 or later, and a seccomp profile that allows this call",
                    e);
        }
    }

    @Override
    public int peerOf(Channel connection) {
        try {
            return linux.peerPid(descriptorOf(connection));
        } catch (ReflectiveOperationException | ErrnoException _) {
            return UNKNOWN_PEER;
        }
    }

    /** Java tells the peer's user, but not its process. The manifest of coordctl.jar exports the package used here. */
    private static int descriptorOf(Channel connection) throws ReflectiveOperationException {
        if (connection instanceof UnixChannel epollChannel) {
            return epollChannel.fd().intValue();
        }
        Object socket = ((AbstractNioChannel) connection).unsafe().ch();
        return (Integer)
                Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal").invoke(socket);
    }

    @Override
    public synchronized ExitSubscription watch(int pid, ProcessIdentity stated, Runnable onExit)
            throws UnwatchableException {
        if (closed) {
            throw new UnwatchableException("the agent is stopping");
        }
        int pidfd = open(pid);
        long token = ++lastToken;
        byToken.put(token, new Watched(pidfd, onExit));
        try {
            verify(pidfd, stated);
            linux.epollAdd(epoll, pidfd, token);
            return () -> remove(token);
        } catch (UnwatchableException e) {
            remove(token);
            throw e;
        } catch (RuntimeException e) {
            remove(token);
            throw new UnwatchableException("the agent failed to watch the process: " + e);
        }
    }

    private int open(int pid) throws UnwatchableException {
        if (pid == UNKNOWN_PEER) {
            throw new UnwatchableException("the agent can't ask the kernel which process has connected. Start it with"
                    + " `coordctl` or `java -jar`, or add --add-exports java.base/sun.nio.ch=ALL-UNNAMED");
        }
        if (pid == 0) {
            throw new UnwatchableException("the agent can't see this process, which is outside its PID namespace. Run"
                    + " the agent on the host, or its container with --pid=host. In a Kubernetes pod, set"
                    + " shareProcessNamespace: true");
        }
        try {
            return linux.pidfdOpen(pid);
        } catch (ErrnoException e) {
            throw e.errno() == LinuxCalls.ESRCH
                    ? UnwatchableException.peerGone()
                    : new UnwatchableException("pidfd_open fails in the agent with errno " + e.errno()
                            + ". Check its limit of open files");
        }
    }

    /**
     * Checks that the pidfd refers to the sender. The sender existed before the pidfd was opened. If it still has this
     * id afterwards, no other process can have had the id in between.
     */
    private void verify(int pidfd, ProcessIdentity stated) throws UnwatchableException {
        try {
            if (!proc.hasIdentity(proc.listedPid(pidfd), stated)) {
                throw new UnwatchableException("another process than the stated one has opened this connection."
                        + " Connect to the agent's socket without a proxy. After a fork, open a new connection");
            }
        } catch (IOException e) {
            throw isReaped(pidfd)
                    ? UnwatchableException.peerGone()
                    : new UnwatchableException("the agent can't read about this process in /proc (" + e.getMessage()
                            + "). With hidepid or ProtectProc, run the agent as the application's user, or in the"
                            + " group of the mount option gid");
        }
    }

    private boolean isReaped(int pidfd) {
        try {
            return proc.listedPid(pidfd) < 0;
        } catch (IOException noProc) {
            return false;
        }
    }

    /** Closing a descriptor also removes it from epoll. */
    private synchronized Optional<Watched> remove(long token) {
        Optional<Watched> removed = Optional.ofNullable(byToken.remove(token));
        removed.ifPresent(watched -> linux.close(watched.pidfd()));
        return removed;
    }

    private void deliverExits() {
        try {
            OptionalLong token = OptionalLong.empty();
            while (!token.equals(OptionalLong.of(STOP_TOKEN))) {
                token = linux.awaitReadable(epoll);
                token.ifPresent(exited ->
                        remove(exited).ifPresent(watched -> watched.onExit().run()));
            }
        } catch (RuntimeException e) {
            reporter.accept("the agent can't watch processes any more; restart it: " + e);
        } finally {
            release();
        }
    }

    private synchronized void release() {
        close();
        linux.close(epoll);
        linux.close(stopSignal);
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            List.copyOf(byToken.keySet()).forEach(this::remove);
            linux.signal(stopSignal);
        }
    }
}
