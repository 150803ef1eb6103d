/**
 * Commands that prepare a machine while its node is stopped: they write the configuration, and create, restore or
 * recover the data directory. Only {@code install} also updates the files of a running node.
 *
 * <p><b>May import</b> {@code runtime}, to check files as a starting node would, and {@code command}.
 */
@NullMarked
package dev.coordinator.server.node.setup;

import org.jspecify.annotations.NullMarked;
