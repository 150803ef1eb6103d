/**
 * Revisions of the folder of {@code coordctl setup} on a node: which one it has, whether it accepts another, and how
 * nodes pass them and the revoked tokens on. None of this uses the log, so it works without a quorum.
 *
 * <p>Start with {@link dev.coordinator.server.revision.RevisionInstaller}.
 *
 * <p><b>May import</b> {@code auth}, {@code tls}, {@code config}, {@code cluster} and {@code replication}.
 */
@NullMarked
package dev.coordinator.server.revision;

import org.jspecify.annotations.NullMarked;
