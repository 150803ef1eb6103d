package dev.coordinator.host.service;

import dev.coordinator.host.service.PartRuns.PartRunEnd;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Source of the invocations of one service. That is systemd's word for the time from a start to its end, which the rest of this
 * package calls a run. Safe for use by any thread.
 */
sealed interface InvocationSource permits InvocationLog, InvocationPoller {

    /**
     * What has happened since the last reading.
     *
     * @param longestPause between two runs, or since the last one
     */
    record InvocationReading(List<PartRunEnd> ended, Duration uptime, Duration longestPause) {}

    String unit();

    /** Does what can be done before a start. It is safe to repeat. */
    void prepare() throws IOException;

    /** Forgets the earlier runs, before a start of the member. */
    void begin() throws IOException;

    InvocationReading read() throws IOException;
}
