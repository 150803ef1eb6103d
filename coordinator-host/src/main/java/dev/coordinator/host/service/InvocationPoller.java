package dev.coordinator.host.service;

import dev.coordinator.host.service.PartRuns.PartRunEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Source of invocations that polls systemd, for a service that must not get the commands of an {@link InvocationLog}. systemd forgets
 * the result of an invocation when the next one begins. So the result of one that ends between two looks may be unknown.
 */
final class InvocationPoller implements InvocationSource {

    /** More ends in one look change no verdict. */
    private static final int MAX_ENDS = 10;

    /**
     * What systemd shows of the latest run. The times count from the boot.
     *
     * @param restarts automatic ones, since a command has started the service
     */
    private record UnitLook(String invocation, boolean hasEnded, int restarts, Duration start, Duration end) {}

    private final String unit;
    private final ManagedService group;
    private final HostCommands commands;
    private Optional<UnitLook> last = Optional.empty();

    InvocationPoller(String unit, ManagedService group, HostCommands commands) {
        this.unit = unit;
        this.group = group;
        this.commands = commands;
    }

    /** systemd empties such a file for each command of the service, and so also for one that follows its run. */
    static boolean isNeededBy(UnitProperties service) {
        return service.is("StandardOutput", "truncate") || service.is("StandardError", "truncate");
    }

    @Override
    public String unit() {
        return unit;
    }

    /** The unit may have had a log before it was changed. */
    @Override
    public void prepare() throws IOException {
        if (Files.deleteIfExists(group.path(InvocationLog.dropInOf(unit)))) {
            commands.run("systemctl", "daemon-reload");
        }
    }

    @Override
    public synchronized void begin() throws IOException {
        prepare();
        last = Optional.of(lookAt(properties()));
    }

    @Override
    public synchronized InvocationReading read() throws IOException {
        UnitProperties shown = properties();
        UnitLook look = lookAt(shown);
        UnitLook earlier = last.orElse(look);
        last = Optional.of(look);
        boolean isNewRun = !look.invocation().equals(earlier.invocation());
        List<PartRunEnd> ended = new ArrayList<>(isNewRun ? unseenEnds(earlier, look, shown) : List.of());
        if (look.hasEnded() && (isNewRun || !earlier.hasEnded())) {
            ended.add(new PartRunEnd(look.end().minus(look.start()).abs(), crashIn(shown)));
        }
        Duration now = InvocationLog.sinceBoot(group);
        return look.hasEnded()
                ? new InvocationReading(ended, Duration.ZERO, now.minus(look.end()))
                : new InvocationReading(ended, now.minus(look.start()), Duration.ZERO);
    }

    /** A run without a known result proves nothing, unless only a failure is followed by a restart. */
    private static List<PartRunEnd> unseenEnds(UnitLook earlier, UnitLook look, UnitProperties shown) {
        int restarts = look.restarts() - earlier.restarts();
        int unseen = Math.min(MAX_ENDS, earlier.hasEnded() ? restarts - 1 : restarts);
        if (unseen <= 0) {
            return List.of();
        }
        Optional<String> crash =
                shown.is("Restart", "always", "on-success") ? Optional.empty() : Optional.of("an unknown status");
        return Collections.nCopies(
                unseen, new PartRunEnd(look.start().minus(earlier.start()).dividedBy(restarts), crash));
    }

    private static Optional<String> crashIn(UnitProperties shown) {
        if (shown.is("Result", "success", "exec-condition")) {
            return Optional.empty();
        }
        return Optional.of(
                shown.is("ExecMainStatus", "", "0")
                        ? "result " + shown.get("Result")
                        : "status " + shown.get("ExecMainStatus"));
    }

    private UnitProperties properties() throws IOException {
        return UnitProperties.of(
                commands,
                unit,
                "InvocationID,ActiveState,SubState,Restart,NRestarts,Result,ExecMainStatus",
                "ExecMainStartTimestampMonotonic,ExecMainExitTimestampMonotonic");
    }

    private static UnitLook lookAt(UnitProperties shown) {
        return new UnitLook(
                shown.get("InvocationID"),
                shown.is("ActiveState", "inactive", "failed")
                        || shown.get("SubState").contains("auto-restart"),
                shown.count("NRestarts"),
                Duration.of(shown.timestamp("ExecMainStartTimestampMonotonic"), ChronoUnit.MICROS),
                Duration.of(shown.timestamp("ExecMainExitTimestampMonotonic"), ChronoUnit.MICROS));
    }
}
