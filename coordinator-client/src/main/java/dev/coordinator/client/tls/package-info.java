/**
 * TLS of connections to nodes: trusted CAs, client certificates, and explanations of failures.
 *
 * <p><b>May import</b> {@code internal}, and no other package of this project.
 */
@NullMarked
package dev.coordinator.client.tls;

import org.jspecify.annotations.NullMarked;
