package dev.coordinator.host.guard;

import dev.coordinator.host.linux.ProcessTable;
import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Which processes of a program receive HUP, USR1 and USR2. Only members of the first process's group ever do. */
public enum SignalScope {
    /**
     * All but the workers that the signal would kill, and their children. A worker is the child of a process that handles the signal and is no
     * wrapper.
     */
    AUTO,
    /** Only the first process. */
    FIRST,
    GROUP;

    /** These rely on the group's signal to end their child, or their wait for it. */
    private static final Pattern WRAPPER =
            Pattern.compile("(.*/)?(sh|dash|bash|ash|ksh|mksh|zsh|busybox)( \\(deleted\\))?");

    /** Returns the ids of the receivers; empty for the whole group. */
    Optional<List<Long>> receivers(long first, int signal) {
        return switch (this) {
            case AUTO -> withoutWorkers(first, signal);
            case FIRST -> Optional.of(List.of(first));
            case GROUP -> Optional.empty();
        };
    }

    private static Optional<List<Long>> withoutWorkers(long first, int signal) {
        ProcessTable table = ProcessTable.read();
        List<ProcessStat> members =
                table.live().filter(process -> process.group() == first).toList();
        List<ProcessStat> workers = members.stream()
                .filter(process -> !hasSignal(process, "SigCgt|SigBlk|SigIgn", signal))
                .filter(process -> table.find(process.parent())
                        .filter(parent -> parent.group() == first && reloadsItself(parent, signal))
                        .isPresent())
                .toList();
        if (workers.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(members.stream()
                .map(ProcessStat::id)
                .filter(id -> workers.stream().noneMatch(worker -> table.descendsFrom(id, worker.id())))
                .toList());
    }

    private static boolean reloadsItself(ProcessStat process, int signal) {
        return hasSignal(process, "SigCgt|SigBlk", signal)
                && !WRAPPER.matcher(programOf(process)).matches();
    }

    private static String programOf(ProcessStat process) {
        try {
            return Files.readSymbolicLink(process.file("exe")).toString();
        } catch (IOException hidden) {
            return process.name();
        }
    }

    /** Whether one of these masks in the status of the process has the signal. A blocked signal is usually read from a descriptor. */
    private static boolean hasSignal(ProcessStat process, String masks, int signal) {
        try {
            return Pattern.compile("(?m)^(?:" + masks + "):\\s+(\\p{XDigit}+)")
                    .matcher(Files.readString(process.file("status"), StandardCharsets.ISO_8859_1))
                    .results()
                    .anyMatch(mask -> new BigInteger(mask.group(1), 16).testBit(signal - 1));
        } catch (IOException ended) {
            return false;
        }
    }
}
