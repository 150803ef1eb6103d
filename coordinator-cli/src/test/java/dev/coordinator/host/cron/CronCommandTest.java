package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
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
                .contains("\"name\": \"a\"", today.plus(3, ChronoUnit.DAYS).toString())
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
    void checkRefusesTwoBackslashesInACommand() throws IOException {
        CliRunner.Result two = cli.run("cron", "--check", file("@daily list | grep -v '\\\\.keep$' | purge"));
        CliRunner.Result one = cli.run("cron", "--check", file("@daily grep -v '\\.keep$'%input with \\\\"));

        assertThat(two.status()).isEqualTo(2);
        assertThat(two.err()).contains("line 1: ", "Debian", "cronie");
        assertThat(one.status()).isZero();
        assertThat(one.err()).isEmpty();
    }

    @Test
    void checkWarnsOfAPercentSignWithinQuotes() throws IOException {
        assertThat(cli.run("cron", "--check", file("@daily bash -c 'sleep $((RANDOM % 300)) && job'"))
                        .err())
                .contains("% ends the command");
        assertThat(cli.run("cron", "--check", file("@daily report \"it's\" \\' %input"))
                        .err())
                .isEmpty();
    }

    @Test
    void onlyRootRunsJobsOfOtherUsers() {
        String line = "www:x:33:34::/var/www:/bin/false";

        assertThat(Account.parse("www", line, "0"))
                .extracting(Account::isOther, Account::uid, Account::gid)
                .containsExactly(true, "33", "34");
        assertThat(Account.parse("www", line, "33").isOther()).isFalse();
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

        assertThat(result.out()).contains("mail:daily", "shop:daily", "Jobs: 2.");
        assertThat(result.err()).contains("old.disabled is skipped").doesNotContain("placeholder");
        assertThat(exposed.status()).isEqualTo(2);
        assertThat(exposed.err()).contains("mail: other users may write it");
    }

    @Test
    void checkFailsForOneWrongLineAMissingFileAndAnEmptyDirectory() throws IOException {
        Path empty = Files.createDirectory(folder.resolve("cron.d"));
        Files.createFile(empty.resolve(".placeholder"));

        for (String path : List.of(file("@daily true\n61 * * * * true"), folder + "/missing", empty.toString())) {
            assertThat(cli.run("cron", "--check", path).status()).as(path).isEqualTo(2);
        }
        assertThatIllegalArgumentException()
                .isThrownBy(new CrontabDirectory(empty)::list)
                .withMessageContaining("has no crontab");
    }

    @Test
    void theClusterGetsNoWordOfARejectedLine() {
        String text = """
                0 3 * * PGPASSWORD=hunter2 pg_dump db
                0 3 * * PGPASSWORD='x'hunter2'y' pg_dump db
                0 3 * * */hunter2 app pg_dump db
                0 3 * * 123456 app pg_dump db
                CRON_TZ=UTC
                0 3 * * * PGPASSWORD='hunter2' pg_dump db
                61 3 * * * app true
                CRON_TZ=hunter2 and more
                """;
        JobSpecs specs = new JobSpecs(
                "",
                user -> Account.parse(user, "", "0"),
                (name, line) -> {},
                new JobSpecs.RunOptions(
                        new JobOptions(),
                        Daemons.UNDECLARED,
                        Optional.empty(),
                        0,
                        false,
                        new SystemVariables(folder, name -> false)),
                new ManualTime());
        Dialect dialect = new Dialect(false, true, ZoneOffset.UTC);

        Crontab crontab = specs.of(CrontabParser.parseValidLines(text, dialect, name -> true), folder)
                .crontab();

        assertThat(crontab.describeRejections()).contains("hunter2");
        assertThat(crontab.rejections())
                .map(Crontab.RejectedLine::withoutQuotedWords)
                .hasSize(7)
                .noneMatch(reason -> reason.matches(".*(hunter2|123456).*"))
                .contains("line 6: this host has no user '...'")
                .anyMatch(reason -> reason.endsWith("not '61'"));
    }

    @Test
    void checkShowsNoValueInTheNameOfANewJob() throws IOException {
        CliRunner.Result result = cli.run("cron", "--check", file("@daily PGPASSWORD='hunter2' pg_dump db"));

        assertThat(result.out()).contains("pg_dump-").doesNotContain("hunter2-");
        assertThat(result.err()).isEmpty();
    }

    @Test
    void checkShowsTheNamesThatTheStateDirectoryHas() throws IOException {
        String file = file("#Ansible: purge\n@daily purge-orders");
        String[] check = {"cron", "--check", "--id=a", "--state-dir=" + folder, file};
        assertThat(cli.run(check).out()).startsWith("purge (line 2)");
        String derived = "purge-orders-" + Crontab.digest("\0purge-orders\0");

        Files.createFile(Files.createDirectory(folder.resolve("cron+my_jobs+" + derived + ".d"))
                .resolve("a.state"));

        assertThat(cli.run(check).out()).startsWith(derived + " (line 2)");
    }

    @Test
    void checkWarnsOfWorkThatCanLookLikeADaemon() throws IOException {
        for (String line : List.of("setsid -w work &> /dev/null", "setsid --wait sh -c 'a &'", "su app -p -c 'a &'")) {
            assertThat(warnings("@daily " + line)).contains("is taken for work");
        }
        for (String line : List.of("cd / && setsid -w work >log 2>&1", "su app -c 'mkdir -p a &'", "setsid -f a &")) {
            assertThat(warnings("@daily " + line)).doesNotContain("daemon");
        }
    }

    private String warnings(String text) throws IOException {
        return cli.run("cron", "--check", file(text)).err();
    }

    private String file(String text) throws IOException {
        return Files.writeString(folder.resolve("my jobs"), text).toString();
    }
}
