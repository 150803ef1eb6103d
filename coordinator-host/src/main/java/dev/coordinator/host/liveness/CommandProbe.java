package dev.coordinator.host.liveness;

import dev.coordinator.host.guard.Detachment;
import dev.coordinator.host.guard.GuardedProcess;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Probe that runs a command, which must exit with 0. At the timeout, the command and its processes are killed. */
record CommandProbe(Supplier<ProgramGuard> guard, ProcessSpec command, Set<Integer> statusesWithoutVerdict, Time time)
        implements Probe {

    /** With these, a shell reports a command that is not executable or missing. */
    static final Set<Integer> NOT_RUN = Set.of(126, 127);

    @Override
    public Optional<String> failure(Duration timeout) throws InterruptedException, NoVerdictException {
        ProcessSpec hidden = command.withHiddenLine().detachedBy(Detachment.silent());
        try {
            return awaitExit(GuardedProcess.startOutsideLease(guard.get(), hidden, timeout, () -> {}, time), timeout);
        } catch (IOException e) {
            throw new NoVerdictException("can't be run: " + e.getMessage());
        }
    }

    private Optional<String> awaitExit(GuardedProcess process, Duration timeout)
            throws InterruptedException, IOException, NoVerdictException {
        try {
            if (!process.awaitEnd(timeout)) {
                return Probe.timedOut(timeout);
            }
            process.requireWorkingGuard();
            if (statusesWithoutVerdict.contains(process.exitStatus())) {
                throw new NoVerdictException("can't be run: its shell has exited with " + process.exitStatus());
            }
            return process.exitStatus() == 0 ? Optional.empty() : Optional.of("exited with " + process.exitStatus());
        } finally {
            process.killWithOrphans();
        }
    }
}
