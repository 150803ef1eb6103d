/**
 * Context of a command run: environment, common options, output, errors and exit status. The operator's tool and the
 * commands of hosts share it.
 *
 * <p><b>May import</b> {@code connection}, {@code text} and the client library.
 */
@NullMarked
package dev.coordinator.command;

import org.jspecify.annotations.NullMarked;
