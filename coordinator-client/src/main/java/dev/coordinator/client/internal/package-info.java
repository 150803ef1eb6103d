/**
 * Parts of the client that coordctl and the test kit use, too. <b>Not for applications</b>: these types may change in
 * any release.
 */
@NullMarked
package dev.coordinator.client.internal;

import org.jspecify.annotations.NullMarked;
