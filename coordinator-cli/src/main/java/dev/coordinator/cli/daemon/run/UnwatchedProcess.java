package dev.coordinator.cli.daemon.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Process in its own session and process group, without a watchdog: for commands that may outlive the lease. */
final class UnwatchedProcess {

    private UnwatchedProcess() {}

    static Process start(ProcessSpec spec, ProcessBuilder.Redirect output) throws IOException {
        List<String> command = new ArrayList<>(List.of(SystemTool.SETSID.path()));
        command.addAll(spec.command());
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(output).redirectError(output);
        InheritedProcessState.restoreEnvironment(builder.environment());
        builder.environment().putAll(spec.environment());
        Process process = builder.start();
        process.getOutputStream().close();
        return process;
    }

    /** Kills the process and all others of its sessions. */
    static void kill(Process process) {
        Watchdog.killAll(process);
    }
}
