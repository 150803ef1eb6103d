package dev.coordinator.host.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A project whose {@code up} fails until its database has recovered. */
final class ProjectStartTest {

    private final FakeHost host;
    private final FakeDocker docker;
    private boolean hasRecovered;
    private int attempts;

    ProjectStartTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root);
        this.docker = new FakeDocker(host, root);
        docker.define("{name: shop, services: {db: {}, cache: {}, web: {depends_on:"
                + " {db: {condition: service_healthy}, cache: {condition: service_started}}}}}");
        host.answer(
                        "--output=cat",
                        " Container shop-db-1  Error\ndependency failed to start: hunter2\n Container a  Stopped\n")
                .respond("systemctl start", command -> {
                    attempts++;
                    if (!hasRecovered) {
                        throw new HostCommands.CommandFailedException("systemctl has exited with 1");
                    }
                    return "";
                });
    }

    @Test
    void aDatabaseIsLeftToRecover() throws IOException {
        docker.container("db", "State: {Health: {Status: unhealthy}}");
        Future<?> recovery = host.time().schedule(Duration.ofMinutes(2), () -> {
            hasRecovered = true;
            docker.container("db", "");
        });

        docker.started();

        assertThat(recovery.isDone()).isTrue();
        assertThat(attempts).isEqualTo(2);
        assertThat(host.changes()).noneMatch(command -> command.endsWith("stop"));
    }

    @Test
    void composeDoesNotRunWithoutItsMounts() {
        host.respond("list-units", command -> "nas.mount loaded inactive dead /nas\n")
                .answer("--output=cat", "");
        host.set(FakeDocker.UNIT, "Wants=absent.mount nas.mount").set("nas.mount", "Where=/nas");

        assertThatThrownBy(docker::started).hasMessageEndingWith("lacks the mount /nas");
        assertThat(attempts).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        db  | State: {Health: {Status: unhealthy}}                 | 57
        web | State: {Health: {Status: unhealthy}}                 | 12
        cache | State: {Health: {Status: unhealthy}}               | 12
        db  | RestartCount: 3, State: {Health: {Status: starting}} | 12
        db  | State: {}                                            | 12
        db  | State: {Status: exited}                              | 0
        """)
    void onlyARecoveryGetsTheWholeTime(String service, String fields, int seconds) {
        host.set(FakeDocker.UNIT, "TimeoutStartUSec=1min");
        docker.container(service, fields);

        assertThatThrownBy(docker::started)
                .hasMessageContaining("Compose has failed (dependency failed to start). See")
                .hasMessageNotContaining("hunter2");

        assertThat(host.time().instant()).isEqualTo(ManualTime.START.plusSeconds(seconds));
        assertThat(host.changes())
                .filteredOn(command -> command.endsWith("compose stop"))
                .hasSize(seconds > 0 ? 1 : 0);
    }
}
