package dev.coordinator.host.startcheck;

import dev.coordinator.host.guard.ProgramGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The need to start the guard, without which no program starts. A host loses that ability at a limit of processes or
 * memory, for example.
 */
public record ProcessNeed(Supplier<ProgramGuard> guard) implements StartNeed {

    private static final Path OVERCOMMIT_MODE = Path.of("/proc/sys/vm/overcommit_memory");

    @Override
    public Optional<String> obstacle() {
        try {
            ProcessBuilder builder = new ProcessBuilder(guard.get().checkCommand())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD);
            builder.environment().clear();
            Process probe = builder.start();
            probe.getOutputStream().close();
            int status = probe.waitFor();
            return status == 0 ? Optional.empty() : Optional.of("the check of the guard has exited with " + status);
        } catch (IOException | OutOfMemoryError e) { // Java reports a lack of threads as this error.
            return Optional.of("coordctl can't start a process: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** A thread counts for the same limits as a process, unless the kernel accounts for memory strictly. */
    @Override
    public boolean looksMet() {
        try {
            Thread.ofPlatform().name("start-probe").start(() -> {});
            return Files.isExecutable(Path.of(guard.get().checkCommand().getFirst()))
                    && !Files.readAllLines(OVERCOMMIT_MODE).contains("2");
        } catch (IOException | OutOfMemoryError _) {
            return false;
        }
    }

    @Override
    public String subject() {
        return "the start of a process";
    }

    @Override
    public boolean isCostly() {
        return true;
    }
}
