package dev.coordinator.host.cron;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How many jobs fit into the limit of open files. Each job keeps its lock file open. */
record JobCapacity(long openFiles) {

    /** For Java, the connection, and some runs. */
    private static final int RESERVED_FILES = 64;

    /** A run in progress has its pipes open too. */
    private static final int FILES_PER_RUNNING_JOB = 8;

    private static final Pattern LIMIT = Pattern.compile("Max open files +([0-9]{1,18})");

    /** Java has raised the soft limit to the hard one. */
    static JobCapacity ofThisProcess() {
        try {
            Matcher limit = LIMIT.matcher(Files.readString(Path.of("/proc/self/limits")));
            return new JobCapacity(limit.find() ? Long.parseLong(limit.group(1)) : Long.MAX_VALUE);
        } catch (IOException unknown) {
            return new JobCapacity(Long.MAX_VALUE);
        }
    }

    long jobs() {
        return Math.max(1, openFiles - RESERVED_FILES);
    }

    /** Says what doesn't fit, as a sentence without its full stop; empty if all jobs do. */
    Optional<String> shortageFor(int wanted) {
        return wanted <= jobs()
                ? Optional.empty()
                : Optional.of((wanted - jobs()) + " of " + wanted
                        + " jobs don't run on this host, because its hard limit of open files is "
                        + openFiles + ". Raise it to " + (RESERVED_FILES + (long) FILES_PER_RUNNING_JOB * wanted)
                        + ", with ulimit -n or LimitNOFILE");
    }
}
