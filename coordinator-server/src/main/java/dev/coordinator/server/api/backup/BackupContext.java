package dev.coordinator.server.api.backup;

import dev.coordinator.server.revision.KnownTokens;
import java.util.function.Supplier;

/**
 * What backups need of a node besides the replicated state.
 *
 * @param tokens supplies what a backup says about tokens
 */
public record BackupContext(Supplier<KnownTokens> tokens, LastBackup last) {}
