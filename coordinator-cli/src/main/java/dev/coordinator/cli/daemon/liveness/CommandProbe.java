package dev.coordinator.cli.daemon.liveness;

import dev.coordinator.cli.daemon.guard.Detachment;
import dev.coordinator.cli.daemon.guard.GuardedProcess;
import dev.coordinator.cli.daemon.guard.ProcessSpec;
import dev.coordinator.cli.daemon.guard.ProgramGuard;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Probe that runs a command, which must exit with 0. At the timeout, the command and its processes are killed. */
final class CommandProbe implements Probe {

    private final Supplier<ProgramGuard> guard;
    private final ProcessSpec command;
    private final Time time;

    CommandProbe(Supplier<ProgramGuard> guard, ProcessSpec command, Time time) {
        this.guard = guard;
        this.command = command.detachedBy(Detachment.silent());
        this.time = time;
    }

    @Override
    public Optional<String> failure(Duration timeout) throws InterruptedException {
        try {
            return awaitExit(GuardedProcess.startOutsideLease(guard.get(), command, timeout, () -> {}, time), timeout);
        } catch (IOException e) {
            return Optional.of("can't be run: " + e.getMessage());
        }
    }

    private static Optional<String> awaitExit(GuardedProcess process, Duration timeout)
            throws InterruptedException, IOException {
        try {
            if (!process.awaitEnd(timeout)) {
                return Probe.timedOut(timeout);
            }
            process.requireWorkingGuard();
            return process.exitStatus() == 0 ? Optional.empty() : Optional.of("exited with " + process.exitStatus());
        } finally {
            process.killWithOrphans();
        }
    }
}
