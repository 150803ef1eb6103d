package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Titles tell jobs apart, and show no secret. */
final class CommandTitleTest {

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '~', textBlock = """
            cd /srv && venv/bin/python manage.py clearsessions --verbosity 0 => manage.py clearsessions
            /bin/bash -l -c 'cd /a && RAILS_ENV=production bundle exec rake invoices:send --silent' => rake invoices:send
            cd /srv && php7.4 -d memory_limit=1G artisan schedule:run >> /dev/null 2>&1 => artisan schedule:run
            /usr/bin/php /var/www/bin/magento cron:run 2>&1 | grep -v "Ran jobs" => magento cron:run
            test -x /usr/sbin/anacron || ( cd / && run-parts --report /etc/cron.daily ) => run-parts cron.daily
            if [ -x /usr/bin/munin-cron ]; then /usr/bin/munin-cron; fi => munin-cron
            test -x /usr/bin/certbot && perl -e 'sleep int(rand(43200))' && certbot -q renew => certbot renew
            sleep $((RANDOM / 100)); flock -w 5 /tmp/a.lock nice -n 19 timeout 5m /opt/dump.sh => dump.sh
            su - www -s /bin/sh -c 'wp --path=/srv cron event run' => wp cron event
            sudo -u postgres vacuumdb --all => vacuumdb
            docker compose exec -T db pg_dump shop | gzip >dump.gz => docker compose exec
            runuser -u app -- npm run cleanup => npm run cleanup
            python3 -m shop.tasks hunter2 => shop.tasks
            PGPASSWORD='a hunter2' pg_dump shop => pg_dump
            TOKEN=$(cat /etc/hunter2) sync.sh => sync.sh
            mysqldump -phunter2 shop => mysqldump
            backup.sh hunter2 => backup.sh
            curl -fsS https://user:hunter2@example.com/ping/hunter2 => curl
            sshpass -p hunter2 ssh host => sshpass
            echo hunter2 | sudo -S reboot => reboot
            restic --password-command hunter2 backup => restic
            php -r 'hunter2();' => php
            echo hello => echo
            PGPASSWORD='hunter2 => ~~
            PGPASSWORD=$'it\\'s hunter2' pg_dump => pg_dump
            tar cf backup-"$(date + => tar
            $SCRIPT hunter2 => ~~
            """)
    void aTitleHasTheProgramAndAKnownTask(String command, String title) {
        assertThat(CommandTitle.of(command)).isEqualTo(title);
    }

    @Test
    void anyTextGivesAShortTitleQuickly() {
        List<String> parts = List.of(
                "sh", "-c", "su", "'", "\"", "$(", ")", "`", "\\", "&", ">", " ", " ", "rake", "=", "/", "#", "é");
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            String command = random.ints(i < 5 ? 16_000 : 12, 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining());
            assertThat(CommandTitle.of(command)).as(command).doesNotContain("=", "$", "'", "/");
        }
    }
}
