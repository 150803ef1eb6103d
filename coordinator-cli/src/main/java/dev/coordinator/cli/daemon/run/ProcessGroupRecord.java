package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.daemon.run.ProcessTable.ProcessStat;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Record of the latest program's process group, in the file that the program keeps locked. It finds a program that has
 * closed the file, and with it the lock.
 *
 * <p>It is written before the program may start, and removed when all processes of the group have ended. It need not
 * reach the disk: if the machine dies, so does the program.
 *
 * @param group id of the process group and session, which is the id of their first process
 * @param started start time of that process, in ticks of the kernel: a process id may be used again, but not with the
 *     same start time
 * @param bootId boot id of the kernel
 * @param namespace the PID namespace: each container has its own
 * @param endsWithCoordctl whether the namespace, and so every program in it, ends when coordctl does
 */
record ProcessGroupRecord(long group, long started, String bootId, String namespace, boolean endsWithCoordctl) {

    private static final Path PROC = Path.of("/proc");
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18}) ([0-9]{1,18}) (\\S+) (\\S+) (true|false)");

    /**
     * Length of the text; with its line end it always has this size. It is overwritten in place, so that this
     * works on a full disk.
     */
    private static final int LENGTH = 255;

    /** Size in the file. A {@link SessionRecord} may follow. */
    static final int BYTES = LENGTH + 1;

    /** Value if a sandbox hides the boot id or namespace; it counts as unchanged. */
    private static final String UNKNOWN = "unknown";

    /** Init processes of containers that exit when the one process that they started does. */
    private static final Set<String> MINIMAL_INITS =
            Set.of("tini", "docker-init", "podman-init", "dumb-init", "catatonit");

    /** Creates the record of the process that will become the program. */
    static ProcessGroupRecord of(long process) throws IOException {
        ProcessStat entry = ProcessStat.of(process).orElseThrow(() -> new IOException("it has ended"));
        return new ProcessGroupRecord(process, entry.started(), currentBoot(), currentNamespace(), endsNamespace());
    }

    /**
     * Reads the record; empty if there is none.
     *
     * @throws IOException also if it is damaged
     */
    static Optional<ProcessGroupRecord> read(Path file) throws IOException {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        String text = content.substring(0, Math.min(content.length(), BYTES)).strip();
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Matcher words = FORMAT.matcher(text);
        if (!words.lookingAt()) {
            throw new IOException(file + " is damaged");
        }
        return Optional.of(new ProcessGroupRecord(
                Long.parseLong(words.group(1)),
                Long.parseLong(words.group(2)),
                words.group(3),
                words.group(4),
                Boolean.parseBoolean(words.group(5))));
    }

    /** Overwrites the record in place, because the file is locked. */
    void write(Path file, String startToken) throws IOException {
        String text = String.join(
                " ",
                Long.toString(group),
                Long.toString(started),
                bootId,
                namespace,
                Boolean.toString(endsWithCoordctl),
                startToken);
        replace(file, text);
    }

    /** Gives a new file its final size. */
    static void reserve(Path file) throws IOException {
        if (Files.size(file) == 0) {
            replace(file, "");
        }
    }

    /** Removes the record, whatever it says. */
    static void erase(Path file) throws IOException {
        replace(file, "");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(BYTES);
        }
    }

    private static void replace(Path file, String line) throws IOException {
        String rest = " ".repeat(Math.max(0, LENGTH - line.length()));
        Files.writeString(
                file,
                line + "\n" + rest,
                StandardCharsets.ISO_8859_1,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    /** Removes the record, unless a process of the program still lives. */
    static void clear(Path file) throws IOException {
        if (read(file).filter(record -> !record.liveProcesses().isEmpty()).isEmpty()) {
            replace(file, "");
        }
    }

    /** Live processes of the group and session, as far as this PID namespace shows them. */
    List<Long> liveProcesses() {
        if (!isOfThisBoot() || !isOfThisNamespace()) {
            return List.of();
        }
        if (ProcessStat.of(group).filter(first -> first.started() != started).isPresent()) {
            return List.of(); // The kernel does not reuse the id of a live group or session.
        }
        return ProcessTable.read()
                .live()
                .filter(entry -> entry.group() == group || entry.session() == group)
                .map(ProcessStat::id)
                .toList();
    }

    /** Whether the first process has not exited. Java notices an exit only later. */
    boolean firstProcessRuns() {
        return ProcessStat.of(group)
                .filter(first -> first.started() == started && first.isAlive())
                .isPresent();
    }

    /** Reason why a process of the program may live outside of its group and session; empty if there is none. */
    Optional<String> possibleSurvivor(String pool, String instance) {
        if (!isOfThisBoot()) {
            return Optional.empty();
        }
        if (!isOfThisNamespace()) {
            return endsWithCoordctl
                    ? Optional.empty()
                    : Optional.of(
                            "The program of an earlier coordctl process was started in another container, and may still run there");
        }
        ProcessTable table = ProcessTable.read();
        // A daemon of an earlier program gives the same variables to its children.
        Set<Long> olderSessions = table.live()
                .filter(entry -> entry.started() < started)
                .map(ProcessStat::session)
                .collect(Collectors.toSet());
        return table.live()
                .filter(entry -> !olderSessions.contains(entry.session()) && isStartedFor(entry, pool, instance))
                .findFirst()
                .map(
                        entry -> "Process " + entry.id()
                                + ", started by the program of an earlier coordctl process, still runs outside of its process group");
    }

    /**
     * Whether the process has the environment of the program, which child processes inherit. The environment of another
     * user's processes is not readable.
     */
    private static boolean isStartedFor(ProcessStat entry, String pool, String instance) {
        String environment = entry.environment();
        return environment.contains("\0COORDINATOR_POOL=" + pool + "\0")
                && environment.contains("\0COORDINATOR_INSTANCE=" + instance + "\0")
                && Stream.of("GRANTED", "RESTARTED", "SCHEDULED")
                        .anyMatch(reason -> environment.contains("\0COORDINATOR_REASON=" + reason + "\0"));
    }

    /** Whether the program was started in another container of this machine, whose processes this one can't see. */
    boolean isOfOtherContainer() {
        return isOfThisBoot() && !isOfThisNamespace();
    }

    private boolean isOfThisBoot() {
        return bootId.equals(currentBoot());
    }

    private boolean isOfThisNamespace() {
        return namespace.equals(currentNamespace());
    }

    /** The boot and the PID namespace, within which process ids and start times are valid. */
    static String currentPlace() {
        return currentBoot() + " " + currentNamespace();
    }

    private static Path directory(long process) {
        return PROC.resolve(Long.toString(process));
    }

    private static String currentBoot() {
        try {
            return Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    private static String currentNamespace() {
        try {
            return Files.readSymbolicLink(PROC.resolve("self/ns/pid")).toString();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** Whether the first process of this PID namespace is this process, or exits with it. */
    private static boolean endsNamespace() throws IOException {
        long self = ProcessHandle.current().pid();
        if (self == 1) {
            return true;
        }
        return ProcessStat.of(self).filter(entry -> entry.parent() == 1).isPresent()
                && (Boolean.getBoolean("coordctl.first")
                        || MINIMAL_INITS.contains(
                                Files.readString(directory(1).resolve("comm")).strip()));
    }
}
