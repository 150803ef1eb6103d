package dev.coordinator.host.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Gate of a group: a file in {@code /run} without which systemd starts none of its {@linkplain GatedUnit units}. The guard
 * writes that file for the time of the lease.
 *
 * @param name a single service, the slice of the containers, or the key of the group
 */
public record ServiceGate(String name) {

    /** Line that {@code force-start} adds to the file. */
    public static final String FORCED = "COORDINATOR_FORCED=1";

    /** The folder of the file. It also exists on a standby, so that a container can mount it. */
    public String folder() {
        return "/run/coordctl/" + name.replace("\\", "_");
    }

    /** The file, which has the variables of the lease. */
    public String lease() {
        return folder() + "/lease";
    }

    /**
     * A copy of that file, which stays when the gate shuts. systemd reads the variables for each command, so also for a stop, and
     * for a start that has just passed the gate.
     */
    public String variables() {
        return folder() + "/.variables";
    }

    /** The file in which the guard records when it will kill. */
    public String killTime() {
        return folder() + "/.kill-time";
    }

    /** Whether {@code force-start} has opened it. */
    public boolean isForced() {
        try {
            return Files.readAllLines(Path.of(lease())).contains(FORCED);
        } catch (IOException shut) {
            return false;
        }
    }

    public boolean isOpen() {
        return Files.exists(Path.of(lease()));
    }
}
