/**
 * Authentication of a client by a token.
 *
 * <p><b>May import</b> {@code internal}, and no other package of this project.
 */
@NullMarked
package dev.coordinator.client.token;

import org.jspecify.annotations.NullMarked;
