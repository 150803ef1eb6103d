package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.InstalledTools;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Driver of a client in another language, which is a process. */
final class ProcessWrapperDriver implements WrapperDriver {

    enum Language {
        PYTHON,
        NODE,
        GO
    }

    private final Language language;
    private final Process process;
    private final PrintWriter commands;
    private final BufferedReader events;

    ProcessWrapperDriver(Language language, Path temporary) throws IOException, InterruptedException {
        this.language = language;
        ProcessBuilder builder = new ProcessBuilder()
                .directory(Path.of("..", "clients", language.name().toLowerCase(Locale.ROOT))
                        .toFile())
                .redirectErrorStream(true);
        List<String> command = switch (language) {
            case PYTHON -> List.of(InstalledTools.require("python3").toString(), "-B", "-m", "tests.wrapper_driver");
            case NODE -> List.of(InstalledTools.require("node").toString(), "../conformance/wrapper-driver.cjs");
            case GO -> List.of(compileGo(builder, temporary), "-wrapper-driver");
        };
        process = builder.command(command).start();
        commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        events = process.inputReader(StandardCharsets.UTF_8);
    }

    private static String compileGo(ProcessBuilder builder, Path temporary) throws IOException, InterruptedException {
        String program = temporary.resolve("driver").toString();
        ClientsTest.configureGo(builder, temporary);
        Process compiler = builder.command(
                        InstalledTools.require("go").toString(), "test", "-c", "-vet=off", "-o", program)
                .start();
        String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(compiler.waitFor()).as(output).isZero();
        return program;
    }

    @Override
    public List<String> perform(String command) {
        // No interrupt ends the read from a pipe.
        CompletableFuture<Process> answered = new CompletableFuture<>();
        var _ = answered.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(late -> process.destroyForcibly());
        commands.println(command);
        List<String> lines =
                events.lines().takeWhile(line -> !line.equals("done")).toList();
        assertThat(answered.complete(process) && process.isAlive())
                .as("the driver responds: %s", lines)
                .isTrue();
        return lines;
    }

    @Override
    public boolean hasAsynchronousCalls() {
        return language != Language.GO;
    }

    @Override
    public void close() {
        assertThat(process.destroyForcibly().onExit()).succeedsWithin(PATIENCE);
    }
}
