package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DelegatedWorkTest {

    private static final Map<String, String> VARIABLES = Map.of("COMPOSE", "docker compose");

    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '~', commentCharacter = '%', textBlock = """
            docker # docker run --rm report
            docker # cd /srv && /usr/bin/docker compose -f app.yml --profile all up -d
            docker # flock -n /tmp/lock ./docker container start db
            docker # env A="b c" docker -H unix:///run/other.sock restart db
            docker # docker ps -q | xargs docker restart
            docker # docker exec db dump && docker run upload
            docker # ssh backup 'mkdir a; ls' || { docker start spare; }
            docker-compose # sudo -u shop docker-compose run --rm web rake
            docker # cd /srv && $COMPOSE run --rm web rake
            docker # cronic docker run report
            docker # find /srv/inbox -name '*.csv' -exec docker run import {} +
            docker # busybox sh -c "docker run report"
            docker # echo "done: $(docker run report)" >out
            docker # flock /tmp/lock -c 'if true; then docker run report; fi'
            docker # su - shop -c "docker start report"
            docker-compose # "$HOME/my tools/docker-compose" up
            podman # TZ=UTC podman start -a report
            systemctl # sudo -u root systemctl start --wait orders.service
            systemctl # systemctl --user enable --now orders
            service # sh -c 'service nginx restart'
            systemd-run # bash -ec "systemd-run --wait report"
            """)
    void theStartOfAContainerOrUnitIsARisk(String program, String command) {
        assertThat(DelegatedWork.riskOf(command, VARIABLES).orElseThrow().describe())
                .startsWith("What " + program + " starts")
                .endsWith("--accept delegated-work");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "docker exec web npm run report",
                "cd /srv && sudo docker compose -f app.yml exec -T web rake start | gzip >out",
                "docker compose --verbose exec run report",
                "docker exec web sh -c 'cd /app && service worker restart'",
                "tar c /srv | ssh backup 'cat >srv.tar; sudo systemctl restart index'",
                "sudo ssh backup sudo docker run report",
                "docker system prune -f",
                "docker logs web | grep start",
                "docker compose pull",
                "find /var/lib/docker -name '*.log' -exec docker exec web rake start {} +",
                "systemctl reload nginx",
                "systemctl is-active start.service",
                "systemctl enable orders",
                "echo docker run",
                "echo \"backup failed; docker restart needed\"",
                "echo '$(docker run report)'",
                "report # then docker restart app",
                "pgrep -c 'docker run'",
                "sshpass -f password ssh backup 'cd /srv && docker compose up -d'",
                "sudo kubectl exec web -- service nginx restart",
                "$COMPOSE exec web rake start",
                "/opt/docker/report run",
                "my-docker run",
                "service-check web start"
            })
    void otherCommandsAreNone(String command) {
        assertThat(DelegatedWork.riskOf(command, VARIABLES)).isEmpty();
    }

    @Test
    void theArgumentsOfAProgramKeepTheirBounds() {
        assertThat(DelegatedWork.riskOf(List.of("sh", "-c", "cd shop && docker compose up -d")))
                .isPresent();
        assertThat(DelegatedWork.riskOf(List.of("env", "A=b c", "docker", "run", "report")))
                .isPresent();
        assertThat(DelegatedWork.riskOf(List.of("ssh", "backup", "cd shop && docker compose up -d")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a ", "sudo ", "docker -a b ", "ssh '", "(", "a/", "a=b "})
    void theLongestLineOfACrontabIsSearchedToItsEnd(String piece) {
        assertThat(DelegatedWork.riskOf(piece.repeat(32_000 / piece.length()) + "; docker run a", VARIABLES))
                .isPresent();
    }
}
