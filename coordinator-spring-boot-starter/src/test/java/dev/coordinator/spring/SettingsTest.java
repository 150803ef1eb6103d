package dev.coordinator.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.SpringProperties;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Settings reach the client, and wrong ones are explained at the start. */
@Timeout(180)
final class SettingsTest {

    private final ApplicationContextRunner application = ManualApplications.application(new ManualTime())
            .withPropertyValues(
                    "spring.application.name=billing", "coordinator.endpoints=127.0.0.1:" + FreePorts.draw());
    private final ApplicationContextRunner local = application.withPropertyValues("coordinator.enabled=false");

    @Test
    void poolAndInstanceHaveDefaults() {
        local.run(context -> {
            Member member = context.getBean(Membership.class).member();
            assertThat(member.pool()).isEqualTo("billing");
            assertThat(member.instanceId())
                    .matches("[\\w.-]+--[0-9a-f]{6}")
                    .doesNotContain("-" + ProcessHandle.current().pid() + "-");
        });
    }

    @Test
    void replicasWithOneHostNameAndPortHaveDifferentIds() {
        Set<String> ids = new HashSet<>();
        for (int replica = 0; replica < 2; replica++) {
            local.withPropertyValues("local.server.port=8081").run(context -> {
                Member member = context.getBean(Membership.class).member();
                assertThat(member.instanceId()).matches(".+:8081--[0-9a-f]{6}").startsWith(member.address() + "--");
                ids.add(member.instanceId());
            });
        }
        assertThat(ids).hasSize(2);
    }

    /** A cordon passes to the next process with the same text before the hyphens. */
    @Test
    void randomPortIsNoPartOfTheId() {
        local.withPropertyValues("server.port=0", "local.server.port=41234").run(context -> {
            Member member = context.getBean(Membership.class).member();
            assertThat(member.instanceId()).matches("[\\w.-]+--[0-9a-f]{6}");
            assertThat(member.address()).endsWith(":41234");
        });
    }

    /** A container can get the name of its host in this way. */
    @Test
    void variableReplacesTheKernelsHostName() {
        local.withPropertyValues("HOSTNAME=web-3", "local.server.port=8081").run(context -> {
            Member member = context.getBean(Membership.class).member();
            assertThat(member.instanceId()).startsWith("web-3:8081--");
            assertThat(member.address()).isEqualTo("web-3:8081");
        });
    }

    @Test
    void instanceWithAStateDirectoryKeepsItsId() {
        local.withPropertyValues("local.server.port=8081", "coordinator.state-dir=state")
                .run(context -> {
                    Member member = context.getBean(Membership.class).member();
                    assertThat(member.instanceId()).endsWith(":8081").isEqualTo(member.address());
                });
    }

    @Test
    void settingsReplaceTheDefaults() {
        local.withPropertyValues(
                        "coordinator.pool=ledger",
                        "coordinator.instance-id=ledger-1",
                        "coordinator.address=10.0.0.7:80",
                        "coordinator.priority=10",
                        "coordinator.lease-ttl=20s",
                        "coordinator.spread=true",
                        "coordinator.ends-with-process=true",
                        "coordinator.state-dir=/var/lib/ledger",
                        "coordinator.labels.zone=a")
                .run(context -> assertThat(context.getBean(Membership.class).member())
                        .isEqualTo(new Member("ledger", "ledger-1", "10.0.0.7:80", 10, Map.of("zone", "a"))
                                .leaseTtl(Duration.ofSeconds(20))
                                .spread(true)
                                .endsWithProcess(true)
                                .stateDirectory(Path.of("/var/lib/ledger"))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    coordinator.endpoints=             | coordinator.endpoints is missing.
                    coordinator.endpoints=n1:x         | coordinator.endpoints is wrong: 'n1:x'
                    coordinator.pool=a b               | coordinator.pool is wrong: pool must be 1 to 253 of
                    coordinator.instance-id=/a         | coordinator.instance-id is wrong: instanceId must be 1 to 128 of
                    coordinator.priority=1000001       | coordinator.priority is wrong: priority must be from -1000000 to
                    coordinator.labels.a=${long}       | coordinator.labels is wrong: label a must be at most 256
                    coordinator.lease-ttl=20           | coordinator.lease-ttl is wrong: leaseTtl must be from 1 s to 3 h
                    coordinator.attempt-timeout=1ms    | coordinator.attempt-timeout is wrong: attemptTimeout must be from
                    coordinator.tls.ca=missing.crt     | coordinator.tls is wrong: missing.crt
                    coordinator.tls.certificate=a      | Only one of coordinator.tls.certificate and coordinator.tls.key
                    coordinator.token-file=missing.txt | coordinator.token-file is wrong: missing.txt: no such file
                    coordinator.connection-file=none   | coordinator.connection-file is wrong: none: no such file
                    coordinator.state-dir=state        | coordinator.state-dir would have no effect
                    spring.application.name=           | neither coordinator.pool nor spring.application.name is set
                    """)
    void wrongSettingIsNamedAtTheStart(String setting, String problem) {
        application.withPropertyValues("long=" + "x".repeat(257), setting).run(context -> {
            FailureAnalysis analysis = requireNonNull(
                    new SettingException.Analyzer().analyze(requireNonNull(context.getStartupFailure())));
            assertThat(analysis.getDescription()).contains(problem);
            assertThat(analysis.getAction()).isNotBlank();
        });
    }

    /** With AOT, the build decides which beans exist. */
    @Test
    void beansDoNotDependOnWhetherTheStarterIsEnabled() {
        local.run(context -> {
            assertThat(context.containsBeanDefinition("coordinator")).isTrue();
            assertThat(context.getBeanProvider(Coordinator.class).getIfAvailable())
                    .isNull();
        });
    }

    /** Spring would halt this process after the refresh, so the test only creates the client. */
    @Test
    void trainingRunNeedsNoConnectionFileAndCannotJoin() {
        CoordinatorProperties properties = new Binder(
                        new MapConfigurationPropertySource(Map.of("coordinator.connection-file", "none")))
                .bindOrCreate("coordinator", CoordinatorProperties.class);
        local.run(
                context -> { // Spring has read the property by now.
                    SpringProperties.setProperty("spring.context.exit", "onRefresh");
                    try (Coordinator client = ClientSettings.connect(properties, new ManualTime())) {
                        assertThatIllegalStateException().isThrownBy(() -> client.join(Member.of("billing", "a")));
                    } finally {
                        SpringProperties.setProperty("spring.context.exit", null);
                    }
                });
    }

    @Test
    void misspelledSettingIsAnError() {
        application
                .withPropertyValues("coordinator.endpoint=n1")
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("coordinator.endpoint"));
    }

    @Test
    void stopTimeoutIsAnError() {
        application
                .withPropertyValues("coordinator.stop-timeout=1m")
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("coordinator.stop-timeout"));
    }

    @Test
    void editorsKnowAndDescribeEachProperty() throws IOException {
        Map<String, String> described = new TreeMap<>();
        try (InputStream metadata = getClass().getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            for (JsonNode property : new ObjectMapper().readTree(metadata).get("properties")) {
                described.put(
                        property.get("name").asString(),
                        property.path("description").asString());
            }
        }
        assertThat(described.keySet())
                .containsExactlyInAnyOrderElementsOf(
                        properties("coordinator.", CoordinatorProperties.class).toList());
        assertThat(described.values()).allSatisfy(text -> assertThat(text).isNotBlank());
        String page = Files.readString(Path.of("../docs/reference/spring-details.md"));
        assertThat(described.keySet())
                .allSatisfy(name -> assertThat(page).contains("`" + name.substring("coordinator.".length())));
    }

    private static Stream<String> properties(String prefix, Class<?> type) {
        return Stream.of(type.getRecordComponents()).flatMap(component -> {
            String name =
                    prefix + component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            return component.getType().isRecord() ? properties(name + ".", component.getType()) : Stream.of(name);
        });
    }
}
