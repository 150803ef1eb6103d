package dev.coordinator.cli.daemon.service;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.time.Time;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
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
public final class SystemCommands implements HostCommands {

    private static final List<String> FOLDERS =
            List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

    private static final Map<String, String> ENVIRONMENT =
            Map.of("PATH", String.join(":", FOLDERS), "HOME", "/root", "LC_ALL", "C");

    private static final int MAX_SHOWN_ERROR = 400;

    private final Time time;

    public SystemCommands(Time time) {
        this.time = time;
    }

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
        String program = command.get(0);
        List<String> words = new ArrayList<>(command);
        words.set(0, find(program).orElseThrow(() -> new IOException(program + " is not installed")));
        ProcessBuilder builder = new ProcessBuilder(words).redirectInput(new File("/dev/null"));
        builder.environment().clear();
        builder.environment().putAll(ENVIRONMENT);
        Process process = builder.start();
        try {
            if (!time.await(limit, process::waitFor)) {
                throw new IOException(program + " has not responded within " + DurationText.write(limit));
            }
            if (process.exitValue() != 0) {
                String error = CharMatcher.whitespace().trimAndCollapseFrom(writtenTo(process.getErrorStream()), ' ');
                throw new CommandFailedException(program + " has exited with " + process.exitValue() + ": "
                        + CharMatcher.is('.').trimTrailingFrom(Ascii.truncate(error, MAX_SHOWN_ERROR, "…")));
            }
            return writtenTo(process.getInputStream());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(program + " was interrupted");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Doesn't wait for the end of the stream, because a daemon that the program has started may keep it open. */
    private static String writtenTo(InputStream stream) throws IOException {
        return new String(stream.readNBytes(stream.available()), StandardCharsets.UTF_8);
    }
}
