package dev.coordinator.host.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.service.FakeHost;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a start does with the containers of an earlier version. */
final class LeftoverContainersTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        old  | exited  | Name: '/shop'                                                        | rm old
        old  | exited  | HostConfig: {RestartPolicy: {Name: always}}                          | rm old
        app  | exited  | Name: '/shop', Config: {Labels: {com.docker.compose.project: store}} | rm app
        db   | exited  | Name: '/shop'                                                        | rename db shop-db
        app  | exited  | Name: '/shop'                                                        | ""
        old  | exited  | Name: '/harmless'                                                    | ""
        old  | running | Name: '/shop'                                                        | ""
        tool | exited  | HostConfig: {RestartPolicy: {Name: always}}                          | ""
        app  | exited  | Name: '/shop', HostConfig: {CgroupParent: ''}, Config: {Labels: {com.docker.compose.project: a}} | ""
        old  | exited  | HostConfig: {RestartPolicy: {Name: always}}, Config: {Labels: {com.docker.compose.project: store}} | rm old
        old  | exited  | HostConfig: {RestartPolicy: {Name: always}}, Config: {Labels: {com.docker.compose.project.config_files: 'compose.yaml,/run/coordctl-compose/a/start.yaml'}} | rm old
        more | exited  | HostConfig: {RestartPolicy: {Name: always}}, Config: {Labels: {com.docker.compose.project.config_files: 'compose.yaml,more.yml'}} | ""
        more | exited  | HostConfig: {RestartPolicy: {Name: always}}, Config: {Labels: {com.docker.compose.project: a, com.docker.compose.project.working_dir: '/a'}} | ""
        """)
    void onlyAStoppedContainerOfTheProjectThatIsInTheWayIsCleared(
            String service, String status, String fields, String command, @TempDir Path root) throws IOException {
        FakeHost host = new FakeHost(root);
        FakeDocker docker = new FakeDocker(host, root);
        docker.define("{name: shop, services: {app: {container_name: shop}, db: {}, tool: {profiles: [x]}}}");
        docker.container(service, fields + ", State: {Status: " + status + "}");

        docker.started();

        assertThat(String.join(
                        "",
                        host.changes().stream()
                                .filter(each -> each.startsWith("docker") && !each.endsWith("version"))
                                .toList()))
                .isEqualTo(command.isEmpty() ? "" : "docker --context default " + command);
    }
}
