package dev.coordinator.command;

import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Check before an instance joins a pool at the default endpoint. If each host has a node there, each becomes its own primary. */
final class DefaultEndpoint {

    private static final String REMEDY = "Set " + ConnectionFile.VARIABLE + " to the application's connection file."
            + " For a node on this machine, set COORDCTL_ENDPOINTS=localhost:" + Endpoint.DEFAULT_PORT + ".";

    private DefaultEndpoint() {}

    /** @throws UsageException unless the operator may mean it, as with {@code coordinator-server dev} */
    static void requireIntended(boolean isShippedUnit, Path root) {
        if (isShippedUnit) {
            throw new UsageException("This unit names no cluster. " + REMEDY);
        }
        if (runsTrialNode(root)) {
            throw new UsageException("This command names no cluster, and would reach the trial node of this machine,"
                    + " which no other host shares. " + REMEDY);
        }
    }

    private static boolean runsTrialNode(Path root) {
        Path linkWhileActive = root.resolve("run/systemd/units/invocation:coordinator-server.service");
        try {
            return Files.isSymbolicLink(linkWhileActive)
                    && Files.mismatch(
                                    root.resolve("etc/coordinator/coordinator.yaml"),
                                    root.resolve("usr/share/coordinator/single-node.yaml"))
                            < 0;
        } catch (IOException notOfThePackage) {
            return false;
        }
    }
}
