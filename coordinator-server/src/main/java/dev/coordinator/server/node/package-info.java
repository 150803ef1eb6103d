/**
 * The entry points of {@code coordinator-server}: {@code Main}, and its tree of commands. Scripts and released units
 * name these classes, so they stay here.
 *
 * <p>Package {@code setup} prepares a machine, and {@code runtime} is the running node. They contain no rules, and no
 * other package of the server uses them.
 *
 * <p><b>May import</b> everything of ours.
 */
@NullMarked
package dev.coordinator.server.node;

import org.jspecify.annotations.NullMarked;
