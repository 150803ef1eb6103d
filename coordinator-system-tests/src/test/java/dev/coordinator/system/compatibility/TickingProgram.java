package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Process of the program {@code ticks}, whose job {@code tick} is due every second. Python and Go have it. */
final class TickingProgram implements AutoCloseable {

    private final Application process;

    private TickingProgram(Application process) {
        this.process = process;
    }

    /** Its files go into a new folder in {@code parent}. */
    static TickingProgram start(ProgramLanguage language, String pool, String url, Path parent)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(parent, "ticks");
        Launcher launcher = language.build(List.of(), folder);
        List<String> command = new ArrayList<>(launcher.command());
        command.addAll(List.of("ticks", pool, url));
        return new TickingProgram(Application.start(command, launcher.variables(), folder));
    }

    /** Returns those of its runs, in seconds since 1970. */
    List<Long> dueTimes() throws IOException {
        return new ProgramOutput(process.output())
                .events().stream()
                        .filter(event -> event.startsWith("tick "))
                        .map(event -> Long.parseLong(event.substring("tick ".length())))
                        .toList();
    }

    /** Waits for two runs, so that the end of one was recorded. */
    void awaitMoreRuns() throws IOException {
        int earlier = dueTimes().size();
        await("two more runs")
                .untilAsserted(() -> assertThat(dueTimes()).as(process.output()).hasSizeGreaterThan(earlier + 1));
    }

    void awaitOutput(String text) {
        await("the output " + text)
                .untilAsserted(() -> assertThat(process.output()).contains(text));
    }

    /** Sends TERM, and waits for its end. */
    void stop() {
        process.terminate();
        process.awaitExitStatus();
    }

    void kill() {
        process.close();
    }

    @Override
    public void close() {
        kill();
    }
}
