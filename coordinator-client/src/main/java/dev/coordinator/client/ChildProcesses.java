package dev.coordinator.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.coordinator.client.internal.job.ProcessWatch;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Processes that the tasks and jobs of a membership have left behind, with their descendants. Thread-safe.
 *
 * <p>Linux lists the children of each platform thread. Without that list, only interrupted work leaves processes behind: all
 * children that are younger than it.
 */
final class ChildProcesses {

    private static final Path PROC = Path.of("/proc");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** Linux derives the start of a process from the time of the boot, which it knows in whole seconds. */
    private static final Duration START_TOLERANCE = Duration.ofSeconds(2);

    private final Set<ProcessHandle> processes = ConcurrentHashMap.newKeySet();

    /** Begins to watch the work on this thread. */
    ProcessWatch watch() {
        return new ChildWatch();
    }

    boolean isEmpty() {
        return processes.isEmpty();
    }

    /** Forgets the processes that have ended, and adds the descendants of the others. */
    void refresh() {
        processes.removeIf(ChildProcesses::hasEnded);
        List.copyOf(processes).forEach(process -> process.descendants().forEach(processes::add));
    }

    List<String> names() {
        return processes.stream().map(process -> "the process " + process.pid()).toList();
    }

    /** An orphan stays a zombie in a container whose first process doesn't wait for it. */
    private static boolean hasEnded(ProcessHandle process) {
        return !process.isAlive()
                || read(PROC.resolve(process.pid() + "/status")).contains("\nState:\tZ");
    }

    private static Optional<Path> childrenOfThisThread() {
        if (Thread.currentThread().isVirtual()) {
            return Optional.empty();
        }
        try {
            return Optional.of(PROC.resolve("thread-self/children").toRealPath());
        } catch (IOException notListed) {
            return Optional.empty();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    /** Watch on one run of a task or a job. */
    private final class ChildWatch implements ProcessWatch {

        private final Optional<Path> list = childrenOfThisThread();
        private final List<String> earlier = listed().toList();
        private final Instant begin = Time.system().instant();
        private volatile boolean wasInterrupted;

        @Override
        public void beforeInterrupt() {
            wasInterrupted = true;
            collect();
        }

        @Override
        public void collect() {
            List<ProcessHandle> started = started().toList();
            if (!started.isEmpty()) {
                processes.addAll(started);
                refresh();
            }
        }

        private Stream<ProcessHandle> started() {
            if (list.isEmpty() && wasInterrupted) {
                Instant earliest = begin.minus(START_TOLERANCE);
                return ProcessHandle.current()
                        .children()
                        .filter(child ->
                                child.info().startInstant().orElse(begin).isAfter(earliest));
            }
            return listed().filter(pid -> !earlier.contains(pid))
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream());
        }

        private Stream<String> listed() {
            return list.stream()
                    .flatMap(file -> NUMBER.matcher(read(file)).results())
                    .map(MatchResult::group);
        }
    }
}
