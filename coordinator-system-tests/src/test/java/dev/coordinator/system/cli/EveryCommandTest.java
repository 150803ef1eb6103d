package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each command of coordctl has a test that runs it on a terminal, with real nodes. */
final class EveryCommandTest {

    @Test
    void everyCommandHasATest() {
        Stream<String> covered = Stream.of(PoolCommandsIT.class, ToolCommandsIT.class, ClusterCommandsIT.class)
                .flatMap(tests -> Stream.of(tests.getDeclaredMethods()))
                .flatMap(test -> Stream.ofNullable(test.getAnnotation(RunsCommands.class)))
                .flatMap(commands -> Stream.of(commands.value()));

        assertThat(covered).hasSameElementsAs(CommandTerminal.ALL_COMMANDS);
    }
}
