/**
 * The commands of {@code coordctl} that keep running on an application's host: {@code run}, {@code cron}, and the {@code
 * agent} with its adapter {@code cycle}; and the {@code install} of their units. The application's leases depend on them.
 */
@NullMarked
package dev.coordinator.host;

import org.jspecify.annotations.NullMarked;
