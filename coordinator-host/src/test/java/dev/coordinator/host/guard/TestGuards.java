package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import dev.coordinator.host.state.StateRoots;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Guards for tests. */
public final class TestGuards {

    /** Time from TERM to KILL after coordctl has died. */
    static final Duration STOP_TIME = Duration.ofMillis(300);

    private TestGuards() {}

    /** The guard of the jar, or the one that {@code -Dcoordctl.guard} names. */
    static ProgramGuard nativeIn(Path folder) {
        InstalledTools.require("cc");
        String chosen = System.getProperty("coordctl.guard", "");
        try {
            return ProgramGuard.of(
                    chosen.isEmpty()
                            ? GuardFile.find(folder.resolve("no.jar"), folder, new StateRoots(List.of()), Time.system())
                            : () -> Path.of(chosen));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The stand-in if the build had no C compiler. */
    public static ProgramGuard bestIn(Path folder) {
        return ProgramGuard.choose(folder, new StateRoots(List.of()), Time.system());
    }

    public static ProgramGuard standIn() {
        return ProgramGuard.standIn("a test asks for it");
    }

    /** Starts a process whose deadlines are far away. */
    static GuardedProcess start(ProgramGuard guard, ProcessSpec spec) throws IOException {
        UptimeClock clock = new UptimeClock(Time.system());
        long end = clock.hundredths() + 60_000;
        GuardedProcess process = new GuardedProcess(
                guard,
                spec,
                new StopDeadlines(end, end),
                new GuardedProcess.Listeners(() -> {}, _ -> {}, _ -> {}),
                clock,
                Time.system());
        process.begin(new GuardRequest(spec, STOP_TIME));
        return process;
    }

    static int awaitStatus(GuardedProcess process) throws InterruptedException {
        assertThat(process.awaitEnd(Timeouts.PATIENCE)).isTrue();
        process.awaitLastOutput();
        return process.exitStatus();
    }

    /** Runs a job of a crontab once, with these variables of coordctl, and returns its exit status. */
    public static int runJob(ProcessSpec job, Map<String, String> inherited, boolean usesStandIn, Path folder)
            throws IOException, InterruptedException {
        ProcessSpec spec = job.with(inherited);
        return awaitStatus(start(usesStandIn ? standIn() : nativeIn(folder), spec));
    }
}
