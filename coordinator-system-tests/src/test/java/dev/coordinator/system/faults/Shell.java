package dev.coordinator.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;

/** Scripts in the namespaces of this process. */
final class Shell {

    private Shell() {}

    /** Runs a script in a folder; it must succeed. Returns its output. */
    static String run(Path folder, String script) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("timeout", "60", "sh", "-ec", script)
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().merge("PATH", ":/usr/sbin", String::concat);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(script + ": " + output);
        }
        return output;
    }

    /** Guards what changes routes and mounts: {@link FaultRun} makes the driver process 1 of new namespaces. */
    static void requireOwnNamespaces() {
        if (ProcessHandle.current().pid() != 1) {
            throw new IllegalStateException("this process has no namespaces of its own");
        }
    }
}
