package dev.coordinator.host.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.testing.FullTier;
import dev.coordinator.time.Time;
import java.io.IOException;
import org.junit.jupiter.api.Test;

@FullTier("starts programs")
final class SystemCommandsTest {

    private final SystemCommands commands = new SystemCommands(Time.system());

    @Test
    void aProgramRunsByItsNameAndByTheFileThatWasFoundForIt() throws IOException {
        assertThat(commands.run("echo", "by name")).isEqualTo("by name\n");
        assertThat(commands.run(commands.find("echo").orElseThrow(), "by file")).isEqualTo("by file\n");
    }

    @Test
    void anAbsolutePathIsNotLookedUpInOtherFolders() {
        assertThatIOException().isThrownBy(() -> commands.run("/echo")).withMessage("/echo is not installed");
    }

    @Test
    void whatAProgramPrintsIsNotInTheMessageOfItsFailure() {
        assertThatThrownBy(
                        () -> commands.run("sh", "-c", "echo work --password hunter2: Permission denied >&2; exit 3"))
                .hasMessage("sh has exited with 3 (permission denied)")
                .satisfies(error -> assertThat(ErrorCauses.withheldFrom(error))
                        .hasValue("work --password hunter2: Permission denied"));
    }
}
