package dev.coordinator.client;

import dev.coordinator.client.Run.Interruption;
import dev.coordinator.client.internal.job.ProcessWatch;
import dev.coordinator.time.Time;
import dev.coordinator.v1.JobRequests;
import dev.coordinator.v1.RunsAtStop;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Gate for the runs of a membership: decides whether one may begin, when one is interrupted, and how long a move of the lease
 * waits. These are rules 6 to 8 of {@code docs/reference/job-protocol.md}. Thread-safe.
 */
final class RunGate {

    private static final BackgroundLog LOG = new BackgroundLog(RunGate.class);

    private final String instance;
    private final Supplier<Optional<Epoch>> startable;
    private final ChildProcesses children;
    private final Time time;
    private final Runnable wake;
    private final SequencedSet<Run> running = new LinkedHashSet<>();

    /** The runs that were in progress when the move began; empty without a move. */
    private Optional<Set<Run>> beforeMove = Optional.empty();

    private JobRequests requests = JobRequests.getDefaultInstance();
    private boolean isOpen = true;
    private volatile boolean isPlatformShuttingDown;
    private Optional<Doubt> doubt = Optional.empty();

    /** A run has thrown after its interrupt, so its statement may still run on a server. */
    private record Doubt(String name, long sinceNanos) {}

    /**
     * @param startable the epoch that is held, unless its work must stop. It is empty before a stop looks for runs
     * @param wake lets the event loop look at the runs again
     */
    RunGate(String instance, Supplier<Optional<Epoch>> startable, ChildProcesses children, Time time, Runnable wake) {
        this.instance = instance;
        this.startable = startable;
        this.children = children;
        this.time = time;
        this.wake = wake;
    }

    /** Returns the epoch in which a run would begin now. None begins beside a run of an earlier epoch. */
    synchronized Optional<Epoch> admitted() {
        if (isPlatformShuttingDown || (beforeMove.isPresent() && !delaysMove())) {
            return Optional.empty();
        }
        return startable
                .get()
                .filter(epoch -> running.isEmpty() || running.getFirst().epoch().equals(epoch));
    }

    /** The same for the run of a scheduled job. */
    synchronized Optional<Epoch> admittedForJobs() {
        return isOpen ? admitted() : Optional.empty();
    }

    /** Begins a run on this thread, if this epoch admits it. */
    Optional<Run> begin(Epoch epoch, Run.RunSubject subject) {
        ProcessWatch watch = children.watch();
        synchronized (this) {
            Optional<Epoch> admitted = subject.due().isPresent() ? admittedForJobs() : admitted();
            if (admitted.filter(epoch::equals).isEmpty()) {
                return Optional.empty();
            }
            Run run = new Run(subject, epoch, time.nanoTime(), watch, this::remove);
            running.add(run);
            subject.timeLimit().ifPresent(_ -> wake.run());
            return Optional.of(run);
        }
    }

    ProcessWatch watchProcesses() {
        return children.watch();
    }

    private synchronized void remove(Run run) {
        running.remove(run);
        if (run.wasInterrupted() && run.failure().isPresent()) {
            now().ifPresent(nanos -> doubt = Optional.of(new Doubt(run.subject().name(), nanos)));
        }
        if (beforeMove.isPresent() || startable.get().isEmpty()) {
            wake.run();
        }
    }

    private OptionalLong now() {
        try {
            return OptionalLong.of(time.nanoTime());
        } catch (UncheckedIOException e) {
            return OptionalLong.empty(); // Without a clock, no lease is released.
        }
    }

    synchronized void setOpen(boolean opens) {
        isOpen = opens;
        wake.run();
    }

    void beginShutdownOfPlatform() {
        isPlatformShuttingDown = true;
        running().forEach(Run::beginShutdownOfPlatform);
    }

    boolean isPlatformShuttingDown() {
        return isPlatformShuttingDown;
    }

    /** @param isMoving whether the cluster asks this primary to stop, or to hold its runs */
    synchronized void follow(boolean isMoving, JobRequests latest) {
        requests = latest;
        beforeMove = isMoving ? beforeMove.or(() -> Optional.of(Set.copyOf(running))) : Optional.empty();
    }

    /** Whether the work and other runs continue in spite of the move. */
    synchronized boolean delaysMove() {
        if (isUrgent()) {
            return false;
        }
        return requests.getGivesWay()
                ? !running.isEmpty()
                : !Collections.disjoint(running, beforeMove.orElse(Set.of()));
    }

    /** Whether the work of this epoch continues, also while a move waits for runs. */
    boolean mayWork(Epoch epoch) {
        return startable.get().filter(epoch::equals).isPresent();
    }

    /** Whether a move waits for earlier runs, unless this is the thread of a run that it has admitted since. */
    synchronized boolean asksToEnd() {
        Set<Run> awaited = beforeMove.orElse(Set.of());
        return requests.getRunsAtStop() == RunsAtStop.RUNS_AT_STOP_FINISH
                && !requests.getGivesWay()
                && delaysMove()
                && running.stream().filter(Run::isOnCurrentThread).allMatch(awaited::contains);
    }

    private boolean isUrgent() {
        return requests.getRunsAtStop() == RunsAtStop.RUNS_AT_STOP_INTERRUPT;
    }

    /** Interrupts each run that must stop. */
    void interruptOverdue(Optional<Epoch> held) {
        for (Run run : running()) {
            causeToInterrupt(run, held)
                    .filter(run::interrupt)
                    .ifPresent(cause -> LOG.log(
                            Level.WARNING,
                            "{0} epoch={1} interrupted the job {2}, because {3}",
                            instance,
                            run.epoch(),
                            run.subject().name(),
                            cause.text));
        }
    }

    private synchronized Optional<Interruption> causeToInterrupt(Run run, Optional<Epoch> held) {
        if (held.filter(run.epoch()::equals).isEmpty()) {
            return Optional.of(Interruption.LEASE_ENDED);
        }
        if (run.timeLeft(time.nanoTime()).filter(left -> !left.isPositive()).isPresent()) {
            return Optional.of(Interruption.TIME_LIMIT);
        }
        Run.RunSubject subject = run.subject();
        boolean isStopped = requests.getStopsList().stream()
                .anyMatch(stop -> stop.getJob().equals(subject.name())
                        && subject.due().equals(OptionalLong.of(stop.getDue().getSeconds())));
        if (isStopped) {
            return Optional.of(Interruption.OPERATOR);
        }
        return isUrgent() ? Optional.of(Interruption.URGENT_MOVE) : Optional.empty();
    }

    /** Returns the name of a run that has thrown after its interrupt, within the length of a lease. */
    synchronized Optional<String> doubtedRun(Duration leaseLength) {
        return doubt.filter(latest -> time.since(latest.sinceNanos()).compareTo(leaseLength) < 0)
                .map(Doubt::name);
    }

    /** Returns the runs in progress, the oldest first. */
    synchronized List<Run> running() {
        return List.copyOf(running);
    }

    /** Completes when the runs that are in progress now have ended. */
    CompletableFuture<Void> allEnded() {
        return CompletableFuture.allOf(running().stream().map(Run::ended).toArray(CompletableFuture<?>[]::new));
    }
}
