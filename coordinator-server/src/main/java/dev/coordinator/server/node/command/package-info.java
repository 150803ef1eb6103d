/** What all commands of {@code coordinator-server} share: options, the version, refusals and exit statuses. */
@NullMarked
package dev.coordinator.server.node.command;

import org.jspecify.annotations.NullMarked;
