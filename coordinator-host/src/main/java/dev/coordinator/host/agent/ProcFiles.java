package dev.coordinator.host.agent;

import dev.coordinator.v1.ProcessIdentity;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reader of /proc, which tells how a process sees itself. It reads only files that every user may read.
 *
 * @param root where the file system is mounted
 */
record ProcFiles(Path root) {

    /** Position of the start time in {@code stat}, counted from the field after the command name. */
    private static final int START_FIELD = 19;

    private static final long NANOS_PER_TICK = 10_000_000;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /**
     * Returns the id under which /proc lists the process of a pidfd. It differs from the agent's own view if /proc
     * belongs to another PID namespace. Not positive: /proc doesn't list the process.
     */
    int listedPid(int pidfd) throws IOException {
        Path file = root.resolve("self/fdinfo/" + pidfd);
        return Integer.parseInt(line(file, "Pid:")
                .orElseThrow(() -> new IOException(file + " names no process"))
                .get(1));
    }

    /** Whether the process would state this identity. */
    boolean hasIdentity(int pid, ProcessIdentity stated) throws IOException {
        Path process = root.resolve(Integer.toString(pid));
        // The last id is that in the innermost PID namespace. A kernel without namespaces lacks the line.
        int ownPid = line(process.resolve("status"), "NSpid:")
                .map(ids -> Integer.parseInt(ids.getLast()))
                .orElse(pid);
        // The kernel adds the reader's offset of the boot time to every start time, and then rounds down to ticks.
        long shiftNanos = bootOffsetNanos(process) - bootOffsetNanos(root.resolve("self"));
        long earliest = startTicks(process) + Math.floorDiv(shiftNanos, NANOS_PER_TICK);
        long latest = earliest + (shiftNanos % NANOS_PER_TICK == 0 ? 0 : 1);
        return ownPid == stated.getPid()
                && earliest <= stated.getStartTicks()
                && stated.getStartTicks() <= latest
                && firstMountId(process) == stated.getFirstMountId();
    }

    /** Tells containers apart. The id of a namespace would too, but only the user of a process may read that. */
    private static int firstMountId(Path process) throws IOException {
        Path file = process.resolve("mountinfo");
        try (BufferedReader mounts = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            String first = mounts.readLine();
            if (first == null) {
                throw new IOException(file + " is empty");
            }
            return Integer.parseInt(words(first).getFirst());
        }
    }

    private static long startTicks(Path process) throws IOException {
        String stat = read(process.resolve("stat"));
        // The command name may contain spaces and parentheses.
        return Long.parseLong(words(stat.substring(stat.lastIndexOf(')') + 1)).get(START_FIELD));
    }

    /** Returns the offset of the process's time namespace; 0 if the kernel has no such namespaces. */
    private static long bootOffsetNanos(Path process) throws IOException {
        try {
            return line(process.resolve("timens_offsets"), "boottime")
                    .map(offset -> Long.parseLong(offset.get(1)) * NANOS_PER_SECOND + Long.parseLong(offset.get(2)))
                    .orElse(0L);
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    /** Returns the words of the line that begins with a name. */
    private static Optional<List<String>> line(Path file, String name) throws IOException {
        return read(file)
                .lines()
                .filter(line -> line.startsWith(name))
                .findFirst()
                .map(ProcFiles::words);
    }

    private static List<String> words(String text) {
        return List.of(text.strip().split("\\s+"));
    }

    /** A command name need not be valid UTF-8. */
    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
