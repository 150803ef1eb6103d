package dev.coordinator.common.io;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** User as which this process runs. */
public final class ProcessUser {

    private ProcessUser() {}

    /**
     * Returns the effective user id, which is the second number of its line in the status of the process. The owner of
     * {@code /proc/self} would be root if the program has capabilities.
     */
    public static int effectiveId() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
            if (line.startsWith("Uid:")) {
                return Integer.parseUnsignedInt(line.split("\t", -1)[2]);
            }
        }
        throw new IOException("/proc/self/status shows no user id");
    }
}
