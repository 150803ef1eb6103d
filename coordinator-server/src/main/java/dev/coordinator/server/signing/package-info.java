/**
 * Signed fencing tokens, the signing keys of each node, and the replicated public keys.
 *
 * <p>Each node creates its own private keys, which never leave its data directory. The log, snapshots and other nodes
 * only contain public keys. The log alone decides which keys are valid, so all nodes agree.
 *
 * <p><b>May import</b> {@code lease} and {@code cluster}.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>a token only contains committed results, and is not valid for longer than the lease;
 *   <li>a node only signs with published keys;
 *   <li>a key stays published for longer than any token that it signed is valid, unless it was revoked.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.signing;

import org.jspecify.annotations.NullMarked;
