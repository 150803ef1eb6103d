package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.startcheck.StartNeed;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only what a line certainly needs is checked. */
final class LineNeedsTest {

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '~', textBlock = """
            /opt/backup --all >/dev/null 2>&1      => /opt/backup
            backup|gzip                            => backup
            A=1 PASSWORD='a hunter2' B="x y" backup => backup
            cd /srv/app && ./manage.py clear       => the directory /srv/app, /srv/app/manage.py
            cd /srv/app; "$TOOL"                   => the directory /srv/app
            """)
    void thePlainBeginningOfALineIsChecked(String command, String expected) {
        assertThat(String.join(", ", subjects("@daily " + command))).isEqualTo("/bin/sh, " + expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "test -x /opt/backup && /opt/backup",
                "[ -x /opt/backup ] && /opt/backup",
                "/opt/new || /opt/old",
                "$HOME/backup",
                "~/backup",
                "bin/backup",
                "/opt/*/backup",
                "/opt/my\\ backup",
                "PATH=/opt backup",
                "PASSWORD=a\\ hunter2 backup",
                "PASSWORD=$(cat hunter2) backup",
                "cd app && ./backup",
                "work () { backup; }; work",
                "2>/dev/null backup",
                "if backup; then :; fi",
                "(backup)"
            })
    void whatOnlyTheShellKnowsIsNotChecked(String command) {
        assertThat(subjects("@daily " + command)).containsExactly("/bin/sh");
    }

    @Test
    void theVariablesOfTheCrontabCount() {
        assertThat(subjects("SHELL=/usr/bin/python3\nHOME=/srv\n@daily print"))
                .containsExactly("the directory /srv", "/usr/bin/python3");
        assertThat(subjects("PATH=bin:/usr/bin\n@daily backup")).containsExactly("/bin/sh");
        assertThat(subjects("BASH_ENV=/etc/functions\n@daily backup")).containsExactly("/bin/sh");
    }

    @Test
    void aUserWhoIsGoneIsAnObstacle() {
        Account gone = new Account("no-such-user-here", "4711", "4711", "/", true);

        List<StartNeed> needs = needs("@daily true", Optional.of(gone));

        assertThat(needs.get(0).obstacle()).contains("this host has no user 'no-such-user-here'");
    }

    private static List<String> subjects(String text) {
        return needs(text, Optional.empty()).stream().map(StartNeed::subject).toList();
    }

    private static List<StartNeed> needs(String text, Optional<Account> account) {
        CrontabEntry entry = List.copyOf(CrontabParser.parse(text, new Dialect(false, false, ZoneOffset.UTC))
                        .jobs()
                        .values())
                .get(0);
        return LineNeeds.of(entry, account, name -> Account.parse(name, "", "0"), Map.of("PATH", "/usr/bin"));
    }
}
