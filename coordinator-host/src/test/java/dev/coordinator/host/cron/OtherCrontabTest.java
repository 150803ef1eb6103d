package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.Risk;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.v1.Instance;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new host whose file differs from that of the host a. */
final class OtherCrontabTest {

    @ParameterizedTest
    @CsvSource({"backup, /srv/b/crontab, true", "backup, /srv/a/crontab, false", "report, /srv/b/crontab, true"})
    void aPlainStartIsRefusedOnlyForAFileElsewhere(String job, Path file, boolean isRefused) {
        Crontab crontab = parse("# name: " + job + "\n@daily dump");

        assertThat(other("theirs", "backup").findElsewhere(crontab, file).isPresent())
                .isEqualTo(isRefused);
    }

    @Test
    void aNewHostIsRefusedOnlyIfItsFileHasNothingInCommonWithThatOfTheOthers() {
        Crontab crontab = parse("# name: backup\n@daily dump\n@hourly purge");

        assertThat(new OtherCrontab("cron", List.of(), Map.of()).find(crontab))
                .as("the first host")
                .isEmpty();
        assertThat(other("theirs", "backup").find(crontab).map(Risk::describe).orElseThrow())
                .contains("a runs another crontab", "--pool-prefix", "--accept other-crontab");
        assertThat(other(crontab.fingerprint(), "backup").find(crontab))
                .as("the same file")
                .isEmpty();
        assertThat(other("theirs", "purge-" + Crontab.digest("\0purge\0")).find(crontab))
                .as("a common line")
                .isEmpty();
    }

    private static Crontab parse(String text) {
        return CrontabParser.parse(text, new Dialect(false, false, ZoneOffset.UTC));
    }

    private static OtherCrontab other(String fingerprint, String job) {
        Instance.Builder host = Instance.newBuilder().setInstanceId("a");
        host.getWorkBuilder().getHostBuilder().setCrontab(fingerprint);
        return new OtherCrontab("cron", List.of(host.build()), Map.of(job, "/srv/a/crontab"));
    }
}
