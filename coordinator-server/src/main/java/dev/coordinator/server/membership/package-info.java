/**
 * Membership of the cluster: accepts an operator's changes on the leader, and carries them out.
 *
 * <p>A change is first committed as a roster. Whichever node leads then changes the voters to match the roster, one at
 * a time, so a change survives the leader that started it.
 *
 * <p><b>May import</b> {@code replication}, {@code replication.codec}, {@code link}, {@code lease} and {@code cluster}.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>one node joins or leaves at a time, and the voters change by one at a time;
 *   <li>a node votes only after it has caught up;
 *   <li>no change starts that would leave fewer reachable voters than a quorum.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.membership;

import org.jspecify.annotations.NullMarked;
