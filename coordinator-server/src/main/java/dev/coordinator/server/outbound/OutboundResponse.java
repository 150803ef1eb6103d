package dev.coordinator.server.outbound;

import java.util.Optional;

/**
 * Response of another service.
 *
 * @param retryAfter the header of that name
 * @param body empty if it was too long, too slow or cut off
 */
public record OutboundResponse(int status, Optional<String> retryAfter, Optional<String> body) {}
