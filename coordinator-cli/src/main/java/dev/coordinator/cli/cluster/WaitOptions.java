package dev.coordinator.cli.cluster;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of all commands that change the cluster: whether and how long to wait for the result. */
final class WaitOptions {

    private static final Duration MEMBERSHIP_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);

    @Option(names = "--no-wait", description = "Don't wait for the result.")
    private boolean noWait;

    @Option(
            names = "--wait-for",
            paramLabel = "DURATION",
            description = "Wait at most this long, such as 30s. Default: 10m, for a leadership transfer 10s."
                    + " After that the operation continues in the background.")
    @Nullable
    private Duration timeout;

    boolean shouldWait() {
        return !noWait;
    }

    Duration timeout() {
        return timeout == null ? MEMBERSHIP_TIMEOUT : timeout;
    }

    /** Timeout of a leadership transfer, which succeeds within an election timeout or not at all. */
    Duration transferTimeout() {
        return timeout == null ? TRANSFER_TIMEOUT : timeout;
    }
}
