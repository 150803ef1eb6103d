package dev.coordinator.host.run;

import dev.coordinator.client.Registration;
import java.io.IOException;

/** Files that a program or hook needs while it runs: its lock, and the command for checkpoints. */
@FunctionalInterface
interface ProgramFiles {

    /** Creates the files for one process. Close the result when that process has ended. */
    Registration provide() throws IOException;
}
