package dev.coordinator.cli.cluster;

import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.text.SanitizedText;
import io.grpc.Context;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Watcher of an operation: polls the cluster until the operation is done, and prints its progress when that changes.
 */
final class OperationWatcher {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /** What happens to most operations when this command stops waiting. The text follows "The operation". */
    static final String CONTINUES = "continues in the background. To check it: coordctl cluster status";

    private final CommandContext context;
    private final ClusterAdminClient admin;
    private final String unfinished;
    private final CancellationSignal cancellation;
    private String lastReported = "";
    private Optional<ClusterStatus> lastStatus = Optional.empty();
    private boolean done;

    OperationWatcher(CommandContext context, ClusterAdminClient admin) {
        this(context, admin, CONTINUES);
    }

    /** @param unfinished what happens when this command stops waiting; the text follows "The operation" */
    OperationWatcher(CommandContext context, ClusterAdminClient admin, String unfinished) {
        this.context = context;
        this.cancellation = new CancellationSignal(context.time());
        this.admin = admin;
        this.unfinished = unfinished;
    }

    /**
     * Progress of an operation.
     *
     * @param isDone whether the operation is complete
     */
    record Progress(boolean isDone, String message) {
        static Progress done(String sentence) {
            return new Progress(true, sentence);
        }

        static Progress pending(String sentence) {
            return new Progress(false, sentence);
        }
    }

    /**
     * Waits for the operation. Returns OK if it is done or the operator pressed Ctrl-C; {@link #isDone()} tells which.
     * After the timeout the operation continues.
     */
    ExitStatus await(Duration atMost, Function<ClusterStatus, Progress> progressOf) {
        return await(atMost, progressOf, "The operation is not done yet. It " + unfinished);
    }

    /**
     * Waits for the operation, and returns OK if it is done.
     *
     * @param otherwise the message if it isn't done in time
     */
    ExitStatus await(Duration atMost, Function<ClusterStatus, Progress> progressOf, String otherwise) {
        context.onInterrupt(cancellation::cancel);
        long end = context.time().nanoTime() + atMost.toNanos();
        while (true) {
            Progress progress = check(progressOf);
            done = progress.isDone();
            if (!done && cancellation.isCancelled()) {
                context.printNotice("coordctl: The operation " + unfinished);
                return ExitStatus.OK;
            }
            report(progress.message());
            if (done) {
                return ExitStatus.OK;
            }
            if (context.time().nanoTime() - end >= 0) {
                context.printError(otherwise);
                return ExitStatus.FAILED;
            }
            cancellation.sleep(POLL_INTERVAL);
        }
    }

    Optional<ClusterStatus> lastStatus() {
        return lastStatus;
    }

    /** Whether the operation is known to be done. */
    boolean isDone() {
        return done;
    }

    private Progress check(Function<ClusterStatus, Progress> progressOf) {
        Context outer = cancellation.context().attach();
        try {
            ClusterStatus clusterStatus = admin.currentStatus();
            Progress progress = progressOf.apply(clusterStatus);
            if (progress.isDone()
                    || !cancellation.isCancelled()) { // Otherwise the status was cancelled and may be incomplete.
                lastStatus = Optional.of(clusterStatus);
            }
            return progress;
        } catch (ClusterUnavailableException unavailable) {
            return Progress.pending("no node responds");
        } finally {
            cancellation.context().detach(outer);
        }
    }

    private void report(String sentence) {
        if (!sentence.equals(lastReported) && !sentence.isEmpty()) {
            lastReported = sentence;
            if (context.json()) {
                context.printNotice(SanitizedText.of(sentence));
            } else {
                context.printWrapped(sentence);
            }
        }
    }
}
