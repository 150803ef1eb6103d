package dev.coordinator.host.notify;

import com.google.common.collect.Comparators;
import com.google.common.primitives.Longs;
import dev.coordinator.host.linux.NativeLibc;
import dev.coordinator.host.linux.NotifySocket;
import dev.coordinator.host.linux.NotifySocket.Notification;
import dev.coordinator.host.liveness.HangDetector;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Notifier that tells systemd what it expects of the main process of a unit with {@code Type=notify}; see {@code
 * sd_notify(3)}. Safe for use by any thread.
 *
 * <p>The unit stands for the instance, not for its program: it is ready on a standby too. So the program must not talk to
 * systemd. It gets a socket of coordctl instead, whose messages go to {@link ProgramNotifications}.
 */
public final class UnitNotifier implements AutoCloseable {

    /** For a watchdog, after a message that could not be sent, and after a change: a program may change its status all the time. */
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(1);

    private static final Duration LONGEST_REST = Duration.ofMinutes(1);
    private static final int PINGS_PER_LIMIT = 4;

    private final String managerAddress;
    private final String ownAddress = "@coordctl-notify-" + UUID.randomUUID();
    private final NativeLibc libc;
    private final NotifySocket socket;
    private final Semaphore changes = new Semaphore(0);
    private final Optional<Duration> watchdogLimit;
    private final ProgramNotifications program;
    private final Consumer<String> alerts;
    private final Time time;

    private Optional<Thread> reporter = Optional.empty();
    private String sentStatus = "";
    private boolean isReadySent;
    private boolean isStopping;
    private boolean hasWarned;

    private UnitNotifier(
            String managerAddress,
            NativeLibc libc,
            Optional<Duration> watchdogLimit,
            Consumer<String> alerts,
            Time time)
            throws IOException {
        this.managerAddress = managerAddress;
        this.libc = libc;
        this.socket = new NotifySocket(libc);
        this.watchdogLimit = watchdogLimit;
        this.program = new ProgramNotifications(watchdogLimit, changes::release, time);
        this.alerts = alerts;
        this.time = time;
    }

    /**
     * Returns a notifier if systemd expects messages. If this host can't send them, it warns and returns none.
     *
     * @param variables returns a variable of this process, or an empty text
     */
    public static Optional<UnitNotifier> open(UnaryOperator<String> variables, Consumer<String> alerts, Time time) {
        String address = variables.apply("NOTIFY_SOCKET");
        if (address.isEmpty()) {
            return Optional.empty();
        }
        try {
            UnitNotifier notifier =
                    new UnitNotifier(address, NativeLibc.load(), watchdogLimit(variables), alerts, time);
            notifier.socket.listen(notifier.ownAddress, notifier::receive);
            return Optional.of(notifier);
        } catch (IOException e) {
            alerts.accept(warning(address, e));
            return Optional.empty();
        }
    }

    /** The unit's {@code WatchdogSec=}, unless it is meant for another process. */
    private static Optional<Duration> watchdogLimit(UnaryOperator<String> variables) {
        String process = variables.apply("WATCHDOG_PID");
        boolean isOwn = process.isEmpty()
                || process.equals(Long.toString(ProcessHandle.current().pid()));
        Long micros = Longs.tryParse(variables.apply("WATCHDOG_USEC"));
        return isOwn && micros != null && micros > 0
                ? Optional.of(Duration.of(micros, ChronoUnit.MICROS))
                : Optional.empty();
    }

    /** The library that it has loaded. */
    public NativeLibc libc() {
        return libc;
    }

    /** Variables for every process that coordctl starts. */
    public Map<String, String> programEnvironment() {
        return Map.of("NOTIFY_SOCKET", ownAddress);
    }

    /** The program's own watchdog. */
    public HangDetector programWatchdog() {
        return program;
    }

    /** Every user can write to an abstract socket. The program may have changed its user, but it is a descendant. */
    private void receive(Notification message) {
        if (message.isFromSameUser() || isDescendant(message.sender())) {
            program.receive(message.text());
        }
    }

    private static boolean isDescendant(long process) {
        return Stream.iterate(
                        ProcessHandle.of(process), Optional::isPresent, each -> each.flatMap(ProcessHandle::parent))
                .anyMatch(Optional.of(ProcessHandle.current())::equals);
    }

    /**
     * Reports that the unit is ready. From then on, reports each change of the status, and serves the unit's watchdog.
     *
     * @param role describes the instance; {@link #refresh} announces a change. While it blocks, the watchdog gets no sign of life
     */
    public synchronized void start(Supplier<String> role) {
        Duration interval = watchdogLimit
                .map(limit -> Comparators.min(STATUS_INTERVAL, limit.dividedBy(PINGS_PER_LIMIT)))
                .orElse(STATUS_INTERVAL);
        Thread thread = Thread.ofPlatform().daemon().name("coordctl-notify").start(() -> keepReporting(role, interval));
        reporter = Optional.of(thread);
    }

    private void keepReporting(Supplier<String> role, Duration interval) {
        try {
            boolean wasWoken = false;
            while (true) {
                changes.drainPermits();
                boolean mayRest = report(role.get()) && watchdogLimit.isEmpty() && !wasWoken;
                program.checkWatchdog();
                wasWoken = mayRest && time.await(LONGEST_REST, changes::tryAcquire);
                if (!mayRest) {
                    time.sleep(interval);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Notes that the role may have changed. It never blocks. */
    public void refresh() {
        changes.release();
    }

    /** Returns whether systemd has received all. A message that could not be sent is repeated by the next call. */
    private synchronized boolean report(String role) {
        String status = role + program.status().map(text -> ": " + text).orElse("");
        if (!status.equals(sentStatus) && send("STATUS=" + status)) {
            sentStatus = status;
        }
        if (!isReadySent && !isStopping) {
            isReadySent = send("READY=1");
        }
        if (watchdogLimit.isPresent()) {
            send("WATCHDOG=1");
        }
        return isReadySent && status.equals(sentStatus);
    }

    /** Confirms a signal that was passed on to the program. With {@code Type=notify-reload}, systemd waits for that. */
    public synchronized void reloaded() {
        if (!isStopping) {
            send("RELOADING=1\nMONOTONIC_USEC=" + TimeUnit.NANOSECONDS.toMicros(time.nanoTime()));
            isReadySent = send("READY=1");
        }
    }

    /** Reports that coordctl is about to exit. */
    public synchronized void stopping() {
        if (!isStopping) {
            isStopping = true;
            send("STOPPING=1");
        }
    }

    private boolean send(String message) {
        try {
            socket.send(managerAddress, message);
            return true;
        } catch (IOException e) {
            if (!hasWarned) {
                hasWarned = true;
                alerts.accept(warning(managerAddress, e));
            }
            return false;
        }
    }

    private static String warning(String address, IOException cause) {
        return "Warning: systemd can't be notified at " + address + ": " + cause.getMessage()
                + ". If this lasts, give the unit Type=exec and no WatchdogSec=.";
    }

    @Override
    public synchronized void close() {
        hasWarned = true; // The thread may still try one more message.
        reporter.ifPresent(Thread::interrupt);
        socket.close();
    }
}
