package dev.coordinator.spring;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Work that an interrupted run may have left behind: tasks of the application's executors, and child processes. The
 * interrupt has ended only the wait for them. Thread-safe.
 */
final class InterruptedWork {

    /** Linux derives the start of a process from the time of the boot, which it knows in whole seconds. */
    private static final Duration START_TOLERANCE = Duration.ofSeconds(2);

    private final LongSupplier marks;
    private final LongFunction<List<String>> busyExecutors;
    private final Set<ProcessHandle> processes = new HashSet<>();
    private volatile Optional<Instant> firstBegin = Optional.empty();
    private long firstMark;
    private volatile List<String> latest = List.of();

    /** The parameters are {@link ApplicationExecutors#mark} and {@link ApplicationExecutors#busySince}. */
    InterruptedWork(LongSupplier marks, LongFunction<List<String>> busyExecutors) {
        this.marks = marks;
        this.busyExecutors = busyExecutors;
    }

    /** Call it at the begin of each run. */
    long mark() {
        return marks.getAsLong();
    }

    /** Adds a run that is about to be interrupted. Its processes are noted now: one that ends no longer shows its children. */
    synchronized void add(Instant runBegin, long mark) {
        firstMark = firstBegin.isEmpty() ? mark : Math.min(firstMark, mark);
        firstBegin = firstBegin.filter(runBegin::isAfter).or(() -> Optional.of(runBegin));
        noteProcesses(runBegin);
    }

    boolean mayExist() {
        return firstBegin.isPresent();
    }

    /** Returns the names of the executors and processes that may still work for these runs. */
    synchronized List<String> find() {
        firstBegin.ifPresent(begin -> {
            noteProcesses(begin);
            latest = Stream.concat(
                            busyExecutors.apply(firstMark).stream().map(name -> "the executor " + name),
                            processes.stream()
                                    .filter(ProcessHandle::isAlive)
                                    .map(child -> "the process " + child.pid()))
                    .toList();
        });
        return latest;
    }

    /** Returns the last result of {@link #find}, without blocking. */
    List<String> latest() {
        return latest;
    }

    synchronized void clear() {
        firstBegin = Optional.empty();
        latest = List.of();
        processes.clear();
    }

    /** A child that is older than the run belongs to other work. */
    private void noteProcesses(Instant runBegin) {
        ProcessHandle.current()
                .children()
                .filter(child -> child.info().startInstant().orElse(runBegin).isAfter(runBegin.minus(START_TOLERANCE)))
                .flatMap(child -> Stream.concat(Stream.of(child), child.descendants()))
                .forEach(processes::add);
    }
}
