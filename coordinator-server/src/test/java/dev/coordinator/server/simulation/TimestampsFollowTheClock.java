package dev.coordinator.server.simulation;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * An entry's timestamp comes from a reading of the leader's clock when the batch is closed, after the receipt of all
 * its commands†. Under one leader, timestamps advance exactly as that clock does, to the millisecond. Only time that
 * would put a timestamp too far past the last applied one is skipped; more may be skipped right after that, by a batch
 * that Raft then rejected.
 */
final class TimestampsFollowTheClock implements LogInvariant {

    private static final long MAX_AHEAD_MILLIS = 2_000;
    private static final long MIN_ELECTION_MILLIS = 150;
    private static final int MAX_IN_FLIGHT = 16;

    private final Deque<Long> appliedMillis = new ArrayDeque<>();
    private final CoverageReport coverageReport;
    private long term;
    private long markMillis;
    private long markNanos;
    private boolean forgot;

    TimestampsFollowTheClock(CoverageReport coverageReport) {
        this.coverageReport = coverageReport;
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        if (appliedCommand.processed().isPresent()) {
            return;
        }
        long timestamp = appliedCommand.timestampMillis();
        SimulatedLogEntry entry = appliedCommand.entry();
        if (entry.term() != term) {
            mark(entry, timestamp);
            term = entry.term();
            if (timestamp - appliedCommand.before().time().millis() >= MIN_ELECTION_MILLIS) {
                coverageReport.count(CoverageItem.ELECTIONS_COUNTED);
            }
        }
        long reading = markMillis + (entry.clockNanos() - markNanos) / 1_000_000;
        boolean forgets = appliedMillis.contains(timestamp - MAX_AHEAD_MILLIS);
        if (forgets || (forgot && timestamp < reading)) {
            mark(entry, timestamp);
        } else if (Math.abs(timestamp - reading) > 1) {
            throw broken(
                    "a batch has the timestamp " + timestamp + "ms, and its leader's clock says " + reading + "ms");
        }
        forgot = forgets;
        appliedMillis.addLast(appliedCommand.before().time().millis());
        appliedMillis.addLast(appliedCommand.now().millis());
        while (appliedMillis.size() > MAX_IN_FLIGHT) {
            appliedMillis.removeFirst();
        }
    }

    private void mark(SimulatedLogEntry entry, long timestamp) {
        markMillis = timestamp;
        markNanos = entry.clockNanos();
    }
}
