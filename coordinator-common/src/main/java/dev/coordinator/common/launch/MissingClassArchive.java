package dev.coordinator.common.launch;

import dev.coordinator.common.io.ProcessUser;
import dev.coordinator.common.launch.ClassArchivePolicy.Surroundings;
import dev.coordinator.time.Time;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Class archive that the launch script has named, but has not found or could not use. This class decides whether it is
 * written for later starts, and starts the {@link ClassArchiveWriter}.
 *
 * <p>Writing takes 5 to 10 s of CPU time.
 *
 * <p>Java crashes on a damaged archive, so the script doesn't use one that was cut off or changed.
 */
public final class MissingClassArchive {

    private static final String PROPERTY = "coordinator.missingArchive";

    /** Between two attempts, unless Java or Coordinator was updated. */
    private static final Duration PAUSE = Duration.ofHours(1);

    /** The writer outlives the program, gets none of its signals, and has the lowest priority. */
    private static final List<String> DETACHED = List.of("/bin/sh", "-c", "setsid nice -n 19 \"$@\" &", "sh");

    private final Path archive;
    private final ClassArchivePolicy policy;

    MissingClassArchive(Path archive, ClassArchivePolicy policy) {
        this.archive = archive;
        this.policy = policy;
    }

    /**
     * Starts the writer if an archive is missing and may be written. The program works without one, so this never fails.
     *
     * @param variable that has the user's choice, such as {@code COORDCTL_ARCHIVE}
     * @param classList the resource that lists the classes
     */
    public static void writeInBackground(String variable, String classList, Time time) {
        String named = System.getProperty(PROPERTY);
        if (named == null) {
            return;
        }
        try {
            Path archive = Path.of(named);
            ClassArchivePolicy policy = ClassArchivePolicy.of(System.getenv().getOrDefault(variable, ""), archive);
            if (policy.writesIn(new Surroundings(Path.of("/"), System.getenv()))) {
                MissingClassArchive missing = new MissingClassArchive(archive, policy);
                Optional<Path> folder = missing.beginAttempt(installedAt(), time.instant());
                if (folder.isPresent()) {
                    missing.startWriter(folder.get(), classList);
                }
            }
        } catch (IOException | InvalidPathException impossibleHere) {
            // For example, the home directory is read-only.
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /** Like {@link #writeInBackground}, but after a delay, and not at all if the program ends before that. */
    public static void writeAfter(Duration delay, String variable, String classList, Time time) {
        if (System.getProperty(PROPERTY) == null) {
            return;
        }
        Thread.ofPlatform().daemon().name("class-archive").start(() -> {
            try {
                time.sleep(delay);
                writeInBackground(variable, classList, time);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /**
     * Creates the archive's folder and records the attempt in it.
     *
     * @return that folder; empty during the pause after an attempt, or if another user could replace the archive
     */
    Optional<Path> beginAttempt(Instant installedAt, Instant now) throws IOException {
        Path log = ClassArchiveCache.logOf(archive);
        if (Files.exists(log, LinkOption.NOFOLLOW_LINKS)) {
            Instant last =
                    Files.getLastModifiedTime(log, LinkOption.NOFOLLOW_LINKS).toInstant();
            if (!last.isBefore(installedAt) && Duration.between(last, now).abs().compareTo(PAUSE) < 0) {
                return Optional.empty();
            }
        }
        Path folder = archive.resolveSibling("");
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(
                    folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        if (!isSafe(folder.toRealPath())) {
            return Optional.empty();
        }
        // A new file, so that no link can lead to another one.
        Files.deleteIfExists(log);
        Files.createFile(log);
        return Optional.of(folder);
    }

    /** The folders above a named one don't count: the script checks the file that it has opened, not its path. */
    private boolean isSafe(Path folder) throws IOException {
        int user = ProcessUser.effectiveId();
        if (policy != ClassArchivePolicy.NAMED_FOLDER) {
            for (Path above = folder.getParent(); above != null; above = above.getParent()) {
                if (!FolderAccess.of(above).protectsFiles(user)) {
                    return false;
                }
            }
        }
        return FolderAccess.of(folder).isExclusive(user);
    }

    /** The last change of Java or a jar. Packages keep the times of their content, so this reads those of the inodes. */
    private static Instant installedAt() throws IOException {
        Instant latest = changedAt(java());
        for (String jar : classPath().split(File.pathSeparator, -1)) {
            Instant changed = changedAt(Path.of(jar));
            latest = changed.isAfter(latest) ? changed : latest;
        }
        return latest;
    }

    private static Instant changedAt(Path file) throws IOException {
        return ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant();
    }

    /**
     * The writer gets none of the user's options and variables: Java creates no archive with some agents and collectors.
     * It checks and uses its working directory, so it doesn't matter if another user replaces the folder meanwhile.
     */
    private void startWriter(Path folder, String classList) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(DETACHED);
        command.addAll(List.of(java().toString(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
        // An archive records this option, which the launch scripts set.
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(List.of("-cp", classPath(), ClassArchiveWriter.class.getName(), classList));
        command.addAll(List.of("/proc/self/cwd/" + archive.getFileName(), ClassArchiveWriter.AUTOMATIC));
        ProcessBuilder writer = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        writer.environment().clear();
        writer.environment().putAll(Map.of("PATH", "/usr/bin:/bin", "LC_ALL", "C.UTF-8"));
        writer.start().waitFor();
    }

    private static Path java() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    private static String classPath() {
        return System.getProperty("java.class.path");
    }
}
