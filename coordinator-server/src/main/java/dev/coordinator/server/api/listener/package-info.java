/**
 * Listeners for gRPC and HTTP: they accept connections, and limit what one client may hold or send.
 *
 * <p>A gRPC call passes {@code GrpcLimits} and {@code MessageParsing} here. Calls over HTTP pass the limits of the
 * gateway instead of the first.
 */
@NullMarked
package dev.coordinator.server.api.listener;

import org.jspecify.annotations.NullMarked;
