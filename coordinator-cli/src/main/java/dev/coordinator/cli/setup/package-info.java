/**
 * The command {@code setup}: the operator's folder of a cluster, the files that it makes for each machine, and the
 * delivery of its revisions to running nodes. Only {@code --push} and {@code --renew-if-due} connect to nodes.
 *
 * <p>Start with {@link dev.coordinator.cli.setup.SetupCommand}.
 *
 * <p><b>May import</b> {@code certs}, {@code backup}, {@code command}, {@code connection} and {@code text}.
 */
@NullMarked
package dev.coordinator.cli.setup;

import org.jspecify.annotations.NullMarked;
