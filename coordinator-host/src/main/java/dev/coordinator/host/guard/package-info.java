/**
 * The guard, which starts a program and stops its work before the lease ends, also if coordctl is frozen or killed. This is
 * coordctl's side of it. {@code src/main/c/README.md} describes the other.
 */
@NullMarked
package dev.coordinator.host.guard;

import org.jspecify.annotations.NullMarked;
