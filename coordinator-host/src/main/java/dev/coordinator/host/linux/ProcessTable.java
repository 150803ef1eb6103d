package dev.coordinator.host.linux;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The processes of this PID namespace at about one moment, read from {@code /proc}. */
public final class ProcessTable {

    private static final Path PROC = Path.of("/proc");

    /** Limits a reading on a host that starts processes all the time. */
    private static final int MAX_LISTINGS = 5;

    private static final AtomicLong READINGS = new AtomicLong();
    private static ProcessTable latest = new ProcessTable(0, Map.of());

    private final long reading;
    private final Map<Long, ProcessStat> byId;

    private ProcessTable(long reading, Map<Long, ProcessStat> byId) {
        this.reading = reading;
        this.byId = byId;
    }

    /**
     * A process, read from {@code /proc/PID/stat}.
     *
     * @param started in ticks of the kernel: a process id may be used again, but not with the same start time
     */
    public record ProcessStat(
            long id, String name, char state, long parent, long group, long session, long threads, long started) {

        /** Returns the process; empty if it has ended. */
        public static Optional<ProcessStat> of(long id) {
            try (InputStream file = new FileInputStream("/proc/" + id + "/stat")) {
                String stat = new String(file.readNBytes(1024), StandardCharsets.ISO_8859_1);
                int endOfName = stat.lastIndexOf(')'); // The name may contain anything.
                if (endOfName < 0) {
                    return Optional.empty();
                }
                String[] fields = stat.substring(endOfName + 2).split(" ", 21);
                return Optional.of(new ProcessStat(
                        id,
                        stat.substring(stat.indexOf('(') + 1, endOfName),
                        fields[0].charAt(0),
                        Long.parseLong(fields[1]),
                        Long.parseLong(fields[2]),
                        Long.parseLong(fields[3]),
                        Long.parseLong(fields[17]),
                        Long.parseLong(fields[19])));
            } catch (IOException ended) {
                return Optional.empty();
            }
        }

        /**
         * Whether the process lives. One that has exited stays in the list as a zombie, until its parent has read its
         * status. So does one whose main thread has exited, although its other threads still work.
         */
        public boolean isAlive() {
            return threads > 1 || (state != 'Z' && state != 'X');
        }

        boolean leadsSession() {
            return id == session;
        }

        public Path file(String fileName) {
            return PROC.resolve(id + "/" + fileName);
        }
    }

    /** Returns a table whose reading began after this call. Jobs that ask at the same time share one. */
    public static ProcessTable read() {
        long before = READINGS.get();
        synchronized (READINGS) {
            if (latest.reading <= before) {
                latest = new ProcessTable(READINGS.incrementAndGet(), readProcesses());
            }
            return latest;
        }
    }

    /** A process may fork and exit between the listing and its reading. So if one has exited, this lists again. */
    private static Map<Long, ProcessStat> readProcesses() {
        Map<Long, ProcessStat> processes = new TreeMap<>();
        boolean mayLackChild = true;
        for (int listing = 0; mayLackChild && listing < MAX_LISTINGS; listing++) {
            mayLackChild = false;
            String[] names = PROC.toFile().list((_, name) -> Character.isDigit(name.charAt(0)));
            for (String name : names == null ? new String[0] : names) {
                long id = Long.parseLong(name);
                if (!processes.containsKey(id)) {
                    Optional<ProcessStat> process = ProcessStat.of(id);
                    process.ifPresent(found -> processes.put(id, found));
                    mayLackChild |= process.filter(ProcessStat::isAlive).isEmpty();
                }
            }
        }
        return processes;
    }

    public Optional<ProcessStat> find(long id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Whether the process is the ancestor itself, or one of its descendants. */
    public boolean descendsFrom(long process, long ancestor) {
        return Stream.iterate(find(process), Optional::isPresent, child -> child.flatMap(stat -> find(stat.parent())))
                .limit(byId.size())
                .flatMap(Optional::stream)
                .anyMatch(stat -> stat.id() == ancestor);
    }

    /** The live processes, by id. */
    public Stream<ProcessStat> live() {
        return byId.values().stream().filter(ProcessStat::isAlive);
    }
}
