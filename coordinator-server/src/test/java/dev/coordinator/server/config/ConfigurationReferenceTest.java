package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.GeneratedPart;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the configuration reference equals the one generated from the keys. */
final class ConfigurationReferenceTest {

    @Test
    void everyKeyHasADescription() {
        assertThat(ConfigKeys.ALL)
                .allSatisfy(configKey ->
                        assertThat(configKey.meaning()).as(configKey.name()).endsWith("."));
    }

    @Test
    void pageHasEveryKeyWithItsDefaultAndLimits() {
        List<String> lines = new ArrayList<>();
        String section = "";
        for (ConfigKey<?> configKey : ConfigKeys.ALL) {
            String top = configKey.name().replaceAll("\\..*", "");
            if (!top.equals(section)) {
                lines.addAll(
                        List.of("", "## " + top, "", "| key | default | allowed | meaning |", "|---|---|---|---|"));
                section = top;
            }
            lines.add("| `%s` | %s | %s | %s |"
                    .formatted(
                            configKey.name(),
                            configKey.defaultText(),
                            configKey.valueFormat().limits(),
                            configKey.meaning()));
        }
        GeneratedPart.of("configuration.md", "keys").check(String.join("\n", lines));
    }
}
