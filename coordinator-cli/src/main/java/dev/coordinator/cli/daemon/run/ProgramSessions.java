package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.daemon.run.ProcessTable.ProcessStat;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The sessions whose processes belong to one program. Safe for use by any thread.
 *
 * <p>The program starts in a session of its own. {@code su -c}, {@code runuser}, {@code sudo} and {@code setsid -w} start
 * further sessions and wait for them. A daemon starts one too, but its parent exits. So a session belongs to the program
 * while its leader is the child of one of the program's processes. It is <em>kept</em>, and then belongs to the program
 * until it is empty, in four cases:
 *
 * <ul>
 * <li>The program is being stopped, which ends that parent.
 * <li>Its parent was seen {@linkplain #waitsForSession waiting for it}.
 * <li>It contains {@linkplain #isLeftBehindBySu what a command under su has left in the background}.
 * <li>The program {@linkplain CommandInspection disguises work as a daemon}, and has started a process in it.
 * </ul>
 *
 * <p>{@code watchdog.sh} applies the first rule itself, and receives the other sessions from coordctl.
 */
final class ProgramSessions {

    private static final Set<String> WAITING_COMMANDS = Set.of("su", "runuser", "sudo", "setsid");

    /** Programs whose child leads a session only if it was started with {@code setsid}, or has called that itself. */
    private static final Set<String> SHELLS_AND_WRAPPERS =
            Set.of("sh", "dash", "bash", "ash", "ksh", "mksh", "zsh", "busybox", "flock", "timeout", "time");

    /** su, runuser and sudo set this variable. A daemon that changes its user by itself has inherited root's. */
    private static final Pattern OTHER_LOGIN = Pattern.compile("\0LOGNAME=(?!root\0)");

    /** INT and QUIT, which a shell lets a command ignore if it starts that with {@code &}. */
    private static final long BACKGROUND_SIGNALS = 0b110;

    private final ProcessSession first;
    private final Predicate<ProcessStat> descendsAsOtherUser;
    private final Predicate<ProcessStat> isDisguisedWork;
    private final Set<ProcessSession> kept = new LinkedHashSet<>();

    /**
     * A session.
     *
     * @param started start time of its leader; 0 if that had exited when the session was found
     */
    record ProcessSession(long id, long started) {

        static ProcessSession parse(String text) {
            int colon = text.indexOf(':');
            return new ProcessSession(
                    Long.parseLong(text.substring(0, colon)), Long.parseLong(text.substring(colon + 1)));
        }

        /** The kernel gives the id of a session to a new process only after the session has ended. */
        boolean wasReplacedIn(ProcessTable table) {
            return table.find(id).filter(leader -> leader.started() != started).isPresent();
        }

        String text() {
            return id + ":" + started;
        }
    }

    /** Creates the sessions of a program whose orphans can't be recognized. */
    ProgramSessions(ProcessSession first) {
        this(first, orphan -> false, process -> false);
    }

    /**
     * Creates the sessions of a program.
     *
     * @param descendsAsOtherUser whether an orphan was started by the program, and runs as another user than that
     * @param isDisguisedWork whether a process belongs to the program even if it looks like a daemon
     */
    ProgramSessions(
            ProcessSession first, Predicate<ProcessStat> descendsAsOtherUser, Predicate<ProcessStat> isDisguisedWork) {
        this.isDisguisedWork = isDisguisedWork;
        this.first = first;
        this.descendsAsOtherUser = descendsAsOtherUser;
        kept.add(first);
    }

    ProcessSession first() {
        return first;
    }

    synchronized List<ProcessSession> kept() {
        return List.copyOf(kept);
    }

    synchronized void keep(ProcessSession session) {
        kept.add(session);
    }

    /** Returns the live processes of the program, and updates the kept sessions. */
    List<ProcessStat> find() {
        return find(false);
    }

    /** Like {@link #find()}, before a signal: it keeps all sessions, because the signal may end their parents. */
    List<ProcessStat> findToStop() {
        return find(true);
    }

    private synchronized List<ProcessStat> find(boolean keepsAll) {
        ProcessTable table = ProcessTable.read();
        kept.removeIf(session -> session.wasReplacedIn(table));
        Set<Long> sessions = kept.stream().map(ProcessSession::id).collect(Collectors.toCollection(HashSet::new));
        table.live()
                .filter(process -> !sessions.contains(process.session()) && isOrphanedWork(process, table))
                .toList()
                .forEach(process -> {
                    sessions.add(process.session());
                    kept.add(new ProcessSession(
                            process.session(),
                            table.find(process.session())
                                    .map(ProcessStat::started)
                                    .orElse(0L)));
                });
        addAttached(sessions, table, keepsAll);
        List<ProcessStat> live = table.live()
                .filter(process -> sessions.contains(process.session()))
                .toList();
        // The first session doesn't exist until its first process has created it.
        kept.removeIf(
                session -> table.find(session.id()).filter(ProcessStat::isAlive).isEmpty()
                        && live.stream().noneMatch(process -> process.session() == session.id()));
        return live;
    }

    private void addAttached(Set<Long> sessions, ProcessTable table, boolean keepsAll) {
        List<ProcessStat> leaders =
                table.live().filter(ProcessStat::leadsSession).toList();
        for (boolean hasGrown = true; hasGrown; ) {
            hasGrown = false;
            for (ProcessStat leader : leaders) {
                Optional<ProcessStat> parent =
                        table.find(leader.parent()).filter(process -> sessions.contains(process.session()));
                if (parent.isPresent() && sessions.add(leader.session())) {
                    hasGrown = true;
                    if (keepsAll || waitsForSession(parent.get(), leader)) {
                        kept.add(new ProcessSession(leader.id(), leader.started()));
                    }
                }
            }
        }
    }

    /**
     * {@code setsid -f} never sleeps: it exits at once. {@code setsid -w} forks only if it leads its process group.
     * Otherwise it becomes the command, and the shell waits in its place.
     */
    private static boolean waitsForSession(ProcessStat parent, ProcessStat leader) {
        return parent.state() == 'S'
                && (WAITING_COMMANDS.contains(parent.name())
                        || (SHELLS_AND_WRAPPERS.contains(parent.program()) && !ignoresBackgroundSignals(leader)));
    }

    private boolean isOrphanedWork(ProcessStat process, ProcessTable table) {
        return process.started() >= first.started()
                && process.session() != 0
                && (isDisguisedWork.test(process) || isLeftBehindBySu(process, table))
                && table.live()
                        .noneMatch(other -> other.session() == process.session() && other.started() < first.started());
    }

    /** {@code su -c 'work &'} ends too soon to be seen. It leaves a process of another user in a session without a leader. */
    private boolean isLeftBehindBySu(ProcessStat process, ProcessTable table) {
        return table.find(process.session()).filter(ProcessStat::isAlive).isEmpty()
                && descendsAsOtherUser.test(process)
                && !isDaemon(process);
    }

    /**
     * A daemon that forks twice has no session leader either. It must show all three signs, because work that is taken
     * for a daemon can run on two hosts. The signals alone prove nothing: {@code timeout} and Node.js reset them.
     */
    private static boolean isDaemon(ProcessStat process) {
        return !ignoresBackgroundSignals(process)
                && process.link("cwd").equals("/")
                && !OTHER_LOGIN.matcher(process.environment()).find();
    }

    private static boolean ignoresBackgroundSignals(ProcessStat process) {
        return (process.ignoredSignals() & BACKGROUND_SIGNALS) == BACKGROUND_SIGNALS;
    }
}
