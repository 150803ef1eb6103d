package dev.coordinator.cli.doctor;

import com.google.common.base.Ascii;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Delivery of the problems of a report to the operator's shell command, on its standard input. */
record ShellDelivery(String command, Time time) implements ProblemNotifier.ReportDelivery {

    static final Duration LIMIT = Duration.ofMinutes(1);

    /** So much fits into a pipe, so a command that reads nothing blocks no write. */
    private static final int MAX_CHARACTERS = 16_000;

    @Override
    public void deliver(DoctorReport report) throws IOException, InterruptedException {
        DoctorReport problems = report.onlyProblems();
        // Standard output is for the report of doctor.
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", "exec >&2\n" + command)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("COORDINATOR_SUMMARY", problems.summary());
        builder.environment()
                .put("COORDINATOR_PROBLEMS", Integer.toString(problems.entries().size()));
        String text = Ascii.truncate(String.join("\n", problems.lines(TextLayout.NONE)), MAX_CHARACTERS, "...");
        Process process = builder.start();
        try (OutputStream input = process.getOutputStream()) {
            input.write((text + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException unread) {
            // The command needs no input, or has failed. Its exit status tells which.
        }
        if (!time.await(LIMIT, process::waitFor)) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            throw new IOException("The command of --notify has not ended within " + DurationText.write(LIMIT));
        }
        if (process.exitValue() != 0) {
            throw new IOException("The command of --notify has exited with " + process.exitValue());
        }
    }
}
