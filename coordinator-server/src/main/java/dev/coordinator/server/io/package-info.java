/**
 * File operations that survive a power cut.
 *
 * <p><b>May import</b> no other package of the server.
 */
@NullMarked
package dev.coordinator.server.io;

import org.jspecify.annotations.NullMarked;
