package dev.coordinator.cli.daemon.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.cli.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code coordctl cron} does without a cluster. */
final class CronCommandTest {

    @TempDir
    private Path folder;

    private final CliRunner cli = new CliRunner();

    @Test
    void checkShowsEachJobWithItsNextThreeRuns() throws IOException {
        Instant today = cli.time().instant().truncatedTo(ChronoUnit.DAYS);

        CliRunner.Result result = cli.run("cron", "--check", "-o", "json", file("MAILTO=x\n# name: a\n@daily true"));

        assertThat(result.status()).isZero();
        assertThat(result.err()).contains("line 1: MAILTO has no effect");
        assertThat(result.out())
                .contains("\"cron/my_jobs/a\"", today.plus(3, ChronoUnit.DAYS).toString())
                .doesNotContain(today.plus(4, ChronoUnit.DAYS).toString());
    }

    @Test
    void aWrongFileStartsNothingAndAllItsErrorsAreNamed() throws IOException {
        Path state = folder.resolve("state");

        CliRunner.Result result = cli.run("cron", "--id=a", "--state-dir=" + state, file("oops\n61 * * * * true"));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains("my jobs: line 1: ", "line 2: the minute");
        assertThat(state).doesNotExist();
    }

    @Test
    void onlyRootRunsJobsOfOtherUsers() {
        String line = "www:x:33:34::/var/www:/bin/false";

        assertThat(Account.parse("www", line, "0").commandPrefix()).contains("--reuid=33", "--regid=34");
        assertThat(Account.parse("www", line, "33").commandPrefix()).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Account.parse("www", line, "1000"))
                .withMessage("only root can run a job as the user 'www'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Account.parse("www", "", "0"))
                .withMessage("this host has no user 'www'");
    }

    private String file(String text) throws IOException {
        return Files.writeString(folder.resolve("my jobs"), text).toString();
    }
}
