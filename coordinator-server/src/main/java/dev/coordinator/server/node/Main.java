package dev.coordinator.server.node;

import dev.coordinator.server.api.backup.BackupFile.BackupException;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.RaftNode.RaftStartException;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Map;
import picocli.CommandLine;

/** {@code coordinator-server}: one node of a cluster. */
public final class Main {

    private Main() {}

    public static void main(String[] args) {
        System.exit(run(args));
    }

    /** Runs a command and returns the exit status. */
    static int run(String... args) {
        return commandLine(Time.system(), System.getenv()).execute(args);
    }

    /** All commands, with the handling of their errors. */
    static CommandLine commandLine(Time time, Map<String, String> environment) {
        return new CommandLine(new ServerCommand(time, environment))
                .setExecutionExceptionHandler((failed, line, parsed) -> {
                    line.getErr().println("coordinator-server: " + sentence(failed));
                    return statusOf(failed);
                });
    }

    /** The message of a {@link FileSystemException} is only the file name. */
    private static String sentence(Exception failed) {
        return failed instanceof FileSystemException ? failed.toString() : String.valueOf(failed.getMessage());
    }

    private static int statusOf(Exception failed) throws Exception {
        return switch (failed) {
            case ConfigurationException _ -> ServerExitStatus.USAGE;
            case CommandException refusal -> refusal.status();
            case RaftStartException start ->
                start.isDamaged() ? ServerExitStatus.DATA_REFUSED : ServerExitStatus.CANNOT_START;
            case DataDirectoryException _, BackupException _, FileSystemException _ -> ServerExitStatus.DATA_REFUSED;
            case IOException _ -> ServerExitStatus.CANNOT_START;
            default -> throw failed;
        };
    }
}
