package dev.coordinator.host.guard;

import com.google.common.base.Splitter;
import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import dev.coordinator.host.linux.ProgramSessions.ProcessSession;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is known about a program from the reports of its guard, which {@code src/main/c/README.md} lists. It sends nothing
 * and signals no process. The lock of its {@link GuardedProcess} protects it.
 */
final class GuardedState {

    private static final int STATUS_KILLED = 137;

    enum ProgramPhase {
        STARTING,
        /** The first process lives. */
        RUNNING,
        /** Only other processes of the program live. */
        BACKGROUND,
        ENDED
    }

    /** What still ran when the guard began to stop the program. */
    enum StoppedPart {
        NOTHING,
        LEFTOVERS,
        PROGRAM
    }

    private final long guardId;

    private ProgramPhase phase = ProgramPhase.STARTING;
    private long supervisingProcess;
    private Optional<ProcessSession> firstSession = Optional.empty();
    private List<ProcessSession> sessions = List.of();
    private int status = STATUS_KILLED;
    private StoppedPart stopped = StoppedPart.NOTHING;
    private boolean hasLostGuard;
    private GuardKills kills = GuardKills.NONE;
    private Optional<String> startFailure = Optional.empty();

    /** @param guardId the outer process of the guard */
    GuardedState(long guardId) {
        this.guardId = guardId;
        this.supervisingProcess = guardId;
    }

    void note(String word, String value) {
        switch (word) {
            case "guard" -> supervisingProcess = Long.parseLong(value);
            case "started" -> noteStart(Long.parseLong(value));
            case "failed" -> startFailure = Optional.of(value);
            case "sessions" ->
                sessions = Splitter.on(' ')
                        .omitEmptyStrings()
                        .splitToStream(value)
                        .map(ProcessSession::parse)
                        .toList();
            case "exited" -> {
                noteOutcome(value);
                phase = ProgramPhase.BACKGROUND;
            }
            case "lost" -> {
                hasLostGuard = true;
                supervisingProcess = guardId;
            }
            case "killed" -> kills = kills.with(value);
            case "ended" -> noteOutcome(value);
            default -> throw new IllegalStateException("unknown report of the guard: " + word);
        }
    }

    private void noteStart(long first) {
        long started = ProcessStat.of(first).map(ProcessStat::started).orElse(0L);
        firstSession = Optional.of(new ProcessSession(first, started));
        phase = ProgramPhase.RUNNING;
    }

    /** Once the first process has exited, its status stands, and only leftovers can be stopped. */
    private void noteOutcome(String value) {
        List<String> words = Splitter.on(' ').splitToList(value);
        if (phase != ProgramPhase.BACKGROUND) {
            status = Integer.parseInt(words.get(0));
        }
        if (!words.get(1).equals("nothing")) {
            noteStop(words.get(1).equals("program"));
        }
    }

    private void noteStop(boolean ofProgram) {
        if (stopped == StoppedPart.NOTHING) {
            stopped = ofProgram && phase != ProgramPhase.BACKGROUND ? StoppedPart.PROGRAM : StoppedPart.LEFTOVERS;
        }
    }

    /** Notes that both processes of the guard have died, so that coordctl stops what they have started. */
    void noteDeadGuard() {
        hasLostGuard = firstSession.isPresent();
        noteStop(true);
    }

    void noteEnd() {
        phase = ProgramPhase.ENDED;
    }

    GuardKills kills() {
        return kills;
    }

    ProgramPhase phase() {
        return phase;
    }

    long supervisingProcess() {
        return supervisingProcess;
    }

    Optional<ProcessSession> firstSession() {
        return firstSession;
    }

    /** The sessions that are known to have work. */
    List<ProcessSession> sessions() {
        return Stream.concat(
                        firstSession.stream(),
                        sessions.stream()
                                .filter(other -> firstSession.stream().noneMatch(first -> first.id() == other.id())))
                .toList();
    }

    int status() {
        return status;
    }

    StoppedPart stopped() {
        return stopped;
    }

    boolean hasLostGuard() {
        return hasLostGuard;
    }

    Optional<String> startFailure() {
        return startFailure;
    }
}
