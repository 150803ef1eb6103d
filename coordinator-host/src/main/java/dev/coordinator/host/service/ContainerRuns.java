package dev.coordinator.host.service;

import com.google.common.collect.Comparators;
import com.google.common.primitives.Ints;
import dev.coordinator.host.service.PartRuns.PartRunEnd;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The runs of one container, from a series of looks. Between two crashes, its engine shows it as running. */
public final class ContainerRuns {

    /** More ends in one look change no verdict. */
    private static final int MAX_ENDS = 10;

    /**
     * What the engine shows.
     *
     * @param restarts by its policy, since a command has started it
     * @param finishedAt the end of the latest run that has ended
     */
    public record ContainerLook(
            String id,
            boolean isRunning,
            int exitStatus,
            int restarts,
            String policy,
            Instant startedAt,
            Instant finishedAt) {

        /** Reads the output of {@code inspect}. */
        public static ContainerLook of(EngineData container) {
            return new ContainerLook(
                    container.text("Id"),
                    container.text("State", "Status").equals("running"),
                    container.number("State", "ExitCode"),
                    container.number("RestartCount"),
                    container.text("HostConfig", "RestartPolicy", "Name"),
                    timeOf(container.text("State", "StartedAt")),
                    timeOf(container.text("State", "FinishedAt")));
        }

        /** A clock that was set back must not make it young again. */
        public Duration uptime(Instant now) {
            return isRunning ? Duration.between(startedAt, now).abs() : Duration.ZERO;
        }
    }

    private final ContainerEngine engine;
    private final HostCommands commands;
    private Optional<ContainerLook> last = Optional.empty();
    private Duration lastUptime = Duration.ZERO;

    public ContainerRuns(ContainerEngine engine, HostCommands commands) {
        this.engine = engine;
        this.commands = commands;
    }

    /** Reads a time of the engine. One that is missing lies long ago. */
    private static Instant timeOf(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException missing) {
            return Instant.EPOCH;
        }
    }

    /** Returns the runs that have ended since the last look, and that a restart has followed or will follow. */
    public synchronized List<PartRunEnd> observe(ContainerLook look) throws InterruptedIOException {
        Optional<ContainerLook> earlier = last.filter(each -> each.id().equals(look.id()));
        int restarts = look.restarts() - earlier.map(ContainerLook::restarts).orElse(0);
        List<PartRunEnd> ended = List.of();
        if (restarts > 0) {
            ended = endedBeforeRestarts(Math.min(restarts, MAX_ENDS), earlier, look);
        } else if (earlier.isPresent()
                && earlier.get().isRunning()
                && !earlier.get().startedAt().equals(look.startedAt())) {
            Optional<String> crash = crashBeforeCommand(earlier.get());
            ended = crash.isPresent() ? List.of(new PartRunEnd(lastUptime, crash)) : List.of();
        }
        last = Optional.of(look);
        lastUptime = look.uptime(commands.time().instant());
        return ended;
    }

    /** Returns one run for each restart by the container's policy. Only the length of the first one can be known. */
    private List<PartRunEnd> endedBeforeRestarts(int count, Optional<ContainerLook> earlier, ContainerLook look)
            throws InterruptedIOException {
        List<Integer> statuses = count == 1 && !look.isRunning()
                ? List.of(look.exitStatus())
                : orNothing(() -> engine.lastExits(look.id(), count, commands));
        // The engine may have forgotten the oldest ones. Such a run proves nothing, unless only a failure is restarted.
        Optional<String> forgotten =
                look.policy().equals("on-failure") ? Optional.of("an unknown status") : Optional.empty();
        List<Optional<String>> crashes = new ArrayList<>(Collections.nCopies(count - statuses.size(), forgotten));
        statuses.forEach(status -> crashes.add(crashOf(status)));

        List<PartRunEnd> ended = new ArrayList<>();
        ended.add(new PartRunEnd(lengthOfFirst(count, earlier, look), crashes.removeFirst()));
        crashes.forEach(crash -> ended.add(new PartRunEnd(Duration.ZERO, crash)));
        return ended;
    }

    /** The time that it has lasted at least. The engine shows the latest end, and the start of the latest run. */
    private Duration lengthOfFirst(int count, Optional<ContainerLook> earlier, ContainerLook look) {
        Duration shown = Duration.ZERO;
        if (!look.isRunning()) {
            shown = Duration.between(look.startedAt(), look.finishedAt());
        } else if (count == 1 && earlier.isPresent() && earlier.get().isRunning()) {
            shown = Duration.between(earlier.get().startedAt(), look.finishedAt());
        }
        return Comparators.max(lastUptime, shown);
    }

    /** A command has started it again. That follows a crash if no signal has preceded the end. Podman records no such signal. */
    private Optional<String> crashBeforeCommand(ContainerLook run) throws InterruptedIOException {
        if (engine != ContainerEngine.DOCKER) {
            return Optional.empty();
        }
        return orNothing(() -> ContainerEngine.endEventsOfDocker(run.id(), run.startedAt(), commands)).stream()
                .findFirst()
                .map(event -> Ints.tryParse(event.replaceFirst("^die ", "")))
                .flatMap(ContainerRuns::crashOf);
    }

    private static Optional<String> crashOf(int status) {
        return status == 0 ? Optional.empty() : Optional.of("status " + status);
    }

    @FunctionalInterface
    private interface EventQuery<T> {
        List<T> run() throws IOException;
    }

    private static <T> List<T> orNothing(EventQuery<T> query) throws InterruptedIOException {
        try {
            return query.run();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException noEvents) {
            return List.of();
        }
    }
}
