package dev.coordinator.host.guard;

import dev.coordinator.host.linux.SystemTool;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Specification of a process to start.
 *
 * @param command the program and its arguments
 * @param environment in addition to the variables of this process
 * @param stopSignal asks the process to stop; empty: TERM, or INT or QUIT if that is what ends coordctl
 * @param input whether it inherits standard input; otherwise its input is empty
 * @param detachment empty: the process shares the streams and variables of coordctl
 * @param login empty: the process has the user and the directory of coordctl
 * @param service present: there is no command, and systemd or a container engine starts the processes
 */
public record ProcessSpec(
        List<String> command,
        Map<String, String> environment,
        Optional<String> stopSignal,
        boolean input,
        Optional<Detachment> detachment,
        Optional<Login> login,
        Daemons daemons,
        Optional<GuardedService> service) {

    private static final String LINE = "COORDCTL_LINE";

    /** Names the job, if the process is a line of a crontab. */
    public static final String JOB_VARIABLE = "COORDINATOR_JOB";

    public ProcessSpec {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }

    public ProcessSpec(
            List<String> command, Map<String, String> environment, Optional<String> stopSignal, boolean input) {
        this(
                command,
                environment,
                stopSignal,
                input,
                Optional.empty(),
                Optional.empty(),
                Daemons.UNDECLARED,
                Optional.empty());
    }

    /**
     * Variables that identify the instance, for every process that is started for it.
     *
     * @param tokenFile file of the signed fencing token, if one was requested
     */
    public static Map<String, String> instanceEnvironment(String pool, String instance, Optional<Path> tokenFile) {
        Map<String, String> variables =
                new TreeMap<>(Map.of("COORDINATOR_POOL", pool, "COORDINATOR_INSTANCE", instance));
        tokenFile.ifPresent(file -> variables.put("COORDINATOR_TOKEN_FILE", file.toString()));
        return variables;
    }

    /** A job of a crontab. */
    public static ProcessSpec job(
            List<String> command, Map<String, String> environment, Detachment streams, Login login, Daemons daemons) {
        return new ProcessSpec(
                command,
                environment,
                Optional.empty(),
                false,
                Optional.of(streams),
                Optional.of(login),
                daemons,
                Optional.empty());
    }

    /**
     * A service or container.
     *
     * @param environment the variables for its gate
     */
    public static ProcessSpec of(GuardedService service, Map<String, String> environment) {
        return new ProcessSpec(
                List.of(),
                environment,
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Daemons.STOP,
                Optional.of(service));
    }

    /** A command line for the shell. */
    public static ProcessSpec shellCommand(String line, Map<String, String> environment) {
        return new ProcessSpec(List.of(SystemTool.SH.path(), "-c", line), environment, Optional.empty(), false);
    }

    /** Moves the line of a {@link #shellCommand} into the environment, where {@code pgrep -f} doesn't find it. */
    public ProcessSpec withHiddenLine() {
        List<String> shell = List.of(command.getFirst(), "-c", "eval \"unset " + LINE + "; $" + LINE + "\"");
        return new ProcessSpec(shell, environment, stopSignal, input, detachment, login, daemons, service)
                .with(LINE, command.getLast());
    }

    /** Adds the variables for the epoch of a lease, and the reason for the start. */
    public ProcessSpec forLease(String epoch, String reason) {
        return with("COORDINATOR_EPOCH", epoch).with("COORDINATOR_REASON", reason);
    }

    public ProcessSpec with(String variable, String value) {
        return with(Map.of(variable, value));
    }

    public ProcessSpec with(Map<String, String> variables) {
        Map<String, String> more = new TreeMap<>(environment);
        more.putAll(variables);
        return new ProcessSpec(command, more, stopSignal, input, detachment, login, daemons, service);
    }

    public ProcessSpec withDaemons(Daemons declaration) {
        return new ProcessSpec(command, environment, stopSignal, input, detachment, login, declaration, service);
    }

    ProcessSpec withStopSignal(String signal) {
        return new ProcessSpec(command, environment, Optional.of(signal), input, detachment, login, daemons, service);
    }

    public ProcessSpec detachedBy(Detachment streams) {
        return new ProcessSpec(command, environment, stopSignal, input, Optional.of(streams), login, daemons, service);
    }

    /** The command as the user has written it. The line of a crontab is the last argument of its shell. */
    public String commandText() {
        return login.isPresent() ? command.getLast() : String.join(" ", command);
    }

    /** Values in which the directories of its scripts may be named. */
    public List<String> variableValues() {
        List<String> values = new ArrayList<>();
        Stream.of("PATH", "HOME").map(System::getenv).filter(Objects::nonNull).forEach(values::add);
        values.addAll(environment.values());
        login.ifPresent(job -> values.addAll(job.variables().values()));
        return values;
    }

    /** Also passes each line of standard error to the receiver, if the process has streams of its own. */
    public ProcessSpec copyingErrorsTo(Consumer<String> receiver) {
        return detachment
                .map(streams -> detachedBy(streams.copyingErrorsTo(receiver)))
                .orElse(this);
    }
}
