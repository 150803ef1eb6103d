package dev.coordinator.cli;

import dev.coordinator.command.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TopTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final CliRunner cli =
            new CliRunner().with("COORDCTL_ENDPOINTS", FakeNode.nowhere()).with("TERM", "xterm");

    @Test
    void aTerminalWithoutCursorMovementIsRejected() {
        golden.check(2, cli.with("TERM", "dumb").run("top"));
    }

    @Test
    void jsonIsRejected() {
        golden.check(2, cli.run("top", "-o", "json"));
    }

    @Test
    void optionsBeyondTheirLimitsAreRejected() {
        golden.check(2, cli.run("top", "--interval", "100ms"));
        golden.check(2, cli.run("top", "--limit", "0"));
        golden.check(2, cli.run("top", "--sort", "age"));
    }
}
