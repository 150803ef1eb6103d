package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.entry;

import com.google.common.hash.Hashing;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.guard.Daemons;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CrontabParserTest {

    private static final Dialect PLAIN = new Dialect(false, false, ZoneOffset.UTC);
    private static final Dialect SYSTEM = new Dialect(false, true, ZoneOffset.UTC);

    @Test
    void variablesAndZonesApplyToTheLinesBelowThem() {
        List<CrontabEntry> jobs = jobs("""
                0 3 * * * first
                  A = 1 # part of the value
                B=" quoted "
                C=''
                CRON_TZ=Asia/Tokyo
                0 3 * * * second D=4
                """);

        assertThat(jobs.get(0).variables()).isEmpty();
        assertThat(jobs.get(1).variables())
                .contains(entry("A", "1 # part of the value"), entry("B", " quoted "), entry("C", ""));
        assertThat(jobs.stream()
                        .map(job ->
                                Instant.ofEpochSecond(job.schedule().after(0)).toString()))
                .containsExactly("1970-01-01T03:00:00Z", "1970-01-01T18:00:00Z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            date +\\%F          | date +%F      | ''
            cat%one%two         | cat           | one/two/
            cat%100\\% sure%    | cat           | 100% sure/
            echo a\\\\%b        | echo a\\\\    | b/
            printf "\\n" # note | printf "\\n" # note | ''
            """)
    void aPercentSignBeginsTheInputUnlessItIsEscaped(String text, String command, String input) {
        CrontabEntry job = jobs("@daily " + text).get(0);

        assertThat(job.command()).isEqualTo(command);
        assertThat(job.input()).isEqualTo(input.replace('/', '\n'));
    }

    /** These names are stored in clusters, so no release may change them. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            /opt/app/backup.sh --full                     ; backup.sh
            cd /srv/shop && php artisan schedule:run      ; artisan
            flock -n /tmp/sync.lock nice -n 5 rsync a b   ; rsync
            test -x /bin/x || TOKEN=secret /bin/report    ; report
            mon-check                                     ; mon-check
            10-backup                                     ; job
            :                                             ; job
            """)
    void aDerivedNameShowsTheProgram(String command, String hint) {
        assertThat(parse("@daily " + command).jobs()).containsOnlyKeys(hint + "-" + digest("\0" + command + "\0"));
    }

    @Test
    void aJobKeepsItsNameWhenLinesMoveOrItsScheduleChanges() {
        Crontab before = parse("0 3 * * * backup\n# name: mail\n# Sends it.\n@hourly send\n");
        Crontab after = parse("A=1\n#name:mail\n@daily send --all\n5 4 * * * backup\n");

        assertThat(after.jobs().keySet()).isEqualTo(before.jobs().keySet()).contains("mail");
        assertThat(after.fingerprint()).isNotEqualTo(before.fingerprint());
    }

    @Test
    void linesWithOneCommandAreSeparateJobsInAnyOrder() {
        Crontab one = parse("@daily sync\n@hourly sync\n@hourly sync");
        Crontab other = parse("@hourly sync\n@hourly sync\n@daily sync");

        assertThat(one.jobs()).hasSize(3);
        assertThat(one.fingerprint()).isEqualTo(other.fingerprint());
        assertThat(one.warnings()).hasSize(3).allMatch(warning -> warning.contains("# name: NAME"));
    }

    @Test
    void linesWithOneCommandKeepTheirNamesWhenAVariableChanges() {
        String lines = "@daily sync\nDB=a\n@hourly sync\nDB=b\n@hourly sync\n";

        assertThat(parse("A=2\nB=1\n" + lines).jobs().keySet())
                .containsExactlyElementsOf(parse("A=1\n" + lines).jobs().keySet());
    }

    @Test
    void linesThatDifferOnlyInAVariableKeepTheirNamesInAnyOrder() {
        assertThat(parse("DB=a\n@daily dump\nDB=b\n@daily dump").fingerprint())
                .isEqualTo(parse("DB=b\n@daily dump\nDB=a\n@daily dump").fingerprint());
    }

    @ParameterizedTest
    @CsvSource({"'/@daily cleanup', a blank line", "'# name: new/@daily cleanup', another name", "'', no job"})
    void aLeftoverNameIsDroppedWithAWarning(String rest, String follower) {
        Crontab crontab = parse("A=1\n# name: backup\n" + rest.replace('/', '\n'));

        assertThat(crontab.jobs()).doesNotContainKey("backup");
        assertThat(crontab.warnings())
                .containsExactly("line 2: the name 'backup' is not used, because " + follower + " follows it");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "#0 3 * * * backup",
                "## @daily backup",
                "# # -0 3 * * mon backup",
                "# @reboot backup",
                "#0~30 3 * * * backup",
                "#0 24 * * * backup"
            })
    void theNameOfAJobThatBecameACommentDoesNotPassToTheNextJob(String comment) {
        Crontab crontab = parse("# name: backup\n" + comment + "\n@daily cleanup");

        assertThat(crontab.jobs()).hasSize(1).doesNotContainKey("backup");
        assertThat(crontab.warnings())
                .containsExactly("line 1: the name 'backup' is not used, because a job in a comment follows it");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# @billing owns this",
                "# 2026-12-01 moved to the night for billing",
                "# * runs after the export has ended",
                "# m h dom mon dow command",
                "#"
            })
    void aNameIsKeptAcrossProse(String comment) {
        Crontab crontab = parse("# name: backup\n" + comment + "\n@daily backup");

        assertThat(crontab.jobs()).containsOnlyKeys("backup");
        assertThat(crontab.warnings()).isEmpty();
    }

    @Test
    void lineEndsBlanksAndCommentsDoNotChangeTheFile() {
        String clean = parse("A=1\n0 3 * * * backup\n").fingerprint();

        for (String saved : List.of(
                "A=1\r\n0 3 * * * backup\r\n",
                "A=1\r0 3 * * * backup",
                "A=1 \n\n\t0\t3  * *\u00A0* backup  \n# caf\uFFFD")) {
            assertThat(parse(saved).fingerprint()).as(saved).isEqualTo(clean);
        }
    }

    @Test
    void theUserIsPartOfAJob() {
        Crontab crontab = CrontabParser.parse("17 * * * *\troot\tcd / && parts\n@daily www cd / && parts", SYSTEM);

        assertThat(crontab.jobs().values().stream().map(job -> job.user().orElseThrow() + ":" + job.command()))
                .containsExactly("root:cd / && parts", "www:cd / && parts");
        assertThat(crontab.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @reboot start         | 0 | this line is skipped: a job that several hosts share has no reboot
            0 0 31 2 * disabled   | 0 | this line is skipped: it is never due
            MAILTO=ops            | 0 | MAILTO has no effect
            RANDOM_DELAY=5        | 0 | RANDOM_DELAY has no effect
            TZ=Europe/Berlin      | 0 | TZ applies to the commands only
            PATH=$PATH:/opt       | 0 | as in cron, variables in the value of PATH are not expanded
            @daily date +%F       | 1 | as in cron, % ends the command
            -@daily -n quiet      | 1 | -n has no effect
            '# name: two words'   | 0 | this comment names no job
            '# name: /etc/cron.d/a' | 0 | this comment names no job
            '# Name: José'        | 0 | this comment names no job
            '# time-limit: soon'  | 0 | this comment sets no time limit
            CRON_TZ=EST           | 0 | CRON_TZ EST has no daylight saving time
            CRON_TZ=UTC+3         | 0 | as in cron, CRON_TZ UTC+3 counts hours west of Greenwich: it is UTC-03:00
            """)
    void whatHasNoEffectGetsAWarningWithItsLine(String line, int jobs, String warning) {
        Crontab crontab = parse("\n" + line);

        assertThat(crontab.jobs()).hasSize(jobs);
        assertThat(crontab.warnings()).singleElement().asString().startsWith("line 2: " + warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            0 24 * * * late       | the hour must be
            0 3 * * *             | expected a variable, or 5 fields of a schedule and a command
            0 0 3 * * * six       | give --seconds
            0 3 * * * root backup | give --user-column
            @every 5m poll        | For every five minutes
            @daily %input         | the command is empty
            @daily caf\uFFFD      | Save the file as UTF-8
            CRON_TZ=Berlin        | CRON_TZ 'Berlin' is unknown
            A="open               | must end with it
            export A=1            | without the word export
            """)
    void anErrorNamesItsLineAndItsCause(String line, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse("@daily fine\n" + line))
                .withMessageStartingWith("line 2: ")
                .withMessageContaining(cause);
    }

    @Test
    void anEmptyFileIsAnErrorButOneWithOnlyCommentsIsNot() {
        assertThatIllegalArgumentException().isThrownBy(() -> parse("")).withMessageContaining("the file is empty");
        assertThat(parse("# No jobs.").jobs()).isEmpty();
    }

    @Test
    void aCommentDeclaresTheDaemonsOfTheNextJobOnly() {
        Crontab crontab = CrontabParser.parse("""
                #Daemons : STOP\r
                # name: report
                @daily report
                @daily other
                # daemons: keep

                # daemons: kill
                @daily ssh host work
                """, new Dialect(false, false, ZoneOffset.UTC));

        assertThat(crontab.jobs().values())
                .extracting(CrontabEntry::daemons)
                .containsExactly(Optional.of(Daemons.STOP), Optional.empty(), Optional.empty());
        assertThat(crontab.warnings())
                .satisfiesExactly(
                        dropped -> assertThat(dropped).startsWith("line 5: the declaration of daemons is not used"),
                        invalid -> assertThat(invalid).startsWith("line 7: this comment declares nothing"));
    }

    @Test
    void namesAreUniqueAndJobsAreLimited() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse("# name: a\n@daily one\n# name: a\n@daily two"))
                .withMessage("line 4: the job in line 2 is also named 'a'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse("@yearly job\n".repeat(CrontabParser.MAX_JOBS + 1)))
                .withMessage("line 1001: a crontab may have at most 1000 jobs");
    }

    private static String digest(String text) {
        return Hashing.sha256()
                .hashString(text, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 8);
    }

    private static List<CrontabEntry> jobs(String text) {
        return List.copyOf(parse(text).jobs().values());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `#Ansible: invoices`                    | invoices
            `#Ansible: check  dirs`                 | check-dirs
            `# Puppet Name: logrotate~PATH=/bin`    | logrotate
            `# Chef Name: db::backup`               | db::backup
            `#Ansible: Größe prüfen`                | Gr-e-pr-fen-[0-9a-f]{8}
            `#Ansible: None`                        | job-[0-9a-f]{8}
            `# name: own~#Ansible: other`           | own
            `#Ansible: other~# name: own`           | own
            `#Ansible: off~#0 3 * * * disabled job` | job-[0-9a-f]{8}
            """)
    void theCommentsOfToolsNameAJob(String above, String name) {
        assertThat(parse(above.replace('~', '\n') + "\n@daily job").jobs().keySet())
                .singleElement()
                .asString()
                .matches(name);
    }

    @Test
    void aFileStaysValidIfAToolGivesTwoJobsOneName() {
        assertThat(parse("#Ansible: a b\n@daily one\n#Ansible: a-b\n@daily two").jobs())
                .hasSize(2)
                .containsKey("a-b");
    }

    @Test
    void aTimeLimitAppliesToTheNextJobAndAnEmptyMailtoIsNoWarning() {
        Crontab crontab = parse("MAILTO=\"\"\n# time-limit: 30m\n# name: a\n@daily one\n@daily two");

        assertThat(crontab.jobs().values())
                .map(CrontabEntry::timeLimit)
                .containsExactly(Optional.of(Duration.ofMinutes(30)), Optional.empty());
        assertThat(crontab.warnings()).isEmpty();
    }

    @Test
    void aWrongLineCostsOnlyItselfAndAWrongZoneTheJobsInIt() {
        Crontab crontab = CrontabParser.parseValidLines("""
                # name: lost
                0 24 * * * wrong
                @daily first
                A="open
                CRON_TZ=Berlin
                @daily second
                CRON_TZ=Europe/Berlin
                @daily third
                """, PLAIN, name -> false);

        assertThat(crontab.jobs().values()).map(CrontabEntry::command).containsExactly("first", "third");
        assertThat(crontab.jobs()).doesNotContainKey("lost");
        assertThat(crontab.rejections()).map(Crontab.RejectedLine::line).containsExactly(2, 4, 5, 6);
    }

    @Test
    void aWrongLineWithTheSameCommandRenamesNoJob() {
        String text = "0 3 * * * backup\n0 24 * * * backup";

        for (String earlier : List.of("0 3 * * * backup", "0 3 * * * backup\n0 23 * * * backup")) {
            Set<String> known = parse(earlier).jobs().keySet();
            assertThat(CrontabParser.parseValidLines(text, PLAIN, known::contains)
                            .jobs())
                    .containsOnlyKeys(known.iterator().next());
        }
        assertThat(CrontabParser.parseValidLines(text, PLAIN, name -> false).jobs())
                .isEmpty();
    }

    @Test
    void aWrongLineThatOnlyEndsWithTheSameWordsCostsNoOtherJob() {
        String text = "5 * * * * /opt/sync\n61 3 * * * flock -n /tmp/lock /opt/sync";

        assertThat(CrontabParser.parseValidLines(text, PLAIN, name -> false).jobs())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\nDB=c\n@daily backup"})
    void aWrongVariableGivesNoJobANewName(String more) {
        String text = "DB=a\n@daily backup\nDB=%s\n@daily backup" + more;
        Set<String> known = parse(text.formatted("b")).jobs().keySet();

        Crontab crontab = CrontabParser.parseValidLines(text.formatted("'b' # shop"), PLAIN, known::contains);

        assertThat(known).containsAll(crontab.jobs().keySet());
        assertThat(crontab.rejections()).map(Crontab.RejectedLine::line).contains(3, 4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"invoices,", "'invoices'", "invoices # nightly"})
    void aTypoInTheNameOfAKnownJobIsAWrongLine(String name) {
        Crontab crontab = CrontabParser.parseValidLines(
                "# name: " + name + "\n@daily send\n@daily other", PLAIN, "invoices"::equals);

        assertThat(crontab.jobs().values()).map(CrontabEntry::command).containsExactly("other");
        assertThat(crontab.rejections()).map(Crontab.RejectedLine::line).containsExactly(1);
    }

    private static Crontab parse(String text) {
        return CrontabParser.parse(text, PLAIN);
    }
}
