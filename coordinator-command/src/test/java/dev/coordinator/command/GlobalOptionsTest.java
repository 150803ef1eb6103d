package dev.coordinator.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

final class GlobalOptionsTest {

    @Test
    void anotherConnectionLeavesAllOtherOptions() {
        GlobalOptions options = new GlobalOptions();
        for (OptionSpec option : CommandSpec.forAnnotatedObject(options).options()) {
            Object value = option.typeInfo().isBoolean() ? true : option.longestName();
            option.setValue(value);
        }
        Map<String, String> given = Map.of("--connection", "orders.connection");

        GlobalOptions copy = options.withConnectionOptions(name -> Optional.ofNullable(given.get(name)));

        assertThat(copy.connection).isEqualTo("orders.connection");
        assertThat(copy.timeout).isEqualTo("--timeout");
        assertThat(copy).usingRecursiveComparison().ignoringFields("connection").isEqualTo(options);
    }
}
