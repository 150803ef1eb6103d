package dev.coordinator.host.notify;

import com.google.common.base.Ascii;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.liveness.HangDetector;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What the program reports with {@code sd_notify(3)}: its status text, and the signs of life for its watchdog. The rest,
 * such as {@code STOPPING=1} and {@code MAINPID=}, is dropped, because the unit continues when the program stops. Safe for
 * use by any thread.
 *
 * <p>The watchdog begins with the program's first {@code WATCHDOG=1}. So a unit may set {@code WatchdogSec=} although its
 * program knows nothing of it.
 */
final class ProgramNotifications implements HangDetector {

    private static final int MAX_STATUS_LENGTH = 256;

    private final Optional<Duration> watchdogLimit;
    private final Runnable onStatus;
    private final Time time;

    private Optional<Consumer<String>> onHang = Optional.empty();
    private Optional<String> status = Optional.empty();
    private Optional<Long> latestPingNanos = Optional.empty();

    /** @param onStatus runs when the status may have changed, and must not block */
    ProgramNotifications(Optional<Duration> watchdogLimit, Runnable onStatus, Time time) {
        this.onStatus = onStatus;
        this.watchdogLimit = watchdogLimit;
        this.time = time;
    }

    @Override
    public Registration watch(Epoch epoch, Runnable onPass, Consumer<String> listener) {
        begin(Optional.of(listener));
        return () -> begin(Optional.empty());
    }

    private synchronized void begin(Optional<Consumer<String>> listener) {
        onHang = listener;
        status = Optional.empty();
        latestPingNanos = Optional.empty();
        onStatus.run();
    }

    /** Handles a message, which has one assignment per line. */
    void receive(String message) {
        message.lines().forEach(line -> {
            if (line.equals("WATCHDOG=trigger")) {
                listener().ifPresent(each -> each.accept("the program has triggered its watchdog"));
            } else {
                note(line);
            }
        });
    }

    private synchronized void note(String line) {
        if (onHang.isEmpty()) {
            return;
        }
        if (line.equals("WATCHDOG=1")) {
            latestPingNanos = Optional.of(time.nanoTime());
        } else if (line.startsWith("STATUS=")) {
            String text = SanitizedText.of(line.substring("STATUS=".length()));
            status = text.isEmpty() ? Optional.empty() : Optional.of(Ascii.truncate(text, MAX_STATUS_LENGTH, "..."));
            onStatus.run();
        }
    }

    /** The latest status text of the program that runs now. */
    synchronized Optional<String> status() {
        return status;
    }

    /** Reports a hang if the program's sign of life is overdue. To be called periodically. */
    void checkWatchdog() {
        // The listener of a later start must not receive the verdict on this one.
        Optional<Consumer<String>> listener = listener();
        exceededLimit()
                .ifPresent(limit -> listener.ifPresent(each -> each.accept(
                        "the program has not notified its watchdog for " + DurationText.exact(limit.toMillis()))));
    }

    private synchronized Optional<Duration> exceededLimit() {
        return latestPingNanos.flatMap(
                ping -> watchdogLimit.filter(limit -> time.since(ping).compareTo(limit) > 0));
    }

    /** It is called without the monitor, because it wakes the supervisor. */
    private synchronized Optional<Consumer<String>> listener() {
        return onHang;
    }
}
