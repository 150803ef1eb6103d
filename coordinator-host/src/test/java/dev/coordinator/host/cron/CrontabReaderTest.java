package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.testing.ManualTime;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An upgrade renames no job, all hosts agree on the names, and a new name contains no password. */
final class CrontabReaderTest {

    private static final Dialect DIALECT = new Dialect(false, false, ZoneOffset.UTC);

    private static final JobSpecs SPECS = new JobSpecs(
            "",
            user -> new Account(user, "1", "1", "/", false),
            (name, line) -> {},
            new JobSpecs.RunOptions(
                    new JobOptions(),
                    Daemons.UNDECLARED,
                    Optional.empty(),
                    0,
                    false,
                    new SystemVariables(Path.of("/nonexistent"), name -> false)),
            new ManualTime());

    private static final String ANSIBLE = "#Ansible: invoices\n@daily send\n";
    private static final String DERIVED = name("send", "send");
    private static final String DUMP = "PGPASSWORD='hunter2' pg_dump";

    private final Set<String> inCluster = new HashSet<>();
    private final Set<String> onHost = new HashSet<>();

    private Supplier<Optional<Set<String>>> records = () -> Optional.of(inCluster);
    private final CrontabReader reader = new CrontabReader(DIALECT, true, () -> records.get(), onHost);

    @ParameterizedTest
    @ValueSource(strings = {"#Ansible: invoices", "# Puppet Name: invoices", "# Chef Name: invoices"})
    void aNewHostKeepsTheDerivedNameThatTheClusterHas(String comment) {
        assertThat(names(comment + "\n@daily send")).containsExactly("invoices");

        inCluster.add(SPECS.jobName(DERIVED));

        assertThat(names(comment + "\n@daily send")).containsExactly(DERIVED);
    }

    @Test
    void aLineThatStartsAContainerIsWrongUnlessItIsDeclaredOrHasRunBefore() {
        Crontab crontab = reader.parse("""
                # name: dump
                @daily /missing/docker exec db stand-in
                # name: added
                @daily sudo /missing/docker run stand-in
                # name: declared
                @daily /missing/docker run stand-in 1
                # name: old
                @daily /missing/docker run stand-in 2
                """, SPECS);

        Crontab allowed =
                DelegatingJobs.withoutRefused(crontab, SPECS, List.of("delegated-work=declared"), Set.of("old"));

        assertThat(allowed.jobs()).containsOnlyKeys("dump", "declared", "old");
        assertThat(allowed.describeRejections()).startsWith("line 4").endsWith("--accept delegated-work=added");
    }

    @Test
    void linesThatAToolAddsOneByOneKeepTheirNames() {
        String first = "#Ansible: report\n@daily report\n";
        inCluster.add(SPECS.jobName(DERIVED));
        assertThat(names(first)).containsExactly("report");
        inCluster.add(SPECS.jobName("report"));

        assertThat(names(first + ANSIBLE)).containsExactly("report", DERIVED);
    }

    @Test
    void aJobOfADirectoryIsKnownWithItsFileAndFitsIntoAName() {
        inCluster.add("shop:" + DERIVED);

        assertThat(reader.parse(ANSIBLE, SPECS.forFile("shop")).jobs()).containsOnlyKeys(DERIVED);
        assertThat(reader.parse(ANSIBLE, SPECS.forFile("mail")).jobs()).containsOnlyKeys("invoices");
        assertThat(SPECS.forFile("shop").jobName("x".repeat(63) + "1"))
                .hasSize(64)
                .isNotEqualTo(SPECS.forFile("shop").jobName("x".repeat(63) + "2"));
    }

    @Test
    void theOperatorHasTheLastWord() {
        inCluster.add(DERIVED);

        assertThat(new CrontabReader(DIALECT, false, records, onHost)
                        .parse(ANSIBLE, SPECS)
                        .jobs())
                .containsOnlyKeys("invoices");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                DUMP,
                "PGPASSWORD=\"a.b\"'hunter2' pg_dump",
                "PGPASSWORD=1\\&hunter2 pg_dump",
                "PGPASSWORD='1;hunter2' /usr/bin/pg_dump",
                "cd /srv && env PGPASSWORD=\"hunter2\" pg_dump",
                "env 'PGPASSWORD=my hunter2' pg_dump",
                "PGPASSWORD=\"1\\\" hunter2\" pg_dump",
                "sh -c \"PGPASSWORD=\\\"1 hunter2 2\\\" pg_dump\"",
                "flock /run/x.lock sh -c 'PGPASSWORD=\"hunter2\" pg_dump'"
            })
    void aValueNamesOnlyAJobThatAlreadyHasThatName(String command) {
        Crontab fresh = reader.parse("@daily " + command, SPECS);
        assertThat(fresh.jobs()).containsOnlyKeys(name("pg_dump", command));
        assertThat(fresh.warnings()).isEmpty();
        assertThat(CommandTitle.of(command)).isEqualTo("pg_dump");

        String former = name(command.contains("a.b") ? "a.b" : "hunter2", command);
        inCluster.add(SPECS.jobName(former));

        Crontab existing = reader.parse("@daily " + command, SPECS);
        assertThat(existing.jobs()).containsOnlyKeys(former);
        assertThat(existing.warnings()).singleElement().asString().contains("the value of a variable");
    }

    @ParameterizedTest
    @CsvSource({
        "flock -w 0 /tmp/x.lock /srv/2fa >/dev/null 2>&1, job, null",
        "/srv/report.sh>/dev/null, report.sh, null",
        "/srv/2fa > /var/log/out, job, out",
        "/srv/report.sh >/dev/null, report.sh, report.sh"
    })
    void aRedirectionNamesOnlyAJobThatAlreadyHasThatName(String command, String hint, String formerHint) {
        assertThat(reader.parse("@daily " + command, SPECS).jobs()).containsOnlyKeys(name(hint, command));

        inCluster.add(SPECS.jobName(name(formerHint, command)));

        Crontab existing = reader.parse("@daily " + command, SPECS);
        assertThat(existing.jobs()).containsOnlyKeys(name(formerHint, command));
        assertThat(existing.warnings()).isEmpty();
    }

    @Test
    void aHostThatMayNotReadTheRecordsNamesAsEarlierReleasesDo() {
        records = () -> Optional.empty();
        assertThat(names(ANSIBLE + "@daily " + DUMP)).containsExactly("invoices", name("hunter2", DUMP));

        onHost.add(SPECS.jobName(name("pg_dump", DUMP)));

        assertThat(names("@daily " + DUMP)).containsExactly(name("pg_dump", DUMP));
    }

    @Test
    void onlyAmbiguousLinesWaitForTheCluster() {
        records = () -> {
            throw new IllegalArgumentException("no response");
        };

        assertThat(names("@daily A='1' B=2 send\n# name: dump\n@daily " + DUMP)).hasSize(2);
        assertThatThrownBy(() -> names(ANSIBLE)).hasMessage("no response");
    }

    private Set<String> names(String text) {
        return reader.parse(text, SPECS).jobs().keySet();
    }

    private static String name(String hint, String command) {
        return hint + "-" + Crontab.digest("\0" + command + "\0");
    }
}
