/**
 * The path of a check-in or leave: from {@code LeaseEndpoint} or a {@code Session} to a command, and from its result to
 * a response. Nudges and fencing tokens are sent from here, too.
 */
@NullMarked
package dev.coordinator.server.api.checkin;

import org.jspecify.annotations.NullMarked;
