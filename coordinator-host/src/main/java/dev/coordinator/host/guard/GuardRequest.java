package dev.coordinator.host.guard;

import dev.coordinator.host.linux.InheritedProcessState;
import dev.coordinator.host.linux.Signals;
import dev.coordinator.host.linux.SystemTool;
import dev.coordinator.host.service.ServicePlan;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The commands that tell a guard what to run, up to {@code start}. {@code src/main/c/README.md} describes them. */
public final class GuardRequest {

    private final ByteArrayOutputStream commands = new ByteArrayOutputStream();
    private final Optional<Login.UserIds> otherUser;

    /**
     * Describes a process.
     *
     * @param stopTime how long it may take to stop after coordctl has died
     */
    public GuardRequest(ProcessSpec spec, Duration stopTime) {
        otherUser = spec.login().flatMap(Login::otherUser);
        InheritedProcessState.rawArguments(spec.command()).forEach(argument -> add("argument", argument));
        add("bash", SystemTool.BASH.path());
        InheritedProcessState.ignoredSignals()
                // As under cron: the guard takes a process that ignores INT and QUIT for one that & has started.
                .filter(signal -> spec.login().isEmpty() || signal != Signals.number("QUIT"))
                .forEach(signal -> add("ignore", Integer.toString(signal)));
        InheritedProcessState.openFilesLimit().ifPresent(limit -> add("open-files", limit));
        if (InheritedProcessState.hasOomScoreOfUnit()) {
            add("oom-score", "0");
        }
        spec.login().ifPresent(this::addLogin);
        if (spec.daemons() != Daemons.UNDECLARED) {
            add("daemons", spec.daemons().word());
        }
        add("stop-signal", Integer.toString(Signals.number(spec.stopSignal().orElse("TERM"))));
        add("stop-time", Long.toString(StopTimeBudget.hundredths(stopTime)));
    }

    /**
     * Describes a service.
     *
     * @param firstStop the command that stops a container, or the sockets of a service; may be empty
     * @param unitStop the command that lets systemd stop it
     * @param lastStop the command that removes its addresses; may be empty
     * @param variables for its gate
     */
    public GuardRequest(
            ServicePlan service,
            List<String> firstStop,
            List<String> unitStop,
            List<String> lastStop,
            String notifySocket,
            List<String> variables,
            Duration stopTime) {
        otherUser = Optional.empty();
        add("gate", service.gate().folder());
        service.cgroups().forEach(cgroup -> add("cgroup", cgroup.toString()));
        firstStop.forEach(word -> add("first-stop", word));
        unitStop.forEach(word -> add("unit-stop", word));
        lastStop.forEach(word -> add("last-stop", word));
        add("notify-socket", notifySocket);
        add("main-process", Long.toString(ProcessHandle.current().pid()));
        variables.forEach(variable -> add("variable", variable));
        add("stop-time", Long.toString(StopTimeBudget.hundredths(stopTime)));
    }

    /** Returns the whole request, with deadlines that have passed. */
    byte[] forBackstop() throws IOException {
        add("start", "0 0");
        return complete();
    }

    private void addLogin(Login login) {
        new TreeMap<>(login.variables()).forEach((name, value) -> add("variable", name + "=" + value));
        add(login.requiresDirectory() ? "directory" : "optional-directory", login.directory());
    }

    /** Lets the guard lock the file, and remove its mark there when no work is left. */
    void addLock(Path file, int markOffset) {
        add("lock", file.toString());
        add("mark", Integer.toString(markOffset));
    }

    /** Returns the commands. Call it once, on a thread that may wait for the lookup of the user. */
    byte[] complete() throws IOException {
        if (otherUser.isPresent()) {
            add("user", String.join(" ", otherUser.get().lookUp()));
        }
        return commands.toByteArray();
    }

    private void add(String word, String value) {
        add(word, InheritedProcessState.encode(value));
    }

    private void add(String word, byte[] value) {
        commands.writeBytes(InheritedProcessState.encode(word + " "));
        commands.writeBytes(value);
        commands.write(0);
    }
}
