package dev.coordinator.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class FailureTextTest {

    private static final class Hang extends Exception implements FailureText.Publishable {
        Hang() {
            super("the program hangs");
        }
    }

    @Test
    void onlyAPublishableMessageReachesTheCluster() {
        assertThat(FailureText.of(new IOException("no access with Tr0ub4dor"))).isEqualTo("java.io.IOException");
        assertThat(FailureText.of(new Hang())).isEqualTo("the program hangs");
    }
}
