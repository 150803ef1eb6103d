package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

final class StoredHelpTest {

    @Test
    void eachCommandHasTheTextThatPicocliWouldPrint() throws IOException {
        assertIsStored(List.of("help"), new Coordctl(ProcessEnvironment.current()).fullCommandLine());
    }

    private static void assertIsStored(List<String> arguments, CommandLine command) throws IOException {
        assertThat(StoredHelp.askedFor(arguments, false)).contains(command.getUsageMessage(Ansi.OFF));
        assertThat(StoredHelp.askedFor(arguments, true)).contains(command.getUsageMessage(Ansi.ON));
        for (CommandLine below : command.getSubcommands().values()) {
            List<String> longer = new ArrayList<>(arguments);
            longer.add(below.getCommandName());
            assertIsStored(longer, below);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool set --help", "pool set -h", "help pool set"})
    void eachWayToAskFindsIt(String line) throws IOException {
        assertThat(StoredHelp.askedFor(List.of(line.split(" ")), false).orElseThrow())
                .startsWith("Usage: coordctl pool set ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"help ", "status", "pool help", "run --pool p -- worker --help", "help stauts", "-o json --help"
            })
    void otherCommandLinesAreParsed(String line) throws IOException {
        assertThat(StoredHelp.askedFor(List.of(line.split(" ", -1)), false)).isEmpty();
    }
}
