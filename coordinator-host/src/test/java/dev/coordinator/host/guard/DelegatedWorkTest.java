package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DelegatedWorkTest {

    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '~', commentCharacter = '%', textBlock = """
            docker # docker run --rm report
            docker # cd /srv && /usr/bin/docker compose -f app.yml exec -T web rake
            docker # flock -n /tmp/lock docker exec db backup
            podman # TZ=UTC podman start -a report
            systemctl # sudo -u root systemctl start --wait orders.service
            service # sh -c 'service nginx restart'
            systemd-run # sh -c systemd-run --wait report
            ssh # tar c /srv | ssh backup 'cat >srv.tar'
            at # echo report | at now + 1 minute
            tmux # tmux new -d report
            """)
    void namesTheProgramThatHandsTheWorkOver(String program, String command) {
        assertThat(DelegatedWork.warningFor(command).orElseThrow()).startsWith(program + " lets");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo \"at noon\"",
                "report --at 5",
                "docker system prune -f",
                "systemctl reload nginx",
                "ssh-keygen -R host",
                "cat /etc/ssh/config",
                "/opt/docker/report run",
                "php artisan batch"
            })
    void passesOtherCommands(String command) {
        assertThat(DelegatedWork.warningFor(command)).isEmpty();
    }

    @Test
    void onlyTheClientItselfIsARisk() {
        assertThat(List.of("docker", "/usr/bin/podman", "docker-compose", "systemctl"))
                .allMatch(program -> DelegatedWork.riskOf(program).isPresent());
        assertThat(List.of("dockerd", "/opt/docker/report", "sh", "my-docker"))
                .allMatch(program -> DelegatedWork.riskOf(program).isEmpty());
    }
}
