package dev.coordinator.host.state;

import com.google.common.base.Strings;
import com.google.common.hash.Hashing;
import dev.coordinator.host.linux.ProcessTable;
import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import dev.coordinator.host.linux.ProgramSessions.ProcessSession;
import java.io.IOException;
import java.io.RandomAccessFile;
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
import java.util.stream.IntStream;

/**
 * Record of the latest program's process group, in the file that its guard keeps locked.
 *
 * <p>It is written before the program may start, and removed when all programs have ended. It need not reach the disk: if
 * the machine dies, so does the program. It is followed by one mark for each live program. A guard removes its mark when no
 * work is left, so a mark in an unlocked file means that the guard was killed.
 *
 * @param group id of the process group and session, which is the id of their first process
 * @param started start time of that process, in ticks of the kernel: a process id may be used again, but not with the
 *     same start time
 * @param bootId boot id of the kernel
 * @param namespace the PID namespace: each container has its own
 * @param endsWithCoordctl whether the namespace, and so every program in it, ends when coordctl does
 * @param writer empty in a record of release 1.2.0 or older, which has no marks
 */
public record ProcessGroupRecord(
        long group, long started, String bootId, String namespace, boolean endsWithCoordctl, Optional<Writer> writer) {

    /**
     * The coordctl process that has written the record. All its programs are younger, and start in its control group.
     *
     * @param controlGroup a hash of that group's name
     */
    record Writer(long started, String controlGroup) {}

    private static final Path PROC = Path.of("/proc");
    private static final Pattern FORMAT = Pattern.compile(
            "([0-9]{1,18}) ([0-9]{1,18}) (\\S+) (\\S+) (true|false)(?: guarded ([0-9]{1,18}) ([0-9a-f]{8}))?");

    /**
     * Length of the text; with its line end it always has this size. It is overwritten in place, so that this
     * works on a full disk.
     */
    private static final int LENGTH = 255;

    /** The text comes before this offset, and the marks from here on. */
    private static final int FIRST_MARK = 128;

    private static final char MARK = '+';

    /** Size in the file. A {@link SessionRecord} may follow. */
    static final int BYTES = LENGTH + 1;

    /** Value if a sandbox hides the boot id or namespace; it counts as unchanged. */
    private static final String UNKNOWN = "unknown";

    /** Init processes of containers that exit when the one process that they started does. */
    private static final Set<String> MINIMAL_INITS =
            Set.of("tini", "docker-init", "podman-init", "dumb-init", "catatonit");

    /** Creates the record of a live process, which leads a session or is about to. */
    public static ProcessGroupRecord of(long process) throws IOException {
        return of(new ProcessSession(process, startOf(process)));
    }

    public static ProcessGroupRecord of(ProcessSession session) throws IOException {
        long self = ProcessHandle.current().pid();
        return new ProcessGroupRecord(
                session.id(),
                session.started(),
                currentBoot(),
                currentNamespace(),
                endsNamespace(),
                Optional.of(new Writer(startOf(self), controlGroupOf(self))));
    }

    private static long startOf(long process) throws IOException {
        return ProcessStat.of(process)
                .orElseThrow(() -> new IOException("process " + process + " has ended"))
                .started();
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
                Boolean.parseBoolean(words.group(5)),
                Optional.ofNullable(words.group(6)).map(start -> new Writer(Long.parseLong(start), words.group(7)))));
    }

    /** Overwrites the record in place, because the file is locked. */
    public void write(Path file) throws IOException {
        String text = group + " " + started + " " + bootId + " " + namespace + " " + endsWithCoordctl
                + writer.map(by -> " guarded " + by.started() + " " + by.controlGroup())
                        .orElse("");
        overwrite(file, 0, Strings.padEnd(text + "\n", FIRST_MARK, ' '));
    }

    public static IntStream markOffsets() {
        return IntStream.range(FIRST_MARK, LENGTH);
    }

    public static void setMark(Path file, int offset, boolean isSet) throws IOException {
        overwrite(file, offset, isSet ? String.valueOf(MARK) : " ");
    }

    private static boolean hasMark(Path file) throws IOException {
        int first = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(MARK, FIRST_MARK);
        return first >= 0 && first < LENGTH;
    }

    /** Gives a new file its final size. */
    static void reserve(Path file) throws IOException {
        if (Files.size(file) == 0) {
            clear(file);
        }
    }

    /** Removes the record, and all that follows it. */
    public static void erase(Path file) throws IOException {
        clear(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(BYTES);
        }
    }

    /** Removes the record and the marks. */
    public static void clear(Path file) throws IOException {
        overwrite(file, 0, "\n" + " ".repeat(LENGTH));
    }

    private static void overwrite(Path file, int offset, String text) throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.seek(offset);
            content.write(text.getBytes(StandardCharsets.ISO_8859_1));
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

    /**
     * Reason why a process of the program may live outside of its group and session; empty if there is none.
     *
     * @param file that of the record, which no guard has locked
     */
    Optional<String> possibleSurvivor(Path file) throws IOException {
        if (!isOfThisBoot() || (writer.isPresent() && !hasMark(file))) {
            return Optional.empty();
        }
        if (!isOfThisNamespace()) {
            return endsWithCoordctl
                    ? Optional.empty()
                    : Optional.of(
                            "The program of an earlier coordctl process was started in another container, and may still run there");
        }
        return writer.isEmpty()
                ? Optional.of("An earlier release of coordctl has not seen the end of its program")
                : possibleDescendant(writer.get())
                        .map(process -> "The guard of an earlier program was killed, and process " + process.id()
                                + " may belong to that program");
    }

    /** systemd kills the guard together with all other processes of a unit. Then the unit has only this new coordctl. */
    private static Optional<ProcessStat> possibleDescendant(Writer earlier) {
        ProcessTable table = ProcessTable.read();
        long self = ProcessHandle.current().pid();
        return table.live()
                .filter(process -> process.started() >= earlier.started() && process.session() != 0)
                .filter(process -> !table.descendsFrom(process.id(), self) && !table.descendsFrom(self, process.id()))
                .filter(process -> controlGroupOf(process.id()).equals(earlier.controlGroup()))
                .findFirst();
    }

    private static String controlGroupOf(long process) {
        try {
            return Hashing.crc32()
                    .hashBytes(Files.readAllBytes(directory(process).resolve("cgroup")))
                    .toString();
        } catch (IOException endedOrNoControlGroups) {
            return "00000000";
        }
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
        } catch (IOException _) {
            return UNKNOWN;
        }
    }

    private static String currentNamespace() {
        try {
            return Files.readSymbolicLink(PROC.resolve("self/ns/pid")).toString();
        } catch (IOException _) {
            return UNKNOWN;
        }
    }

    /** Whether the first process of this PID namespace is this process, or is known to exit with it. */
    private static boolean endsNamespace() {
        long self = ProcessHandle.current().pid();
        if (self == 1) {
            return true;
        }
        return ProcessStat.of(self).filter(entry -> entry.parent() == 1).isPresent()
                && (Boolean.getBoolean("coordctl.first")
                        || ProcessStat.of(1)
                                .filter(init -> MINIMAL_INITS.contains(init.name()))
                                .isPresent());
    }
}
