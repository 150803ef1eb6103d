package dev.coordinator.host.service;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import dev.coordinator.common.io.ShortCommand;
import dev.coordinator.common.io.ShortCommand.CommandOutcome;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The real programs of this host. They run without the caller's environment: {@code DOCKER_HOST} could name another
 * machine, and {@code NOTIFY_SOCKET} is only for coordctl.
 */
public record SystemCommands(Time time) implements HostCommands {

    private static final List<String> FOLDERS =
            List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

    private static final Map<String, String> ENVIRONMENT =
            Map.of("PATH", String.join(":", FOLDERS), "HOME", "/root", "LC_ALL", "C");

    private static final int MAX_SHOWN_ERROR = 400;

    @Override
    public Optional<String> find(String program) {
        return FOLDERS.stream()
                .map(folder -> Path.of(folder).resolve(program))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst();
    }

    @Override
    public String run(Duration limit, List<String> command) throws IOException {
        String program = command.getFirst();
        List<String> words = new ArrayList<>(command);
        words.set(0, find(program).orElseThrow(() -> new IOException(program + " is not installed")));
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().clear();
        builder.environment().putAll(ENVIRONMENT);
        CommandOutcome outcome = ShortCommand.run(builder, limit, time);
        if (outcome.status() != 0) {
            // Compose prints its warnings first, and they would leave no room for the reason.
            String errors = outcome.errors().replaceAll("(?m)^time=\\S+ level=warning .*", "");
            throw new CommandFailedException(ShortCommand.programOf(command), outcome.status(), shortened(errors));
        }
        return outcome.output();
    }

    /** Makes the end of a sentence from the output of a program. */
    public static String shortened(String output) {
        String line = CharMatcher.whitespace().trimAndCollapseFrom(output, ' ');
        return CharMatcher.is('.').trimTrailingFrom(Ascii.truncate(line, MAX_SHOWN_ERROR, "…"));
    }
}
