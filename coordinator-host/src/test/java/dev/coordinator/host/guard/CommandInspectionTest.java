package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CommandInspectionTest {

    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "setsid -w work &",
                "setsid -w work &disown",
                "/usr/bin/setsid -fw work &>/dev/null",
                "setsid --fork --wait sh -c 'work &'",
                "runuser -m app -c 'work &'",
                "su \"$APP_USER\" -c 'work &' -p",
                "su app -pc 'work &'"
            })
    void workInTheBackgroundUnderAWaitingCommandIsFound(String command) {
        assertThat(CommandInspection.disguisesWork(command, List.of())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "setsid -f daemon -w &",
                "setsid daemon &",
                "runuser -u app -- mkdir -p /run/app; setsid daemon &",
                "setsid -w curl 'http://localhost/?a=1&b=2'",
                "true && setsid -w work >log 2>&1",
                "su app -c 'mkdir -p a &'",
                "cat /dev/zero /proc/kmsg / // \0"
            })
    void otherCommandsMayStartDaemons(String command) {
        assertThat(CommandInspection.disguisesWork(command, List.of())).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"job", "~/bin/job", "$HOME/bin/job", "cd app && nice ./outer", "sh app/outer", ". ~/functions"})
    void scriptsAreReadToo(String command) throws IOException {
        script("bin/job", "#!/usr/bin/env bash\nsetsid \\\n  -w work &\n");
        script("app/outer", "\"$(dirname \"$0\")/inner.sh\" &\n");
        script("app/inner.sh", "#!/bin/sh\n./outer\nsetsid -w work\n");

        Files.writeString(home.resolve("functions"), "start() { setsid -w work & }\n");

        assertThat(inspect(command)).isTrue();
    }

    @Test
    void commentsAndOtherLanguagesDoNotCount() throws IOException {
        script("bin/job", "#!/bin/sh\n  # Not setsid -w\nsetsid daemon &\n");
        script("bin/tool", "#!/usr/bin/python3\nprint('setsid -w work &')\n");

        assertThat(inspect("job; tool")).isFalse();
    }

    @Test
    void anInspectionThatHangsDelaysOnlyOneStart() {
        ManualTime time = new ManualTime();
        TimedInspection inspection = new TimedInspection(time);
        assertThat(inspection.resultOf(() -> true)).isTrue();
        CompletableFuture<Boolean> fileServer = new CompletableFuture<>();
        try {
            CompletableFuture<Boolean> result =
                    CompletableFuture.supplyAsync(() -> inspection.resultOf(fileServer::join));
            time.awaitTimer(TimedInspection.TIMEOUT);
            time.advance(TimedInspection.TIMEOUT);

            assertThat(result.join()).isTrue();
            assertThat(inspection.resultOf(() -> false)).isTrue();
        } finally {
            fileServer.complete(false);
        }
    }

    private boolean inspect(String command) {
        return CommandInspection.disguisesWork(command, List.of(home.toString(), "PATH=/none:" + home.resolve("bin")));
    }

    private void script(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }
}
