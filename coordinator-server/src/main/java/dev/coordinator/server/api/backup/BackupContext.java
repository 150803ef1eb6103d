package dev.coordinator.server.api.backup;

import dev.coordinator.v1.BackupTokens;
import java.util.function.Supplier;

/**
 * What backups need of a node besides the replicated state.
 *
 * @param tokens supplies what a backup says about tokens
 */
public record BackupContext(Supplier<BackupTokens> tokens, LastBackup last) {}
