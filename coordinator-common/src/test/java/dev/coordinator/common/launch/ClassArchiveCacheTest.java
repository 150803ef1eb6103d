package dev.coordinator.common.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClassArchiveCacheTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

    @TempDir
    Path cache;

    @Test
    void theLeastRecentlyUsedArchivesMakeRoom() throws IOException {
        for (int days = 1; days <= 5; days++) {
            file("_" + days + ".jsa", days);
        }
        file("_5.jsa.size", 5);
        file("_5.jsa.log", 5);

        ClassArchiveCache.makeRoomFor(cache.resolve("_new.jsa"), NOW);

        assertThat(cache.toFile().list()).containsExactlyInAnyOrder("_1.jsa", "_2.jsa", "_3.jsa", "_5.jsa.log");
    }

    @Test
    void anArchiveWhoseJarIsGoneIsDeleted() throws IOException {
        Path jar = file("coordctl.jar", 0);
        ClassArchiveCache.recordJars(file("_installed.jsa", 9), jar.toString());
        ClassArchiveCache.recordJars(file("_removed.jsa", 0), jar + ":" + cache.resolve("gone.jar"));

        ClassArchiveCache.makeRoomFor(cache.resolve("_new.jsa"), NOW);

        assertThat(cache.toFile().list())
                .containsExactlyInAnyOrder("coordctl.jar", "_installed.jsa", "_installed.jsa.jars");
    }

    @Test
    void oldFilesAreDeletedUnlessTheyBelongToAnotherProgramOrAUsedArchive() throws IOException {
        file("coordinator-server-1.1.0-17.jsa", 31);
        file("coordinator-server-1.1.0-17.jsa.log", 31);
        file("_killed.jsa.new", 1);
        file("_writing.jsa.new", 0);
        file("_used.jsa", 1);
        file("_used.jsa.size", 90);
        file("application.jsa", 90);

        ClassArchiveCache.makeRoomFor(cache.resolve("_new.jsa"), NOW);

        assertThat(cache.toFile().list())
                .containsExactlyInAnyOrder("_writing.jsa.new", "_used.jsa", "_used.jsa.size", "application.jsa");
    }

    @Test
    void aRequestedArchiveReplacesThoseForOtherVersionsOfJava() throws IOException {
        Path archive = file("coordctl-21.jsa", 0);
        for (String name :
                new String[] {"coordctl-21.jsa.size", "coordctl-17.jsa", "coordctl-17.jsa.size", "server-17.jsa"}) {
            file(name, 0);
        }

        ClassArchiveCache.deleteOthers(archive, cache + "/coordctl-");

        assertThat(cache.toFile().list())
                .containsExactlyInAnyOrder("coordctl-21.jsa", "coordctl-21.jsa.size", "server-17.jsa");
    }

    private Path file(String name, int unusedDays) throws IOException {
        Path file = Files.createFile(cache.resolve(name));
        FileTime time = FileTime.from(NOW.minus(Duration.ofDays(unusedDays)));
        Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(time, time, null);
        return file;
    }
}
