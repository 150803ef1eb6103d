package dev.coordinator.cli.bench;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;

/** What the instances of a site have experienced. Thread-safe. Times are those of {@link Time#nanoTime}. */
final class SiteTally {

    private final long beganNanos;
    private LatencyRecorder phase = new LatencyRecorder();
    private Optional<String> unexpected = Optional.empty();
    private int served;
    private long lastFirstServedNanos;
    private int primaries;
    private int lostLeases;
    private int interruptions;
    private int waiting;
    private long outageBeganNanos;
    private long longestOutageNanos;

    SiteTally(long beganNanos) {
        this.beganNanos = beganNanos;
        this.lastFirstServedNanos = beganNanos;
    }

    /**
     * Totals since the start.
     *
     * @param served instances that have had a response
     * @param start until the last of them had its first
     * @param interruptions how often an instance lost its connection or a check-in after that
     * @param waiting instances that have had no response since
     * @param recovery the longest time from a first interruption until no instance was waiting
     * @param unexpected a response that no instance of a healthy pool gets
     */
    record SiteTotals(
            int served,
            Duration start,
            int primaries,
            int lostLeases,
            int interruptions,
            int waiting,
            Duration recovery,
            Optional<String> unexpected) {}

    synchronized SiteTotals totals(long nowNanos) {
        return new SiteTotals(
                served,
                Duration.ofNanos(lastFirstServedNanos - beganNanos),
                primaries,
                lostLeases,
                interruptions,
                waiting,
                Duration.ofNanos(Math.max(longestOutageNanos, waiting == 0 ? 0 : nowNanos - outageBeganNanos)),
                unexpected);
    }

    /** Returns the latencies and failures since the last call. */
    synchronized LatencyRecorder endPhase() {
        LatencyRecorder ended = phase;
        phase = new LatencyRecorder();
        return ended;
    }

    /** @param morePrimaries 1 if the instance has become primary, -1 if it has ceased to be */
    synchronized void answered(long latencyNanos, int morePrimaries) {
        phase.recordResponse(latencyNanos);
        primaries += morePrimaries;
    }

    synchronized void failed(String why) {
        phase.failed(why, 1);
    }

    synchronized void unexpected(String response) {
        unexpected = Optional.of(response);
    }

    synchronized void leaseLost() {
        lostLeases++;
    }

    synchronized void firstServed(long nowNanos) {
        served++;
        lastFirstServedNanos = nowNanos;
    }

    synchronized void interrupted(long nowNanos) {
        interruptions++;
        if (waiting++ == 0) {
            outageBeganNanos = nowNanos;
        }
    }

    synchronized void servedAgain(long nowNanos) {
        waiting--;
        longestOutageNanos = Math.max(longestOutageNanos, nowNanos - outageBeganNanos);
    }
}
