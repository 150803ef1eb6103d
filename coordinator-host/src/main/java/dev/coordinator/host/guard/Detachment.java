package dev.coordinator.host.guard;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Separation of a process from the streams of coordctl, so that several jobs can share one log.
 *
 * @param input all of its standard input
 * @param output receives each line of its standard output and standard error
 * @param inheritsVariables false for a process of another user, because coordctl's variables may contain secrets
 * @param errors also receives each line of standard error. The two streams are then separate, so lines may change places
 * @param isSilent whether its output goes to /dev/null instead
 */
public record Detachment(
        String input,
        Consumer<String> output,
        boolean inheritsVariables,
        Optional<Consumer<String>> errors,
        boolean isSilent) {

    /** A longer line is split, so that no job can fill the memory of coordctl. */
    static final int MAX_LINE_BYTES = 16_384;

    private static final Set<String> HARMLESS_VARIABLES = Set.of("PATH", "LANG", "LC_ALL", "TZ");

    public Detachment(String input, Consumer<String> output, boolean inheritsVariables) {
        this(input, output, inheritsVariables, Optional.empty(), false);
    }

    /** For a process whose output is of no interest. */
    public static Detachment silent() {
        return new Detachment("", _ -> {}, true, Optional.empty(), true);
    }

    Detachment copyingErrorsTo(Consumer<String> receiver) {
        return new Detachment(input, output, inheritsVariables, Optional.of(receiver), false);
    }

    void prepare(ProcessBuilder builder) {
        ProcessBuilder.Redirect target = isSilent() ? ProcessBuilder.Redirect.DISCARD : ProcessBuilder.Redirect.PIPE;
        builder.redirectOutput(target).redirectError(target).redirectErrorStream(errors.isEmpty());
        if (!input.isEmpty()) {
            builder.redirectInput(ProcessBuilder.Redirect.PIPE);
        }
        if (!inheritsVariables) {
            builder.environment().keySet().retainAll(HARMLESS_VARIABLES);
        }
    }

    /** Starts to pass input and output. The guard must be waiting for its request. */
    List<OutputPipe> connect(Process process) {
        if (isSilent()) {
            return List.of();
        }
        if (!input.isEmpty()) {
            startThread("job-input", () -> writeInput(process.getOutputStream()));
        }
        List<OutputPipe> pipes = new ArrayList<>(List.of(follow(OutputPipe.of(process, 1, process.getInputStream()))));
        errors.ifPresent(receiver -> pipes.add(new Detachment("", receiver.andThen(output), inheritsVariables)
                .follow(OutputPipe.of(process, 2, process.getErrorStream()))));
        return List.copyOf(pipes);
    }

    private OutputPipe follow(OutputPipe pipe) {
        startThread("job-output", () -> pipe.readWith(this::readLines));
        return pipe;
    }

    private void writeInput(OutputStream stream) {
        try (stream) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException notRead) {
            return; // A job need not read its input.
        }
    }

    void readLines(InputStream stream) {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] chunk = new byte[4096];
        try (stream) {
            for (int count = stream.read(chunk); count >= 0; count = stream.read(chunk)) {
                for (int i = 0; i < count; i++) {
                    add(chunk[i], line);
                }
            }
        } catch (IOException e) {
            output.accept("(The rest of the output can't be read: " + e.getMessage() + ")");
        }
        if (line.size() > 0) {
            pass(line);
        }
    }

    private void add(byte next, ByteArrayOutputStream line) {
        if (next == '\n' || line.size() == MAX_LINE_BYTES) {
            pass(line);
        }
        if (next != '\n') {
            line.write(next);
        }
    }

    private void pass(ByteArrayOutputStream line) {
        output.accept(line.toString(StandardCharsets.UTF_8).stripTrailing());
        line.reset();
    }

    private static void startThread(String name, Runnable task) {
        Thread.ofPlatform().daemon().name(name).start(task);
    }
}
