/**
 * Replication of commands: batched, timestamped, appended, committed, applied, and completed.
 *
 * <p>Contains the interface to the consensus library, the leader's clock, the callbacks of waiting callers, and the
 * forwarding of batches to the leader.
 *
 * <p><b>May import</b> {@code replication.codec}, {@code signing}, {@code outbox}, {@code cluster} and {@code lease}.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>a batch is timestamped after all of its commands were received, and timestamps never decrease in append order;
 *   <li>no caller receives a result before a quorum has committed the command and it has been applied (S4);
 *   <li>a command whose outcome is unknown is never sent again from here;
 *   <li>a linearizable read uses a barrier in the log, never a leader lease.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.replication;

import org.jspecify.annotations.NullMarked;
