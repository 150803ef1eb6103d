package dev.coordinator.host.compose;

import com.google.common.collect.Streams;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.service.ErrorCauses;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.UnitControl;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One start of a project. Compose gives up on a dependency whose health check fails, but leaves it running. A database may
 * then be recovering from a crash, and the next host would have to begin again. So this waits, and repeats {@code up}.
 *
 * <p>At the {@code --start-timeout} it gives up in order. If it hangs instead, the state machine of the group ends the term.
 */
record ProjectStart(String unit, ComposeProgram compose, ComposeConfig config, HostCommands commands) {

    private static final Duration PAUSE = Duration.ofSeconds(3);

    /** For a failure that no health check explains, such as a port in use. Another host may do better. */
    private static final Duration SHORT_PATIENCE = Duration.ofSeconds(10);

    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    /** Lines of Compose that give no reason. */
    private static final Pattern PROGRESS = Pattern.compile(
            "\\s*((Container|Network|Volume) \\S+ +\\w+|\\w+ \\S+ +\\.\\.\\..*|.*level=warning.*|.*Encountered errors while.*)?\\s*");

    /** A container with this many restarts is crashing, and not recovering. */
    private static final int MAX_RESTARTS = 3;

    /** @param startNanos the time from which the limit counts */
    void run(Duration limit, long startNanos) throws IOException {
        Time time = commands.time();
        Optional<String> failure = attempt(limit.minus(time.since(startNanos)));
        long patientSinceNanos = time.nanoTime();
        List<ProjectContainer> containers = List.of();
        while (failure.isPresent()) {
            containers = look().orElse(containers);
            if (containers.stream().noneMatch(ProjectContainer::isUp)) {
                throw new IOException(failure.get());
            }
            Duration left = limit.minus(time.since(startNanos)).minus(PAUSE);
            if (left.compareTo(PAUSE) < 0) {
                throw stopAfter("it has not started within " + DurationText.write(limit) + " (--start-timeout): "
                        + failure.get());
            }
            if (containers.stream().anyMatch(this::mayRecover)) {
                pause();
                patientSinceNanos = time.nanoTime();
            } else if (time.since(patientSinceNanos).compareTo(SHORT_PATIENCE) < 0) {
                pause();
                failure = attempt(left);
            } else {
                throw stopAfter(failure.get());
            }
        }
    }

    /** Empty if Docker doesn't respond in time, as when a recovery keeps the disk busy. */
    private Optional<List<ProjectContainer>> look() throws IOException {
        try {
            return Optional.of(ProjectContainer.of(config, commands));
        } catch (InterruptedIOException | HostCommands.CommandFailedException e) {
            throw e;
        } catch (IOException slow) {
            return Optional.empty();
        }
    }

    /** The health of a container can only be the cause if another one waits for it. */
    private boolean mayRecover(ProjectContainer container) {
        return container.lacksHealth()
                && container.look().restarts() < MAX_RESTARTS
                && config.isHealthAwaited(container.service());
    }

    /** Returns the reason of a failure. */
    private Optional<String> attempt(Duration limit) throws IOException {
        Time time = commands.time();
        Instant begin = time.instant();
        long beginNanos = time.nanoTime();
        try {
            new ProjectMounts(unit, commands).start(limit);
            new UnitControl(unit, commands).start(limit);
            return Optional.empty();
        } catch (HostCommands.CommandFailedException failed) {
            return Optional.of(reasonOfCompose(begin).orElse(String.valueOf(failed.getMessage())));
        } catch (IOException e) {
            if (time.since(beginNanos).compareTo(limit) < 0) {
                throw e;
            }
            throw new IOException("it has not started within its --start-timeout. See: journalctl --unit " + unit, e);
        }
    }

    private Optional<String> reasonOfCompose(Instant since) throws InterruptedIOException {
        try {
            commands.run("journalctl", "--sync");
            String log = commands.run(
                    "journalctl",
                    "--quiet",
                    "--all",
                    "--since=@" + since.getEpochSecond(),
                    "_SYSTEMD_UNIT=" + unit,
                    "--output=cat");
            return Streams.findLast(
                            log.lines().filter(line -> !PROGRESS.matcher(line).matches()))
                    .map(line -> "Compose has failed" + ErrorCauses.causeIn(line)
                            + ". See on that host: journalctl --unit " + unit);
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException noJournal) {
            return Optional.empty();
        }
    }

    /** systemd skips {@code ExecStop=} after a failed start, so all containers would receive TERM at once. */
    private IOException stopAfter(String reason) {
        IOException failure = new IOException(reason);
        try {
            commands.run(STOP_LIMIT, compose.command("stop"));
        } catch (IOException leftToTheGuard) {
            failure.addSuppressed(leftToTheGuard);
        }
        return failure;
    }

    private void pause() throws InterruptedIOException {
        if (!ClusterClient.sleep(commands.time(), PAUSE)) {
            throw new InterruptedIOException("its start was interrupted");
        }
    }
}
