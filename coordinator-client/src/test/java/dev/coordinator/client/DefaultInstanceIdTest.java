package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.internal.DefaultInstanceId;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class DefaultInstanceIdTest {

    @Test
    void anyHostNameGivesAValidId() {
        assertThat(Member.of("billing").instanceId()).matches("[A-Za-z0-9._-]+--[0-9a-f]{6}");
        assertThat(DefaultInstanceId.placeOf("Jo's Mac.local", "")).isEqualTo("Jo-s-Mac.local");
        assertThat(DefaultInstanceId.draw(DefaultInstanceId.placeOf("h".repeat(200), ":80")))
                .hasSize(128)
                .contains("h:80--");
    }

    @Test
    void aStateDirectoryNeedsAnIdThatSurvivesARestart() {
        Path directory = Path.of("state");
        assertThatThrownBy(() -> Member.of("billing").stateDirectory(directory)).hasMessageContaining("instance id");
        assertThat(Member.of("billing", "shard--000001")
                        .stateDirectory(directory)
                        .stateDirectory())
                .contains(directory);
    }
}
