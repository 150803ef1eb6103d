package dev.coordinator.common.launch;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Folder into which class archives are written automatically, one for each path and version of Java. */
final class ClassArchiveCache {

    /** Enough for coordctl and a node of two releases. */
    static final int MAX_ARCHIVES = 4;

    private static final Duration MAX_UNUSED = Duration.ofDays(30);

    /** The names that the launch scripts choose. The folder may have other files. */
    private static final String ARCHIVES = "{_,coordinator-server-}*.jsa";

    /** Ending of the file with the class path of an archive. */
    private static final String JARS = ".jars";

    private record CachedFile(Path path, Instant lastUse) {}

    private ClassArchiveCache() {}

    /** The time of this file is that of the last attempt to write the archive, and its text says why that failed. */
    static Path logOf(Path archive) {
        return Path.of(archive + ".log");
    }

    /** Deletes the archives for other versions of Java, whose paths have the same start, with their records. */
    static void deleteOthers(Path archive, String start) throws IOException {
        String normalStart = Path.of(start).toString();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(archive.resolveSibling(""), "*.jsa*")) {
            for (Path file : files) {
                if (file.toString().startsWith(normalStart) && !file.toString().startsWith(archive.toString())) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /** Records for which jars an archive is written. */
    static void recordJars(Path archive, String classPath) throws IOException {
        Files.writeString(Path.of(archive + JARS), classPath);
    }

    /**
     * Makes room for a new archive: deletes those whose jars are gone, and then the least recently used. Their logs stay
     * for a while, because they keep a program from writing the same archive again within an hour.
     */
    static void makeRoomFor(Path archive, Instant now) throws IOException {
        Path folder = archive.toAbsolutePath().resolveSibling("");
        Instant oldest = now.minus(MAX_UNUSED);
        int kept = 1;
        for (CachedFile other : lastUsedFirst(folder, ARCHIVES)) {
            if (other.path().getFileName().equals(archive.getFileName())) {
                continue;
            }
            if (kept < MAX_ARCHIVES && other.lastUse().isAfter(oldest) && !hasLostJars(other.path())) {
                kept++;
                continue;
            }
            for (String ending : List.of("", ".size", JARS)) {
                Files.deleteIfExists(Path.of(other.path() + ending));
            }
        }
        for (CachedFile companion : lastUsedFirst(folder, ARCHIVES + ".*")) {
            String name = companion.path().toString();
            Path owner = Path.of(name.substring(0, name.lastIndexOf('.')));
            // A writer that was killed leaves a draft, which is as large as an archive.
            Instant limit = name.endsWith(".new") ? now.minus(Duration.ofHours(1)) : oldest;
            if (!Files.exists(owner) && companion.lastUse().isBefore(limit)) {
                Files.deleteIfExists(companion.path());
            }
        }
    }

    /** False for the archives of releases that record no jars. */
    private static boolean hasLostJars(Path archive) {
        try {
            return Stream.of(Files.readString(Path.of(archive + JARS)).split(File.pathSeparator))
                    .anyMatch(jar -> !new File(jar).exists());
        } catch (IOException unknown) {
            return false;
        }
    }

    private static List<CachedFile> lastUsedFirst(Path folder, String glob) throws IOException {
        List<CachedFile> files = new ArrayList<>();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(folder, glob)) {
            for (Path path : paths) {
                try {
                    BasicFileAttributes file =
                            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                    if (file.isRegularFile()) {
                        files.add(new CachedFile(
                                path,
                                Collections.max(List.of(file.lastAccessTime(), file.lastModifiedTime()))
                                        .toInstant()));
                    }
                } catch (NoSuchFileException gone) {
                    // Another writer has just deleted it.
                }
            }
        }
        files.sort(Comparator.comparing(CachedFile::lastUse).reversed());
        return files;
    }
}
