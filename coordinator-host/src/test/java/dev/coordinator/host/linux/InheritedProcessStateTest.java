package dev.coordinator.host.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class InheritedProcessStateTest {

    @Test
    void programsGetTheJavaOptionsOfTheCaller() {
        Map<String, String> environment = new HashMap<>(Map.of(
                "JAVA_TOOL_OPTIONS", "-Dhttps.proxyHost=proxy",
                "COORDCTL_CALLER_JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -Dhttps.proxyHost=proxy",
                "COORDCTL_CALLER_JDK_JAVA_OPTIONS", "@options",
                "_JAVA_OPTIONS", ""));

        InheritedProcessState.restoreEnvironment(environment);

        assertThat(environment)
                .isEqualTo(Map.of(
                        "JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -Dhttps.proxyHost=proxy",
                        "JDK_JAVA_OPTIONS", "@options",
                        "_JAVA_OPTIONS", ""));
    }
}
