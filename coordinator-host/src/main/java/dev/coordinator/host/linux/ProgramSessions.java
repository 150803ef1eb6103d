package dev.coordinator.host.linux;

import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sessions in which a guard has seen work, and those that their processes have started since. This is all that is known of
 * a program whose guard was killed. For one thread.
 */
public final class ProgramSessions {

    private final Set<ProcessSession> known;

    /**
     * A session.
     *
     * @param started start time of its leader; 0 if that had exited when the session was found
     */
    public record ProcessSession(long id, long started) {

        public static ProcessSession parse(String text) {
            int colon = text.indexOf(':');
            return new ProcessSession(
                    Long.parseLong(text.substring(0, colon)), Long.parseLong(text.substring(colon + 1)));
        }

        /** The kernel gives the id of a session to a new process only after the session has ended. */
        boolean wasReplacedIn(ProcessTable table) {
            return table.find(id)
                    .filter(leader -> leader.isAlive() && leader.started() != started)
                    .isPresent();
        }

        public String text() {
            return id + ":" + started;
        }
    }

    public ProgramSessions(Collection<ProcessSession> sessions) {
        this.known = new HashSet<>(sessions);
    }

    /** Returns the live processes. It remembers new sessions, because a signal may end the parents of their leaders. */
    public List<ProcessStat> find() {
        if (known.isEmpty()) {
            return List.of();
        }
        ProcessTable table = ProcessTable.read();
        known.removeIf(session -> session.wasReplacedIn(table));
        List<ProcessStat> members = membersIn(table);
        while (known.addAll(sessionsStartedBy(members, table))) {
            members = membersIn(table);
        }
        return members;
    }

    private List<ProcessStat> membersIn(ProcessTable table) {
        Set<Long> ids = known.stream().map(ProcessSession::id).collect(Collectors.toSet());
        return table.live().filter(process -> ids.contains(process.session())).toList();
    }

    private static List<ProcessSession> sessionsStartedBy(List<ProcessStat> parents, ProcessTable table) {
        Set<Long> ids = parents.stream().map(ProcessStat::id).collect(Collectors.toSet());
        return table.live()
                .filter(process -> process.leadsSession() && ids.contains(process.parent()))
                .map(leader -> new ProcessSession(leader.id(), leader.started()))
                .toList();
    }
}
