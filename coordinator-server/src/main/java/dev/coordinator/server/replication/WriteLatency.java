package dev.coordinator.server.replication;

import java.time.Duration;

/**
 * Latency of recent writes to this node's log, until they reached the disk.
 *
 * @param window period that the figures cover
 * @param count number of writes, including one that is still in progress
 * @param median zero without writes
 * @param p99 99th percentile; the maximum if there are fewer than 100 writes
 * @param max maximum; a write in progress counts with its duration so far
 */
public record WriteLatency(Duration window, long count, Duration median, Duration p99, Duration max) {}
