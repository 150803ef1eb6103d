package dev.coordinator.cli.operation;

import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.cli.watch.ResumableWatch;
import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.ServiceStartWait;
import dev.coordinator.command.StartVerdict;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * Move of one pool's lease to another instance: sends the request and reports the progress until it is done.
 *
 * <p>The watch starts before the request is sent, so that no change is missed, however quick the move is. Changes with
 * a lower log index than the request are skipped.
 */
final class PrimaryMove {

    /** How long to retry when no node responds. Long, because the move continues without this command. */
    private static final Duration RETRY_FOR = Duration.ofMinutes(5);

    /** Sends the request and prints the response. */
    interface MoveRequest {
        Outlook send(ClusterClient cluster, Pool before);
    }

    private final CommandContext context;
    private final ClusterClient cluster;
    private final String pool;
    private final Pool before;
    private final List<Instance> instances;

    /** Reads the current pool. */
    PrimaryMove(CommandContext context, ClusterClient cluster, String pool) {
        this.context = context;
        this.cluster = cluster;
        this.pool = pool;
        this.before = PoolQueries.fetch(cluster, pool);
        this.instances = PoolQueries.instances(cluster, pool);
    }

    /** The pool before the move. */
    Pool before() {
        return before;
    }

    /** Why the move would stop the primary in vain: its successor is certain to refuse the start. */
    Optional<String> refusal(MoveOptions options) {
        if (!before.hasPrimary()
                || instances.stream()
                        .allMatch(each -> new ReportedWork(each).refusal().isEmpty())) {
            return Optional.empty();
        }
        String successor =
                options.to().isEmpty() ? PoolQueries.explain(cluster, pool).getHandoverTo() : options.to();
        return workOf(successor).filter(work -> work.refusal().isPresent()).flatMap(ReportedWork::warning);
    }

    private Optional<ReportedWork> workOf(String id) {
        return instances.stream()
                .filter(each -> each.getInstanceId().equals(id))
                .findFirst()
                .map(ReportedWork::new);
    }

    /** What puts a move to this successor in question, as sentences. */
    static List<String> warnings(Pool pool, Optional<ReportedWork> successor) {
        return Stream.concat(
                        successor.flatMap(ReportedWork::warning).stream(),
                        pool.getFindingsList().stream()
                                .filter(finding -> finding.getCheck().equals("members-differ"))
                                .map(Finding::getText))
                .map(text -> "Warning: " + text + ".")
                .toList();
    }

    /**
     * Sends the request and reports the result.
     *
     * @param options whether to wait for the result; otherwise the command is done when the request is accepted
     */
    ExitStatus run(MoveOptions options, MoveRequest request) {
        String cursor = options.shouldWait() ? currentCursor() : "";
        Outlook outlook = request.send(cluster, before);
        warnings(before, workOf(outlook.getSuccessor())).forEach(context::printError);
        if (options.shouldWait()) {
            return follow(cursor, new HandoverProgress(before, outlook, options.to()), expected(outlook));
        }
        context.printNotice("To see the result: coordctl history " + pool);
        return ExitStatus.OK;
    }

    /** The current position in the stream of changes. */
    private String currentCursor() {
        CancellationSignal cancellation = new CancellationSignal(context.time());
        try {
            ResumableWatch watch = newWatch(cancellation, "");
            watch.run(message -> !message.hasSynced());
            return watch.cursor();
        } finally {
            cancellation.finish();
        }
    }

    /** The longest time until the lease is free, plus the time in which two chosen instances may fail to check in. */
    private Duration expected(Outlook outlook) {
        PoolSettings settings = before.getSettings();
        long untilFree = outlook.hasWithinMs()
                ? outlook.getWithinMs()
                : settings.getCheckInIntervalMs() + settings.getDrainTimeoutMs();
        return Duration.ofMillis(untilFree + 2 * settings.getLeaseTtlMs());
    }

    private ExitStatus follow(String cursor, HandoverProgress progress, Duration expected) {
        CancellationSignal cancellation = new CancellationSignal(context.time());
        AtomicBoolean isInterrupted = new AtomicBoolean();
        context.onInterrupt(() -> {
            isInterrupted.set(true);
            cancellation.cancel();
        });
        schedule(expected, () -> warnOfDelay(expected, cancellation));
        Duration timeout = expected.plus(RETRY_FOR);
        long endNanos = context.time().nanoTime() + timeout.toNanos();
        schedule(timeout, cancellation::cancel);
        try {
            newWatch(cancellation, cursor).resumed().run(message -> {
                boolean isOutputOpen = !progress.accept(message) || print(message);
                return isOutputOpen && !progress.isDone();
            });
            if (!progress.isDone()) {
                printContinuationHint(progress);
                return context.time().nanoTime() - endNanos < 0 ? ExitStatus.OK : ExitStatus.FAILED;
            }
            context.printUnlessJson(progress.summary(pool));
            killOfOldPrimary().ifPresent(kill -> context.printError("Warning: " + SanitizedText.of(kill) + "."));
            if (!progress.hasMovedToTarget()) {
                return ExitStatus.FAILED;
            }
            cancellation.finish(); // The lease has moved, so the warning of a delay no longer applies.
            return instances.stream().anyMatch(each -> new ReportedWork(each).isGroup())
                    ? awaitStart(progress, isInterrupted::get)
                    : ExitStatus.OK;
        } catch (ClusterUnavailableException unavailable) {
            printContinuationHint(progress);
            throw unavailable;
        } finally {
            cancellation.finish();
        }
    }

    private Optional<String> killOfOldPrimary() {
        if (!before.hasPrimary()) {
            return Optional.empty();
        }
        try {
            return PoolQueries.findInstance(cluster, pool, before.getPrimary().getInstanceId())
                    .flatMap(old ->
                            new ReportedWork(old).killIn(before.getPrimary().getEpoch()));
        } catch (StatusRuntimeException | ClusterUnavailableException unknown) {
            return Optional.empty(); // The move has its result, which this must not change.
        }
    }

    private ExitStatus awaitStart(HandoverProgress progress, BooleanSupplier isInterrupted) {
        StartVerdict verdict = new ServiceStartWait(
                        progress.primary(), context.time(), isInterrupted, context::printNotice)
                .await(cluster, pool, progress.epoch());
        if (verdict.isSuccess()) {
            context.printUnlessJson(verdict.text() + ".");
        } else {
            context.printError(verdict.text() + ". See: coordctl pool " + pool);
        }
        return verdict.status();
    }

    /** The task runs on a thread of its own, because it may block on the output. */
    private void schedule(Duration delay, Runnable task) {
        Thread.Builder thread = Thread.ofPlatform().name("coordctl-move").daemon();
        Future<?> _ = context.time().schedule(delay, () -> thread.start(task));
    }

    /** Only a warning, because cluster time stops while there is no leader. */
    private void warnOfDelay(Duration expected, CancellationSignal cancellation) {
        if (!cancellation.context().isCancelled()) {
            context.printError("No instance has taken over in " + DurationText.rough(expected.toMillis())
                    + ". To see why: coordctl explain " + pool);
        }
    }

    private void printContinuationHint(HandoverProgress progress) {
        context.printNotice("coordctl: The operation continues. To see the result: coordctl history " + pool
                + (progress.hasVacated() ? "" : "; to cancel it: coordctl call-off " + pool));
    }

    private ResumableWatch newWatch(CancellationSignal cancellation, String cursor) {
        WatchRequest request =
                WatchRequest.newBuilder().setPool(pool).setCursor(cursor).build();
        return new ResumableWatch(
                cluster,
                request,
                RETRY_FOR,
                cancellation,
                note -> context.printNotice("coordctl: " + SanitizedText.of(note)));
    }

    private boolean print(WatchResponse message) {
        return context.printEvent(() -> message, () -> {
            if (message.hasResync()) {
                context.printWrapped("Some changes were missed. The current state follows.");
            } else {
                context.print(PoolText.changeLines(message.getChange(), context.layout(), context.zone()));
            }
        });
    }

    /** "app-1 is asked to stop; then app-2 takes over." */
    static String text(Outlook outlook) {
        String follows = outlook.getSuccessor().isEmpty() ? "the best candidate" : outlook.getSuccessor();
        return outlook.getPrimary().isEmpty()
                ? follows + " is asked to become primary."
                : outlook.getPrimary() + " is asked to stop; then " + follows + " takes over.";
    }

    /** Options of the commands that move a lease. */
    static final class MoveOptions {

        @Option(names = "--to", paramLabel = "INSTANCE", description = "The new primary. Default: the best candidate.")
        private String to = "";

        @Option(names = "--no-wait", description = "Don't wait for the result.")
        private boolean noWait;

        String to() {
            return to;
        }

        boolean shouldWait() {
            return !noWait;
        }
    }

    /** Progress of a move, derived from the messages of a watch. */
    static final class HandoverProgress {

        private final Pool before;
        private final long fromLogIndex;
        private final String announced;
        private final String target;
        private Optional<Change> last = Optional.empty();
        private Optional<Pool> heldPool = Optional.empty();

        /**
         * Starts with the state before the move.
         *
         * @param outlook the response to the request
         * @param wanted the requested new primary; empty for the best candidate
         */
        HandoverProgress(Pool before, Outlook outlook, String wanted) {
            this.before = before;
            this.fromLogIndex = outlook.getLogIndex();
            this.announced = wanted.isEmpty() ? outlook.getSuccessor() : wanted;
            this.target = wanted;
        }

        /** Updates the progress. Returns whether the message is about this move and should be printed. */
        boolean accept(WatchResponse message) {
            if (message.hasChange() && message.getChange().getLogIndex() >= fromLogIndex) {
                last = Optional.of(message.getChange());
                return true;
            }
            // If changes were missed, only the pool's state shows the result.
            if (message.hasPool() && message.getPool().getState() == PoolState.POOL_STATE_HELD) {
                heldPool = Optional.of(message.getPool());
            }
            return message.hasResync();
        }

        /** Whether the lease is known to be free: then the move can't be cancelled any more. */
        boolean hasVacated() {
            return last.filter(change -> change.getKind() == ChangeKind.CHANGE_KIND_VACATED
                            || change.getKind() == ChangeKind.CHANGE_KIND_DESIGNATED)
                    .isPresent();
        }

        boolean isDone() {
            return heldPool.isPresent() || last.map(HandoverProgress::isFinal).orElse(false);
        }

        /** False if the requested instance was lost before it could take over, and the next one became primary. */
        boolean hasMovedToTarget() {
            return hasMoved() && (target.isEmpty() || primary().equals(target));
        }

        String primary() {
            return heldPool.map(pool -> pool.getPrimary().getInstanceId())
                    .or(() -> last.map(Change::getTo))
                    .orElse("");
        }

        long epoch() {
            return heldPool.map(pool -> pool.getPrimary().getEpoch())
                    .or(() -> last.map(Change::getEpoch))
                    .orElse(0L);
        }

        private boolean hasMoved() {
            boolean isHeld = heldPool.isPresent()
                    || last.filter(change -> change.getKind() == ChangeKind.CHANGE_KIND_GRANTED)
                            .isPresent();
            return isHeld && !primary().equals(before.getPrimary().getInstanceId());
        }

        private static boolean isFinal(Change change) {
            return switch (change.getKind()) {
                case CHANGE_KIND_GRANTED,
                        CHANGE_KIND_DRAIN_CALLED_OFF,
                        CHANGE_KIND_POOL_DELETED,
                        CHANGE_KIND_POOL_REMOVED -> true;
                default -> false;
            };
        }

        String summary(String pool) {
            boolean isWithAnother =
                    hasMoved() && !announced.isEmpty() && !primary().equals(announced);
            return (isWithAnother ? "Not " + announced + " but " : "") + outcome(pool);
        }

        private String outcome(String pool) {
            if (heldPool.isPresent()) {
                return heldPool.get().getPrimary().getInstanceId() + " is primary of " + pool + ", epoch "
                        + heldPool.get().getPrimary().getEpoch() + ". To see the changes: coordctl history " + pool;
            }
            Change change = last.orElseThrow();
            return switch (change.getKind()) {
                case CHANGE_KIND_GRANTED ->
                    change.getTo() + " is primary of " + pool + ", epoch " + change.getEpoch() + ".";
                case CHANGE_KIND_DRAIN_CALLED_OFF ->
                    change.getTo() + " stays primary of " + pool + ". " + why(change, pool);
                default -> "The pool " + pool + " was deleted in the meantime.";
            };
        }

        private static String why(Change change, String pool) {
            if (change.getCause() == ChangeCause.CHANGE_CAUSE_TIMED_OUT
                    && !change.getComment().isEmpty()) {
                return "It did not stop in time, because " + SanitizedText.of(change.getComment())
                        + (change.getComment().startsWith("its job ")
                                ? ". Try again later, or add --interrupt-jobs."
                                : ". End that, and try again.");
            }
            return switch (change.getCause()) {
                case CHANGE_CAUSE_TIMED_OUT ->
                    "It did not stop in time. Find out why, then allow more time (coordctl pool set " + pool
                            + " --drain-timeout) or force a failover (coordctl failover " + pool + ").";
                case CHANGE_CAUSE_TARGET_LOST ->
                    "The chosen instance can't be primary any more. To see why: coordctl explain " + pool;
                case CHANGE_CAUSE_REQUESTED -> "The handover was cancelled by " + change.getActor() + ".";
                default -> "To see why: coordctl history " + pool;
            };
        }
    }
}
