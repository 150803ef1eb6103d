package dev.coordinator.host.service;

import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The programs with which a host is managed, such as {@code systemctl} and {@code docker}. */
public interface HostCommands {

    /** Time limit of a command that only asks, or only queues a job. */
    Duration QUICK = Duration.ofSeconds(15);

    /** The clock of the host. */
    Time time();

    /** Returns the file of a program, given by its name or its absolute path; empty if this host doesn't have it. */
    Optional<String> find(String program);

    /**
     * Runs a program, and returns its standard output.
     *
     * @throws CommandFailedException if it exits with another status than 0
     * @throws IOException if it is missing or exceeds the time limit
     */
    String run(Duration limit, List<String> command) throws IOException;

    /** The same with the limit {@link #QUICK}. */
    default String run(List<String> command) throws IOException {
        return run(QUICK, command);
    }

    default String run(String... command) throws IOException {
        return run(List.of(command));
    }

    /** Failure that a program has reported itself. Its message has only our own words, so it may leave the host. */
    final class CommandFailedException extends IOException {

        private static final int FIRST_STATUS_OF_SIGNAL = 129;

        private final int status;
        private final String errors;

        public CommandFailedException(String message) {
            super(message);
            this.status = 1;
            this.errors = message;
        }

        public CommandFailedException(String program, int status, String errors) {
            super(program + " has exited with " + status + ErrorCauses.causeIn(errors));
            this.status = status;
            this.errors = errors;
        }

        /** Whether a shell has not found its program, or may not run it. */
        public boolean couldNotRun() {
            return status == 126 || status == 127;
        }

        public boolean wasKilled() {
            return status >= FIRST_STATUS_OF_SIGNAL;
        }

        /** What the program has printed. It must stay on this host. */
        public String errors() {
            return errors;
        }
    }
}
