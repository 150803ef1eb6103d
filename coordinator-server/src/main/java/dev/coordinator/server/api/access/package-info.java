/**
 * Decides whether a caller may make a call, and writes the audit trail. {@code MethodPermissions} has the permission
 * that each method needs.
 */
@NullMarked
package dev.coordinator.server.api.access;

import org.jspecify.annotations.NullMarked;
