package dev.coordinator.cli.daemon.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.cli.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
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

    @Test
    void checkNoticesAForgottenUserColumn() throws IOException {
        for (String line : List.of("unknown-here /usr/local/bin/dump >>log", "unknown-here cd / && dump")) {
            assertThat(cli.run("cron", "--check", file("@daily " + line)).err()).contains("line 1: ", "--user-column");
        }
        for (String line : List.of("nice /usr/bin/dump", "cd /usr/bin/", "unknown-here /var/backups")) {
            assertThat(cli.run("cron", "--check", file("@daily " + line)).err()).isEmpty();
        }
    }

    @Test
    void checkTakesADirectoryAsCronDoes() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("cron.d"));
        for (String name : List.of("shop", "mail", "old.disabled", ".placeholder")) {
            Files.writeString(directory.resolve(name), "# name: daily\n@daily true");
        }

        CliRunner.Result result = cli.run("cron", "--check", directory.toString());
        Files.setPosixFilePermissions(directory.resolve("mail"), PosixFilePermissions.fromString("rw-rw-rw-"));
        CliRunner.Result exposed = cli.run("cron", "--check", directory.toString());

        assertThat(result.out()).contains("cron/cron.d/mail/daily", "cron/cron.d/shop/daily", "Jobs: 2.");
        assertThat(result.err()).contains("old.disabled is skipped").doesNotContain("placeholder");
        assertThat(exposed.status()).isEqualTo(2);
        assertThat(exposed.err()).contains("mail: other users may write it");
    }

    private String file(String text) throws IOException {
        return Files.writeString(folder.resolve("my jobs"), text).toString();
    }
}
