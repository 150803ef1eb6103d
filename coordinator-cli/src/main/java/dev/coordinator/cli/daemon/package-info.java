/**
 * Daemons on an application's host: {@code run}, {@code cron}, and the {@code agent} with its adapter {@code cycle}.
 * They keep running beside the application, and its leases depend on them.
 *
 * <p>All other packages of {@code coordctl} are the operator's tool, and none of them imports a daemon.
 */
@NullMarked
package dev.coordinator.cli.daemon;

import org.jspecify.annotations.NullMarked;
