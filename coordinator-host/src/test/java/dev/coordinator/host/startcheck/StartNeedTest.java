package dev.coordinator.host.startcheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a check finds in real files. */
final class StartNeedTest {

    @TempDir
    private Path folder;

    @Test
    void aProgramMustBeAnExecutableFile() throws IOException {
        assertThat(obstacle(file("good", "#!/bin/sh\n", "rwx------"))).isEmpty();
        assertThat(obstacle(file("text", "", "rw-------"))).contains(folder + "/text is not executable");
        assertThat(obstacle(folder + "/gone")).contains(folder + "/gone does not exist");
        assertThat(obstacle(folder.toString())).contains(folder + " is not a regular file");
        Path link = Files.createSymbolicLink(folder.resolve("current"), folder.resolve("removed"));
        assertThat(obstacle(link.toString())).contains(link + " does not exist");
    }

    @Test
    void aNameIsLookedUpInThePath() throws IOException {
        file("good", "", "rwx------");
        file("text", "", "rw-------");

        assertThat(obstacle("good")).isEmpty();
        assertThat(obstacle("text")).contains(folder + "/text is not executable");
        assertThat(obstacle("gone")).contains("gone is not found in PATH");
    }

    @Test
    void aScriptNeedsItsInterpreter() throws IOException {
        assertThat(obstacle(file("venv", "#!/no/such/python -u\n", "rwx------")))
                .contains(folder + "/venv needs an interpreter, but /no/such/python does not exist");
        assertThat(obstacle(file("windows", "#!/bin/sh\r\n", "rwx------")).orElseThrow())
                .endsWith("/bin/sh\\r does not exist");
        assertThat(obstacle(file("looked-up", "#!/usr/bin/env gone\n", "rwx------"))
                        .orElseThrow())
                .endsWith("gone is not found in PATH");
        assertThat(obstacle(file("options", "#!/usr/bin/env -S gone -u\n", "rwx------")))
                .isEmpty();
    }

    @Test
    void anotherUserNeedsPermissionsOfItsOwn() throws IOException {
        FileAccess other = new FileAccess(Optional.of("4711"));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));

        assertThat(new ProgramNeed("/bin/sh", "", other).obstacle()).isEmpty();
        assertThat(new ProgramNeed(file("open", "", "rwxr-xr-x"), "", other).obstacle())
                .contains(folder + "/open is not executable by the user with id 4711");
        assertThat(new DirectoryNeed(folder.toString(), other).obstacle()).isPresent();
    }

    @Test
    void aDirectoryMustExist() {
        assertThat(new DirectoryNeed(folder.toString(), FileAccess.OWN).obstacle())
                .isEmpty();
        assertThat(new DirectoryNeed(folder + "/gone", FileAccess.OWN).obstacle())
                .contains("the directory " + folder + "/gone does not exist");
    }

    private Optional<String> obstacle(String program) {
        return new ProgramNeed(program, "/no/such/folder:" + folder, FileAccess.OWN).obstacle();
    }

    private String file(String name, String text, String permissions) throws IOException {
        Path file = Files.writeString(folder.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions))
                .toString();
    }
}
