package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queue of commands that wait for the next batch, fair between senders, with the usage of all commands that are queued
 * or in flight. Guarded by its owner's lock.
 *
 * <p>The commands of one sender keep their order. Senders take turns, each with about {@link #BYTES_PER_TURN} bytes
 * (deficit round robin). So a sender with few commands waits for one turn of each other sender, and not for all that
 * they have queued.
 */
final class CommandQueue {

    /** Maximum number of commands in a batch. */
    static final int MAX_BATCH_COMMANDS = 8_192;

    /** Approximate maximum size of a batch. */
    static final int MAX_BATCH_BYTES = 1 << 20;

    static final int BYTES_PER_TURN = 1 << 10;

    private static final QueueUsage NO_USAGE = new QueueUsage(0, 0);

    private final AdmissionPolicy admissionPolicy;
    private final AdmissionPolicy forwardedAdmissionPolicy;
    private final Map<QuotaKey, SenderQueue> senderQueues = new HashMap<>();
    private final Deque<SenderQueue> turns = new ArrayDeque<>();
    private final QueueUsage directUsage = new QueueUsage(0, 0);
    private final QueueUsage forwardedUsage = new QueueUsage(0, 0);
    private Set<PoolName> poolsOfRoutineRenewals = new HashSet<>();
    private boolean hasUrgent;
    private boolean isDue;

    CommandQueue(AdmissionPolicy admissionPolicy) {
        this.admissionPolicy = admissionPolicy;
        this.forwardedAdmissionPolicy = admissionPolicy.forForwardedCommands();
    }

    /** Number and size of commands, queued and in flight. */
    static final class QueueUsage {

        private int commands;
        private long bytes;

        QueueUsage(int commands, long bytes) {
            this.commands = commands;
            this.bytes = bytes;
        }

        private void add(PendingCommand pendingCommand) {
            commands++;
            bytes += pendingCommand.sizeBytes();
        }

        private void remove(PendingCommand pendingCommand) {
            commands--;
            bytes -= pendingCommand.sizeBytes();
        }

        int commands() {
            return commands;
        }

        long bytes() {
            return bytes;
        }
    }

    /** Commands of one sender. Listed in {@link #turns} while some of them are queued. */
    private static final class SenderQueue {

        private final boolean isForwarded;
        private final Deque<PendingCommand> queue = new ArrayDeque<>();
        private final QueueUsage queueUsage = new QueueUsage(0, 0);
        private int credit = BYTES_PER_TURN;

        SenderQueue(QuotaKey quotaKey) {
            isForwarded = quotaKey.equals(QuotaKey.FORWARDED);
        }
    }

    /** Whether there is room for one more command. */
    boolean hasRoomFor(PendingCommand pendingCommand) {
        QuotaKey quotaKey = pendingCommand.quotaKey();
        AdmissionPolicy limits = quotaKey.equals(QuotaKey.FORWARDED) ? forwardedAdmissionPolicy : admissionPolicy;
        return limits.admits(pendingCommand.command(), usageOfClass(quotaKey), usageOfSender(quotaKey));
    }

    void add(PendingCommand pendingCommand, Urgency urgency) {
        hasUrgent |= urgency.isNow();
        urgency.pool().ifPresent(poolsOfRoutineRenewals::add);
        SenderQueue senderQueue = senderQueues.computeIfAbsent(pendingCommand.quotaKey(), SenderQueue::new);
        if (senderQueue.queue.isEmpty()) {
            turns.add(senderQueue);
        }
        senderQueue.queue.add(pendingCommand);
        senderQueue.queueUsage.add(pendingCommand);
        usageOfClass(pendingCommand.quotaKey()).add(pendingCommand);
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }

    /** Whether a caller waits for the result of a queued command. */
    boolean hasUrgent() {
        return hasUrgent;
    }

    /** Marks the queue as urgent if it has a routine renewal of a pool that has changed. Returns whether it has. */
    boolean markUrgentIfChanged(List<Change> changes) {
        boolean isConcerned = !poolsOfRoutineRenewals.isEmpty()
                && changes.stream().anyMatch(change -> poolsOfRoutineRenewals.contains(change.pool()));
        hasUrgent |= isConcerned;
        return isConcerned;
    }

    /** Marks the queue as urgent if it has such a command. Returns whether that has ended its wait. */
    boolean markUrgentIfAny(Predicate<Command> isAwaited) {
        boolean endsWait = !hasUrgent
                && turns.stream()
                        .flatMap(sender -> sender.queue.stream())
                        .anyMatch(pending -> isAwaited.test(pending.command()));
        hasUrgent |= endsWait;
        return endsWait;
    }

    /** Marks everything in the queue as having waited long enough. */
    void markDue() {
        isDue = !isEmpty();
    }

    /** Whether a queued command must not wait any longer for others to join its batch. */
    boolean isReady() {
        return hasUrgent || isDue;
    }

    private void resetIfEmpty() {
        if (isEmpty()) {
            hasUrgent = false;
            isDue = false;
            if (!poolsOfRoutineRenewals.isEmpty()) {
                poolsOfRoutineRenewals = new HashSet<>(); // Clearing would keep the size of the largest batch.
            }
        }
    }

    /** Removes the next batch from the queue. Its commands count towards the limits until {@link #release}. */
    List<PendingCommand> takeBatch() {
        List<PendingCommand> batch = new ArrayList<>(Math.min(commands(), MAX_BATCH_COMMANDS));
        int sizeBytes = 0;
        while (!turns.isEmpty() && batch.size() < MAX_BATCH_COMMANDS && sizeBytes < MAX_BATCH_BYTES) {
            SenderQueue senderQueue = turns.element();
            if (senderQueue.credit <= 0) {
                turns.add(turns.remove());
                senderQueue.credit += BYTES_PER_TURN * (senderQueue.isForwarded ? Math.max(1, turns.size() - 1) : 1);
            } else {
                PendingCommand next = senderQueue.queue.remove();
                senderQueue.credit -= next.sizeBytes();
                sizeBytes += next.sizeBytes();
                batch.add(next);
                endTurnIfEmpty(senderQueue);
            }
        }
        resetIfEmpty();
        return batch;
    }

    /** A sender without queued commands neither saves up turns nor owes any. */
    private void endTurnIfEmpty(SenderQueue senderQueue) {
        if (senderQueue.queue.isEmpty()) {
            senderQueue.credit = BYTES_PER_TURN;
            turns.remove();
        }
    }

    /** Removes everything from the queue. It counts towards the limits until {@link #release}. */
    List<PendingCommand> takeAll() {
        List<PendingCommand> taken = new ArrayList<>();
        for (SenderQueue senderQueue : turns) {
            taken.addAll(senderQueue.queue);
            senderQueue.queue.clear();
            senderQueue.credit = BYTES_PER_TURN;
        }
        turns.clear();
        resetIfEmpty();
        return taken;
    }

    void release(List<PendingCommand> batch) {
        for (PendingCommand pendingCommand : batch) {
            usageOfClass(pendingCommand.quotaKey()).remove(pendingCommand);
            senderQueues.computeIfPresent(pendingCommand.quotaKey(), (quotaKey, senderQueue) -> {
                senderQueue.queueUsage.remove(pendingCommand);
                return senderQueue.queueUsage.commands == 0 ? null : senderQueue;
            });
        }
    }

    int commands() {
        return directUsage.commands + forwardedUsage.commands;
    }

    long bytes() {
        return directUsage.bytes + forwardedUsage.bytes;
    }

    /**
     * Usage of all senders that share limits with this one. Commands that other nodes forward take no room from the
     * direct callers of this node.
     */
    QueueUsage usageOfClass(QuotaKey quotaKey) {
        return quotaKey.equals(QuotaKey.FORWARDED) ? forwardedUsage : directUsage;
    }

    /** Usage of one sender. Other nodes count as one sender without a limit of its own. */
    QueueUsage usageOfSender(QuotaKey quotaKey) {
        SenderQueue senderQueue = senderQueues.get(quotaKey);
        return senderQueue == null || senderQueue.isForwarded ? NO_USAGE : senderQueue.queueUsage;
    }

    /**
     * Command that waits for its result, with its callback.
     *
     * @param quotaKey whose share of the queue it uses
     * @param sizeBytes approximate size in the log, in bytes
     */
    record PendingCommand(QuotaKey quotaKey, Command command, CommandCallback commandCallback, int sizeBytes) {

        private static final Logger LOG = LoggerFactory.getLogger(PendingCommand.class);

        /** @throws IllegalArgumentException if the log cannot encode the command exactly */
        static PendingCommand of(QuotaKey quotaKey, Command command, CommandCallback commandCallback) {
            LogEntryCodec.requireEncodable(command);
            return new PendingCommand(quotaKey, command, commandCallback, estimateSize(command));
        }

        /**
         * Completes the command. An exception of its callback is logged, and affects neither the log nor other commands.
         */
        void completed(long logIndex, CommandResult commandResult) {
            runGuarded(() -> commandCallback.completed(logIndex, commandResult));
        }

        /** Completes the command without a result, with the same protection. */
        void failed(CommandFailure commandFailure) {
            runGuarded(() -> commandCallback.failed(commandFailure));
        }

        private void runGuarded(Runnable call) {
            try {
                call.run();
            } catch (RuntimeException e) {
                LOG.error(
                        "event=caller-not-answered command={}",
                        command.getClass().getSimpleName(),
                        e);
            }
        }

        private static int estimateSize(Command command) {
            return switch (command) {
                case Command.CheckIn checkIn -> estimateSize(checkIn);
                case Command.UpdateCheckpoints update -> 64 + estimateSize(update.values());
                case Command.Renewal _,
                        Command.Leave _,
                        Command.Barrier _,
                        Command.Operate _,
                        Command.SetPoolSettings _,
                        Command.ChangePolicy _,
                        Command.RaiseRules _ -> 24;
            };
        }

        private static int estimateSize(Command.CheckIn checkIn) {
            int labels = checkIn.attributes().labels().entrySet().stream()
                    .mapToInt(
                            label -> label.getKey().length() + label.getValue().length() + 6)
                    .sum();
            return 64
                    + checkIn.pool().value().length()
                    + checkIn.instance().value().length()
                    + checkIn.attributes().address().length()
                    + checkIn.attributes().unelectableReason().length()
                    + checkIn.attributes().info().size()
                    + checkIn.attributes().work().host().size()
                    + labels
                    + 9 * checkIn.supersedes().size()
                    + (checkIn.jobs().isEmpty() ? 0 : estimateSize(checkIn.jobs()))
                    + checkIn.write().map(write -> estimateSize(write.values())).orElse(0);
        }

        private static int estimateSize(ReportedJobs report) {
            return report.texts()
                    .mapToInt(text -> text.getBytes(StandardCharsets.UTF_8).length + 16)
                    .sum();
        }

        private static int estimateSize(SortedMap<String, String> checkpoints) {
            return Math.toIntExact(PoolCheckpoints.bytes(checkpoints)) + 8 * checkpoints.size();
        }
    }
}
