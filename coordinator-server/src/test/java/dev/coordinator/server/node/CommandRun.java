package dev.coordinator.server.node;

import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * Exit status and output of a server command that ended. It ran in this process, which is quicker than a new one. The
 * log is not part of the output: other tests of this process write to it at any time.
 *
 * @param out what the command printed as its result
 * @param err what it printed as errors and warnings
 */
public record CommandRun(int status, String out, String err) {

    public static CommandRun of(String... arguments) {
        return of(Time.system(), arguments);
    }

    public static CommandRun of(Time time, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = Main.commandLine(time, Map.of())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new CommandRun(status, out.toString(), err.toString());
    }

    /** Errors, then the result. */
    public String output() {
        return err + out;
    }

    /** Appends the output to a file, and returns the exit status. */
    public static int logged(Path log, String... arguments) throws IOException {
        return logged(log, Time.system(), arguments);
    }

    public static int logged(Path log, Time time, String... arguments) throws IOException {
        CommandRun run = of(time, arguments);
        Files.writeString(log, run.output(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return run.status();
    }

    /** The id for a cluster that is restored from this backup. */
    public static String newClusterId(Path backup) {
        return newClusterId(backup, Time.system());
    }

    public static String newClusterId(Path backup, Time time) {
        CommandRun run = of(time, "new-cluster-id", "--restore", backup.toString());
        if (run.status() != ServerExitStatus.OK) {
            throw new AssertionError(run.output());
        }
        return run.out().strip();
    }
}
