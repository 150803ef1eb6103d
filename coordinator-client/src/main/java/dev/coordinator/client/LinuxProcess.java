package dev.coordinator.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * Process as {@code /proc} shows it. An id can be reused, but not with the same start time in the same container.
 *
 * @param startTicks when it started, in clock ticks since the boot
 * @param firstMountId differs between containers
 */
record LinuxProcess(long pid, long startTicks, int firstMountId) {

    /** Position in {@code /proc/self/stat}, counted from the field after the name of the command. */
    private static final int START_TICKS = 19;

    /** Returns this process; empty on a system without {@code /proc}. */
    static Optional<LinuxProcess> current() {
        try {
            String stat = read("/proc/self/stat");
            // The name of the command is in parentheses, and may itself contain spaces and parentheses.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
            if (fields.length <= START_TICKS) {
                return Optional.empty();
            }
            return Optional.of(new LinuxProcess(
                    ProcessHandle.current().pid(),
                    Long.parseLong(fields[START_TICKS]),
                    Integer.parseInt(read("/proc/self/mountinfo").split(" ", 2)[0])));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static String read(String file) throws IOException {
        try (InputStream content = new FileInputStream(file)) {
            return new String(content.readAllBytes(), ISO_8859_1);
        }
    }
}
