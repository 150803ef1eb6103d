package dev.coordinator.host.service;

import dev.coordinator.host.service.PartRuns.EndedRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Source of the starts and ends of one service. Safe for use by any thread. */
sealed interface RunSource permits RunRecord, RunLooks {

    /**
     * What has happened since the last reading.
     *
     * @param longestPause between two runs, or since the last one
     */
    record RunReading(List<EndedRun> ended, Duration uptime, Duration longestPause) {}

    String unit();

    /** Does what can be done before a start. It is safe to repeat. */
    void prepare() throws IOException;

    /** Forgets the earlier runs, before a start of the member. */
    void begin() throws IOException;

    RunReading read() throws IOException;
}
