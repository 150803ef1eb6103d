package dev.coordinator.host.state;

import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import dev.coordinator.host.linux.ProgramSessions;
import dev.coordinator.host.linux.ProgramSessions.ProcessSession;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Record of the sessions of all live programs, including earlier runs that still work in the background. It is a line that
 * follows the {@link ProcessGroupRecord} in its file.
 */
public final class SessionRecord {

    /** Keeps the file within the first block of the disk. */
    private static final int MAX_SESSIONS = 150;

    private static final Pattern SESSION = Pattern.compile("[0-9]{1,18}:[0-9]{1,18}");

    private SessionRecord() {}

    /** Overwrites the record in place, because the file is locked. Returns whether that has succeeded. */
    public static boolean tryWrite(Path file, List<ProcessSession> sessions) {
        String line = sessions.stream()
                .limit(MAX_SESSIONS)
                .map(ProcessSession::text)
                .collect(Collectors.joining(" ", ProcessGroupRecord.currentPlace() + " ", "\n"));
        byte[] bytes = (sessions.isEmpty() ? "" : line).getBytes(StandardCharsets.ISO_8859_1);
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.seek(ProcessGroupRecord.BYTES);
            content.write(bytes);
            content.setLength((long) ProcessGroupRecord.BYTES + bytes.length);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Live processes of the recorded sessions, if those are of this boot and this PID namespace. */
    static List<Long> liveProcesses(Path file) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        String place = ProcessGroupRecord.currentPlace() + " ";
        if (!text.startsWith(place, ProcessGroupRecord.BYTES)) {
            return List.of();
        }
        List<ProcessSession> sessions = SESSION.matcher(text.substring(ProcessGroupRecord.BYTES + place.length()))
                .results()
                .map(match -> ProcessSession.parse(match.group()))
                .toList();
        return new ProgramSessions(sessions)
                .find().stream().map(ProcessStat::id).toList();
    }
}
