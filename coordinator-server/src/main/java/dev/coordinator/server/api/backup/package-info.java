/**
 * Backups: the state after one log entry, as records and as a file.
 *
 * <p>A backup is read completely or rejected: nothing is skipped, and nothing acts on it before its end was verified.
 * {@code BackupFile} describes the format.
 *
 * <p><b>May import</b> {@code replication}, {@code revision}, {@code cluster} and {@code lease}, and nothing else of the API.
 */
@NullMarked
package dev.coordinator.server.api.backup;

import org.jspecify.annotations.NullMarked;
