package dev.coordinator.cli.backup;

import dev.coordinator.command.PrivateFiles;
import dev.coordinator.command.text.Formats;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Folder that keeps the last backups of a cluster. Each name has the time and the cluster's id, but only the
 * content shows whether a newer backup continues an older one.
 */
final class BackupFolder {

    private static final String SUFFIX = ".backup";
    private static final String UNFINISHED = "unfinished" + SUFFIX;
    private static final String TIME_PATTERN = "[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{6}Z";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** No command still writes a file that has not changed for so long. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    private final Path path;

    /** Creates the folder if it is missing, for its owner only. */
    BackupFolder(Path path) throws IOException {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new FileSystemException(path.toString(), null, "is no folder, which --keep needs");
        }
        PrivateFiles.createFolder(path);
        this.path = path;
    }

    /** The name after which a file is named while it is written. */
    Path unfinished() {
        return path.resolve(UNFINISHED);
    }

    Path fileFor(String clusterId, Instant time) {
        return path.resolve(TIME.format(time) + ending(clusterId));
    }

    private static String ending(String clusterId) {
        return "-" + clusterId.replaceAll("[^A-Za-z0-9._-]", "_") + SUFFIX;
    }

    /**
     * Deletes the oldest backups of this cluster, and what killed commands have left. Touches no other file.
     *
     * @param saved stays, even if the clock was set back
     * @param keep the number of backups that remain, with {@code saved}
     * @return the backups that were deleted
     * @throws UnexpectedBackupException if a backup of this cluster is not continued by a newer one. None is deleted then
     */
    List<Path> prune(String clusterId, Path saved, int keep, Instant now) throws IOException {
        for (Path partial : filesLike(Pattern.quote(UNFINISHED) + "\\.[0-9]+\\.partial")) {
            if (Files.getLastModifiedTime(partial).toInstant().isBefore(now.minus(ABANDONED_AFTER))) {
                Files.deleteIfExists(partial);
            }
        }
        List<Path> others = filesLike(TIME_PATTERN + Pattern.quote(ending(clusterId)));
        others.remove(saved);
        List<Path> ancestors = ancestorsOf(StoredBackup.read(saved), others);
        List<Path> oldest = ancestors.subList(0, Math.max(0, ancestors.size() - (keep - 1)));
        for (Path file : oldest) {
            Files.deleteIfExists(file);
        }
        return List.copyOf(oldest);
    }

    /** Returns the files in the order of their states, the oldest first. */
    private static List<Path> ancestorsOf(StoredBackup newest, List<Path> files) throws IOException {
        List<StoredBackup> backups = new ArrayList<>();
        for (Path file : files) {
            try {
                backups.add(StoredBackup.read(file));
            } catch (VerifiedBackup.InvalidBackupException e) {
                throw new UnexpectedBackupException(
                        file + " can't be read (" + e.getMessage() + "). Move that file out of the folder.");
            }
        }
        backups.sort(Comparator.comparingLong(StoredBackup::logIndex));
        List<Path> foreign = new ArrayList<>();
        StoredBackup next = newest;
        for (StoredBackup backup : backups.reversed()) {
            if (newest.continues(backup) || next.continues(backup)) {
                next = backup;
            } else {
                foreign.add(backup.file());
            }
        }
        if (!foreign.isEmpty()) {
            throw new UnexpectedBackupException("it doesn't continue " + Formats.count(foreign.size(), "backup")
                    + " in this folder, of which the latest is " + foreign.getFirst()
                    + ". The cluster was probably created again. If it should have its earlier data, restore that"
                    + " backup. Otherwise move the earlier backups out of the folder.");
        }
        return backups.stream().map(StoredBackup::file).toList();
    }

    /** In the order of their names. */
    private List<Path> filesLike(String name) throws IOException {
        Pattern pattern = Pattern.compile(name);
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file ->
                            pattern.matcher(String.valueOf(file.getFileName())).matches())
                    .filter(Files::isRegularFile)
                    .sorted()
                    .collect(Collectors.toCollection(ArrayList::new));
        }
    }

    /** The message says what keeps the new backup from replacing older ones, and what to do. */
    static final class UnexpectedBackupException extends IOException {

        UnexpectedBackupException(String message) {
            super(message);
        }
    }
}
