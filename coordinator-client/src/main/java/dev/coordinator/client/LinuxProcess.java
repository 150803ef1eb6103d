package dev.coordinator.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * Process as {@code /proc} shows it. An id can be reused, but not with the same start time.
 *
 * @param startTicks when it started, in clock ticks since the boot
 */
record LinuxProcess(long pid, long startTicks) {

    /** Positions of fields in {@code /proc/PID/stat}, counted from the one after the name of the command. */
    private static final int STATE = 0;

    private static final int START_TICKS = 19;

    /** Returns this process; empty on a system without {@code /proc}. */
    static Optional<LinuxProcess> current() {
        return read("self", ProcessHandle.current().pid());
    }

    /** Returns the process with this id; empty if there is none, or it has exited. */
    static Optional<LinuxProcess> withId(long pid) {
        return read(Long.toString(pid), pid);
    }

    private static Optional<LinuxProcess> read(String directory, long pid) {
        try (InputStream stat = new FileInputStream("/proc/" + directory + "/stat")) {
            return parse(pid, new String(stat.readAllBytes(), ISO_8859_1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    static Optional<LinuxProcess> parse(long pid, String stat) {
        // The name of the command is in parentheses, and may itself contain spaces and parentheses.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        boolean isAlive = !fields[STATE].equals("Z") && !fields[STATE].equals("X");
        return isAlive && fields.length > START_TICKS && fields[START_TICKS].matches("[0-9]{1,18}")
                ? Optional.of(new LinuxProcess(pid, Long.parseLong(fields[START_TICKS])))
                : Optional.empty();
    }
}
