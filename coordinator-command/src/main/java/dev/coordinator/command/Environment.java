package dev.coordinator.command;

import dev.coordinator.command.text.TextLayout;
import dev.coordinator.time.Time;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Environment of the process: everything outside of this program that it depends on, except the cluster.
 *
 * @param in standard input, for a file that is given as {@code -}
 * @param out for results only
 * @param binaryOut the stream behind {@code out}, for a result that is no text
 * @param err for everything else
 * @param layout the terminal behind {@code out}, if there is one
 * @param root root of the file system
 * @param home the user's home directory; relative if it is unknown
 * @param version of coordctl
 * @param userAtHost the user who runs it, such as {@code alice@laptop}
 * @param readLine reads the next line that the user types; empty at the end of the input
 */
public record Environment(
        InputStream in,
        PrintWriter out,
        OutputStream binaryOut,
        PrintWriter err,
        TextLayout layout,
        Map<String, String> variables,
        Path root,
        Path home,
        Time time,
        Supplier<ZoneId> zone,
        String version,
        Supplier<String> userAtHost,
        Supplier<Optional<String>> readLine,
        InterruptSource interruptSource) {

    public Environment {
        variables = Map.copyOf(variables);
    }

    /** Source of interrupts: Ctrl-C, or the system stops the process. */
    @FunctionalInterface
    public interface InterruptSource {

        /**
         * Registers an action that runs on another thread when the process is interrupted; the process exits soon after the
         * action returns.
         */
        void onInterrupt(Runnable action);
    }
}
