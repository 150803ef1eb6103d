package dev.coordinator.host.guard;

import dev.coordinator.host.linux.ProgramSessions.ProcessSession;
import dev.coordinator.host.state.ProcessGroupRecord;
import dev.coordinator.host.state.SessionRecord;
import dev.coordinator.host.state.StateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Writer of the file {@code .program} in a {@link StateDirectory}, by which the next incarnation finds the processes of this
 * one. For one thread.
 */
public final class ProgramRecords {

    /** Programs that find no mark of their own share the last one. Their guards leave it to coordctl to remove that. */
    private static final int SHARED_MARK =
            ProcessGroupRecord.markOffsets().max().orElseThrow();

    private final Path file;

    /** The offset of each live program's mark. */
    private final Map<GuardedProcess, Integer> marks = new HashMap<>();

    private Optional<GuardedProcess> notYetRecorded = Optional.empty();
    private List<ProcessSession> recordedSessions = List.of();

    public ProgramRecords(Path file) {
        this.file = file;
    }

    /** Records a guard before its program may start, and tells it to lock the file. */
    public void add(GuardedProcess program, GuardRequest request) throws IOException {
        Set<Integer> taken = Set.copyOf(marks.values());
        int offset = ProcessGroupRecord.markOffsets()
                .filter(candidate -> !taken.contains(candidate))
                .findFirst()
                .orElse(SHARED_MARK);
        ProcessGroupRecord.of(program.guardId()).write(file);
        ProcessGroupRecord.setMark(file, offset, true);
        marks.put(program, offset);
        notYetRecorded = Optional.of(program);
        request.addLock(file, offset == SHARED_MARK ? 0 : offset);
    }

    /** Records the sessions that the guards have reported, and removes programs that have ended. */
    public void update() {
        try {
            recordFirstProcess();
            removeEnded();
        } catch (IOException _) {
            return; // Tried again with the next call. Until then, the marks deny the next incarnation a quick restart.
        }
        List<ProcessSession> sessions = marks.keySet().stream()
                .flatMap(program -> program.sessions().stream())
                .toList();
        if (!sessions.equals(recordedSessions) && SessionRecord.tryWrite(file, sessions)) {
            recordedSessions = sessions;
        }
    }

    private void recordFirstProcess() throws IOException {
        Optional<ProcessSession> first =
                notYetRecorded.filter(GuardedProcess::hasLiveProcess).flatMap(GuardedProcess::firstSession);
        if (first.isPresent()) {
            ProcessGroupRecord.of(first.get()).write(file);
            notYetRecorded = Optional.empty();
        }
    }

    private void removeEnded() throws IOException {
        for (Map.Entry<GuardedProcess, Integer> mark : Map.copyOf(marks).entrySet()) {
            if (mark.getKey().hasLiveProcess()) {
                continue;
            }
            if (marks.size() == 1) {
                ProcessGroupRecord.clear(file);
            } else if (Collections.frequency(marks.values(), mark.getValue()) == 1) {
                ProcessGroupRecord.setMark(file, mark.getValue(), false);
            }
            marks.remove(mark.getKey());
        }
    }
}
