package dev.coordinator.server.replication;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;

/**
 * Limits on the commands that wait for the log.
 *
 * <p>When the queue fills, reads are rejected first, then full check-ins (new instances among them), then renewals of
 * standbys. Renewals and check-ins that report or release a lease are rejected last. Each sender may queue at most as
 * much as is still free for the others.
 *
 * @param commands maximum number, those in flight included
 * @param bytes approximate maximum size, those in flight included
 */
public record AdmissionPolicy(int commands, long bytes) {

    /**
     * A single sender gets at most half of the queue, and all other nodes count as one sender. With twice the limits,
     * they get as much as the direct callers of one node.
     */
    private static final int FORWARDED_FACTOR = 2;

    public AdmissionPolicy {
        if (commands < 1 || bytes < 1) {
            throw new IllegalArgumentException(
                    "limits must be at least 1 command and 1 byte, not " + commands + " and " + bytes);
        }
    }

    /**
     * Separate limits for commands that other nodes forward, so that a flood on those nodes takes no room from the
     * direct callers of the leader.
     */
    AdmissionPolicy forForwardedCommands() {
        return new AdmissionPolicy(FORWARDED_FACTOR * commands, FORWARDED_FACTOR * bytes);
    }

    /**
     * Whether one more command may be queued.
     *
     * @param all usage of all senders that share these limits
     * @param own usage of the same sender: at most what is still free, so that no sender fills the queue alone
     */
    boolean admits(Command command, CommandQueue.QueueUsage all, CommandQueue.QueueUsage own) {
        return hasRoom(maxFillPercent(command), all.commands(), own.commands(), commands)
                && hasRoom(maxFillPercent(command), all.bytes(), own.bytes(), bytes);
    }

    private static boolean hasRoom(int percent, long all, long own, long whole) {
        long left = percentOf(whole, percent) - all;
        return left > 0 && own <= left;
    }

    /** Rounded up, so that an empty queue accepts every kind of command. */
    private static long percentOf(long whole, int percent) {
        return whole / 100 * percent + (whole % 100 * percent + 99) / 100;
    }

    /**
     * How full the queue may be, in percent, for this command to be accepted: the more important the command, the
     * fuller.
     */
    public static int maxFillPercent(Command command) {
        return switch (command) {
            case Command.Barrier _ -> 50;
            case Command.CheckIn checkIn ->
                checkIn.reportedEpoch() instanceof ReportedEpoch.Claimed
                                || checkIn.release()
                                || checkIn.write().isPresent()
                        ? 100
                        : 75;
            case Command.Renewal renewal -> renewal.reportedEpoch() instanceof ReportedEpoch.Claimed ? 100 : 90;
            case Command.Leave _,
                    Command.Operate _,
                    Command.SetPoolSettings _,
                    Command.UpdateCheckpoints _,
                    Command.ChangePolicy _,
                    Command.RaiseRules _ -> 100;
        };
    }
}
