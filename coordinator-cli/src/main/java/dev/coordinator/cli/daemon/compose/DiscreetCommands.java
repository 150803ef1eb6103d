package dev.coordinator.cli.daemon.compose;

import dev.coordinator.cli.daemon.service.HostCommands;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The commands of a project, whose failures have only our own words in their messages. Those messages reach the cluster, and
 * each of its readers. An error of Compose or Docker can quote any value of the project, and no pattern can tell which is secret.
 */
final class DiscreetCommands implements HostCommands {

    /** A message may name one of these causes. It is then this text that leaves the host, never that of the error. */
    private static final List<String> CAUSES = List.of(
            "port is already allocated",
            "address already in use",
            "name is already in use",
            "no space left on device",
            "pull access denied",
            "executable file not found",
            "failed to mount",
            "no such file or directory",
            "permission denied",
            "connection refused",
            "cannot connect to the docker daemon",
            "dependency failed to start",
            "unhealthy");

    private final HostCommands commands;

    DiscreetCommands(HostCommands commands) {
        this.commands = commands;
    }

    /** Returns the cause of an error in brackets, after a space; or nothing. */
    static String causeIn(String error) {
        String text = error.toLowerCase(Locale.ROOT).replaceAll("name \"[^\"]*\" is", "name is");
        return CAUSES.stream()
                .filter(text::contains)
                .findFirst()
                .map(cause -> " (" + cause + ")")
                .orElse("");
    }

    @Override
    public Time time() {
        return commands.time();
    }

    @Override
    public Optional<String> find(String program) {
        return commands.find(program);
    }

    @Override
    public String run(Duration limit, List<String> command) throws IOException {
        try {
            return commands.run(limit, command);
        } catch (CommandFailedException failure) {
            // systemd doesn't know the values of the project.
            throw command.get(0).equals("systemctl")
                    ? failure
                    : failure.withMessage("a command of Docker has failed" + causeIn(failure.errors()));
        }
    }
}
