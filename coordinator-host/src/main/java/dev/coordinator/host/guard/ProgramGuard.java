package dev.coordinator.host.guard;

import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.host.linux.HostInfo;
import dev.coordinator.host.linux.SystemTool;
import dev.coordinator.host.state.StateRoots;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblemKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The guard that this host uses: the native program, or else its shell stand-in. {@code src/main/c/README.md}
 * describes both. Safe for use by any thread.
 *
 * <p>The command line of neither contains "coordctl": if {@code pkill -f coordctl} kills coordctl, the guard survives and
 * stops the program.
 */
public final class ProgramGuard {

    static final String NAME = "primary-guard";

    /** For tests: {@code shell}, or the file of another build of the guard. */
    private static final String CHOICE = "coordctl.guard";

    private static final List<SystemTool> TOOLS_OF_STAND_IN =
            List.of(SystemTool.BASH, SystemTool.SETSID, SystemTool.FLOCK);

    /** Provider of the native guard's file. */
    @FunctionalInterface
    interface NativeGuard {

        /** For a start by this process, now. */
        Path file() throws IOException;

        /** For a start after this process has ended. */
        default Path lastingFile() throws IOException {
            return file();
        }
    }

    private final Optional<NativeGuard> nativeGuard;
    private final String reasonForStandIn;

    private ProgramGuard(Optional<NativeGuard> nativeGuard, String reasonForStandIn) {
        this.nativeGuard = nativeGuard;
        this.reasonForStandIn = reasonForStandIn;
    }

    static ProgramGuard of(NativeGuard nativeGuard) {
        return new ProgramGuard(Optional.of(nativeGuard), "");
    }

    static ProgramGuard standIn(String reason) {
        return new ProgramGuard(Optional.empty(), reason);
    }

    /**
     * Finds and tries the native guard, and falls back to the stand-in.
     *
     * @throws RunRejectedException if neither can run
     */
    public static ProgramGuard choose(Path stateRoot, StateRoots roots, Time time) {
        String choice = System.getProperty(CHOICE, "");
        if (choice.startsWith("/")) {
            return of(() -> Path.of(choice));
        }
        try {
            if (choice.equals("shell")) {
                throw new IOException("the property " + CHOICE + " asks for it");
            }
            return of(GuardFile.find(Path.of(System.getProperty("java.class.path", "")), stateRoot, roots, time));
        } catch (IOException e) {
            HostInfo.requireTools(TOOLS_OF_STAND_IN);
            return standIn(String.valueOf(e.getMessage()));
        }
    }

    /** Tells the log and the cluster if this host uses the stand-in. */
    public void reportStandIn(Membership membership, Consumer<String> alerts) {
        if (nativeGuard.isEmpty()) {
            alerts.accept("This host uses the shell stand-in of the guard, because " + reasonForStandIn
                    + ". A process that detaches or loses its parent can outlive the lease.");
            JobChannel.of(membership)
                    .setProblems(HostProblemKind.HOST_PROBLEM_KIND_GUARD_STAND_IN, List.of(reasonForStandIn));
        }
    }

    /** @throws IOException if this host uses the stand-in */
    Path backstopFile() throws IOException {
        return nativeGuard
                .orElseThrow(() -> new IOException("a service needs the native guard, but " + reasonForStandIn))
                .lastingFile();
    }

    /** A command that does nothing, and exits with 0 if this guard could start now. */
    public List<String> checkCommand() throws IOException {
        return nativeGuard.isPresent()
                ? List.of(nativeGuard.get().file().toString(), "--check")
                : List.of(SystemTool.BASH.path(), "-p", "-c", ":");
    }

    /** Starts a guard with the streams and the environment that its program is to have. */
    Process start(ProcessBuilder program) throws IOException {
        if (nativeGuard.isPresent()) {
            return program.command(nativeGuard.get().file().toString()).start();
        }
        program.environment().put("PRIMARY_GUARD_SCRIPT", RunResources.STAND_IN_SCRIPT);
        program.environment().put("PRIMARY_GUARD_START", RunResources.START_SCRIPT);
        return program.command(
                        SystemTool.SETSID.path(),
                        SystemTool.BASH.path(),
                        "-p",
                        "-c",
                        "eval \"$PRIMARY_GUARD_SCRIPT\"",
                        NAME)
                .start();
    }
}
