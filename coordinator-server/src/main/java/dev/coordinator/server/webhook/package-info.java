/**
 * Delivery of events to external receivers by signed HTTP requests: every event at least once, in log order within a
 * pool.
 *
 * <p>The leader sends the requests. It reads undelivered events from the replicated
 * {@link dev.coordinator.server.outbox.Outbox}, and stores its progress in the log. So the next leader continues there,
 * and repeats a few deliveries. Each webhook has its own threads and bounded queues: a slow or dead receiver delays
 * neither commands nor other receivers.
 *
 * <p>The requests follow Standard Webhooks (standardwebhooks.com), version 1.
 *
 * <p><b>May import</b> {@code config}, {@code outbound}, {@code outbox} and {@code lease}.
 */
@NullMarked
package dev.coordinator.server.webhook;

import org.jspecify.annotations.NullMarked;
