/**
 * Java client of Coordinator: tells an application whether it is the primary of its pool.
 *
 * <p>Start with {@link dev.coordinator.client.Coordinator}:
 *
 * <pre>{@code
 * try (Coordinator coordinator = Coordinator.connect("n1:7400", "n2:7400", "n3:7400");
 *         Membership membership = coordinator.join(Member.of("billing", "billing-1"))) {
 *     membership.whilePrimaryThenHandOver(epoch -> processPayments(epoch.number()));
 *     awaitShutdown();
 * }
 * }</pre>
 *
 * <p>The client checks in with the cluster and keeps a local copy of the lease. The lease counts from the moment before
 * the check-in was sent, on a clock that continues while the machine is suspended. When it ends by that clock, the
 * instance is no longer primary, whatever the network does.
 *
 * <p><b>May import</b> the classes of the public API, never those of the private log format. Logs through {@link
 * System.Logger}, so that it needs no logging library.
 */
@NullMarked
package dev.coordinator.client;

import org.jspecify.annotations.NullMarked;
