/**
 * Rules of the lease: which instance is primary, until when, and which one is next.
 *
 * <p>Pure functions of state, command and cluster time. Nothing here reads a clock, draws a random number, starts a
 * thread, logs, or touches a file or socket, so the same log gives the same state, byte for byte, on every node (S8).
 *
 * <p><b>May import</b> {@code java.*} and JSpecify, nothing else.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>a pool never has two live leases (S1);
 *   <li>an epoch is higher than every epoch granted before it, in the whole cluster (S2);
 *   <li>a lease ends before its deadline only if its holder releases it or an operator ends it (S5);
 *   <li>every iteration that affects bytes or a result is ordered;
 *   <li>a rejection is a value; only a broken invariant is thrown.
 * </ul>
 */
@NullMarked
package dev.coordinator.lease;

import org.jspecify.annotations.NullMarked;
