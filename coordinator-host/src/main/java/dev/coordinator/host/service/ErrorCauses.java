package dev.coordinator.host.service;

import com.google.common.base.Throwables;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The causes of errors that may leave the host. What another program prints can quote a command or a variable, and no pattern can
 * tell which of it is secret. So the cluster gets a text from this list, and never that of the error.
 */
public final class ErrorCauses {

    private static final List<String> CAUSES = List.of(
            "port is already allocated",
            "address already in use",
            "name is already in use",
            "no space left on device",
            "pull access denied",
            "executable file not found",
            "failed to mount",
            "no such file or directory",
            "no such container",
            "permission denied",
            "connection refused",
            "cannot connect to the docker daemon",
            "failed to connect to bus",
            "dependency failed to start",
            "unhealthy");

    private ErrorCauses() {}

    /** Returns the cause of an error in brackets, after a space; or nothing. */
    public static String causeIn(String error) {
        String text = error.toLowerCase(Locale.ROOT).replaceAll("name \"[^\"]*\" is", "name is");
        return CAUSES.stream()
                .filter(text::contains)
                .findFirst()
                .map(cause -> " (" + cause + ")")
                .orElse("");
    }

    /** Returns what the program behind a failure has printed, if the message lacks that. It is only for this host. */
    public static Optional<String> withheldFrom(Throwable error) {
        return Throwables.getRootCause(error) instanceof HostCommands.CommandFailedException failure
                        && !String.valueOf(error.getMessage()).contains(failure.errors())
                ? Optional.of(failure.errors())
                : Optional.empty();
    }
}
