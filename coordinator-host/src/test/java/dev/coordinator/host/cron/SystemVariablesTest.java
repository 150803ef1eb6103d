package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SystemVariablesTest {

    @TempDir
    private Path root;

    @Test
    void theFilesAreReadAsPamReadsThem() throws IOException {
        write("etc/environment", """
                # A comment
                PATH="/opt/bin"
                  export APP_ENV=production
                PROXY="http://proxy:3128"
                PLAIN=$HOME/a b#comment
                LONG=one\\
                two
                no assignment
                LANG=C
                """);
        write("etc/default/locale", "LANG='de_DE.UTF-8'\n");

        assertThat(new SystemVariables(root, name -> false).forJob(true))
                .isEqualTo(Map.of(
                        "APP_ENV", "production",
                        "PROXY", "http://proxy:3128",
                        "PLAIN", "$HOME/a b",
                        "LONG", "onetwo",
                        "LANG", "de_DE.UTF-8"));
    }

    @Test
    void aVariableThatTheUserHasGivenStaysForTheJobsThatInheritIt() throws IOException {
        write("etc/environment", "APP_ENV=production\n");

        SystemVariables variables = new SystemVariables(root, "APP_ENV"::equals);

        assertThat(variables.forJob(true)).isEmpty();
        assertThat(variables.forJob(false)).containsEntry("APP_ENV", "production");
    }

    @Test
    void aChangeIsNoticedOnce() throws IOException {
        SystemVariables variables = new SystemVariables(root, name -> false);

        write("etc/environment", "APP_ENV=production\n");

        assertThat(variables.refresh()).isTrue();
        assertThat(variables.refresh()).isFalse();
        assertThat(variables.forJob(true)).containsKey("APP_ENV");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve("etc/default"));
        Files.writeString(root.resolve(file), text);
    }
}
