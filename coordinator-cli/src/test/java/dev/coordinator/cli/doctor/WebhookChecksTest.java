package dev.coordinator.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.ConfiguredWebhooks;
import dev.coordinator.v1.StatusResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WebhookChecksTest {

    @Test
    void aNodeThatLacksAWebhookIsNamed() {

        assertThat(WebhookChecks.compare(List.of(node("n1", "pager"), node("n2"), node("n3", "pager"))))
                .map(Finding::subject)
                .containsExactly("n2");
    }

    private static StatusResponse node(String id, String... webhooks) {
        return StatusResponse.newBuilder()
                .setNodeId(id)
                .setWebhooks(ConfiguredWebhooks.newBuilder().addAllNames(List.of(webhooks)))
                .build();
    }
}
