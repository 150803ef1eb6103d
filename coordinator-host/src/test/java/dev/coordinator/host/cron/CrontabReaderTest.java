package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.Member;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An upgrade renames no job, all hosts agree on the names, and a new name contains no password. */
final class CrontabReaderTest {

    private static final Dialect DIALECT = new Dialect(false, false, ZoneOffset.UTC);
    private static final Member HOST = Member.of("cron/app", "a");
    private static final JobSpecs SPECS = new JobSpecs(
            HOST,
            Duration.ofHours(1),
            false,
            user -> new Account(user, "1", "1", "/", false),
            (name, line) -> {},
            new JobSpecs.RunOptions(
                    Optional.empty(),
                    Daemons.UNDECLARED,
                    0,
                    false,
                    new SystemVariables(Path.of("/nonexistent"), name -> false)),
            new ManualTime());

    private static final String ANSIBLE = "#Ansible: invoices\n@daily send\n";
    private static final String DERIVED = name("send", "send");
    private static final String DUMP = "PGPASSWORD='hunter2' pg_dump";

    private final Set<String> inCluster = new HashSet<>();
    private final List<String> onHost = new ArrayList<>();
    private final List<String> alerts = new ArrayList<>();

    private CrontabReader.Records records = prefix -> Optional.of(inCluster);
    private JobNaming naming = new JobNaming(Optional.empty(), true, uses -> {});
    private final CrontabReader reader = newReader();

    @ParameterizedTest
    @ValueSource(strings = {"#Ansible: invoices", "# Puppet Name: invoices", "# Chef Name: invoices"})
    void aNewHostKeepsTheDerivedNameThatTheClusterHas(String comment) {
        assertThat(names(comment + "\n@daily send")).containsExactly("invoices");

        inCluster.add(SPECS.pool(DERIVED));

        assertThat(names(comment + "\n@daily send")).containsExactly(DERIVED);
        assertThat(naming.usesToolNames()).as("what hosts of 1.2.0 follow").isFalse();
    }

    @Test
    void linesThatAToolAddsOneByOneKeepTheirNames() {
        String first = "#Ansible: report\n@daily report\n";
        inCluster.add(SPECS.pool(DERIVED));
        assertThat(names(first)).containsExactly("report");
        inCluster.add(SPECS.pool("report"));

        assertThat(names(first + ANSIBLE)).containsExactly("report", DERIVED);
        assertThat(naming.usesToolNames()).isTrue();
    }

    @Test
    void aHostFollowsThePrimaryIfTheClusterHasBothNamesAndDeletesNoRecord() {
        inCluster.addAll(Set.of(SPECS.pool(DERIVED), SPECS.pool("invoices")));
        onHost.add(SPECS.pool(DERIVED));
        assertThat(naming.follow(Map.of())).isFalse();
        assertThat(naming.follow(labelsOfPrimary(false))).isTrue();
        assertThat(names(ANSIBLE)).containsExactly(DERIVED);
        assertThat(alerts).isEmpty();

        assertThat(naming.follow(labelsOfPrimary(true))).isTrue();

        assertThat(names(ANSIBLE)).containsExactly("invoices");
        assertThat(alerts).singleElement().asString().contains("--tool-names=false");
        assertThat(reader.keepsRecordOf(DERIVED)).isTrue();
        assertThat(reader.keepsRecordOf("invoices")).isFalse();
    }

    @Test
    void aFollowerKeepsAKnownNameWithoutContradictingThePrimary() {
        inCluster.add(SPECS.pool(DERIVED));
        naming.follow(labelsOfPrimary(true));

        assertThat(names(ANSIBLE)).containsExactly(DERIVED);
        assertThat(naming.follow(labelsOfPrimary(true))).isFalse();
    }

    @Test
    void theOperatorHasTheLastWord() {
        inCluster.add(SPECS.pool(DERIVED));
        naming = new JobNaming(Optional.of(true), false, uses -> {});
        CrontabReader withOption = newReader();

        assertThat(naming.follow(labelsOfPrimary(false))).isFalse();
        assertThat(withOption.parse(ANSIBLE, SPECS).jobs()).containsOnlyKeys("invoices");
        assertThat(withOption.keepsRecordOf(DERIVED)).isFalse();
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
        inCluster.add(SPECS.pool(former));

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

        inCluster.add(SPECS.pool(name(formerHint, command)));

        Crontab existing = reader.parse("@daily " + command, SPECS);
        assertThat(existing.jobs()).containsOnlyKeys(name(formerHint, command));
        assertThat(existing.warnings()).isEmpty();
    }

    @Test
    void aHostReturnsToTheNameOfAnEarlierReleaseThatReadsTheLineLater() {
        inCluster.add(SPECS.pool(List.copyOf(names("@daily " + DUMP)).get(0)));
        assertThat(reader.isOutdated()).isFalse();

        inCluster.add(SPECS.pool(name("hunter2", DUMP)));

        assertThat(reader.isOutdated()).isTrue();
        assertThat(names("@daily " + DUMP)).containsExactly(name("hunter2", DUMP));
        assertThat(reader.isOutdated()).isFalse();
    }

    @Test
    void aHostThatMayNotReadTheRecordsNamesAsEarlierReleasesDo() {
        records = prefix -> Optional.empty();
        assertThat(names(ANSIBLE + "@daily " + DUMP)).containsExactly("invoices", name("hunter2", DUMP));

        onHost.add(SPECS.pool(name("pg_dump", DUMP)));

        assertThat(names("@daily " + DUMP)).containsExactly(name("pg_dump", DUMP));
    }

    @Test
    void onlyAmbiguousLinesWaitForTheCluster() {
        records = prefix -> {
            throw new IllegalArgumentException("no response");
        };

        assertThat(names("@daily A='1' B=2 send\n# name: dump\n@daily " + DUMP)).hasSize(2);
        assertThatThrownBy(() -> names(ANSIBLE)).hasMessage("no response");
    }

    @Test
    void theFileOfTheConventionIsThatOfEarlierReleases(@TempDir Path folder) throws IOException {
        NamingFile file = new NamingFile(folder.resolve("a.names"));
        file.save(true, alerts::add);
        assertThat(file.path()).hasContent("tool\n");

        Files.writeString(file.path(), "derived\ninvoices\n");
        assertThat(file.load()).contains(false);

        for (byte[] damaged : List.of(new byte[0], new byte[] {'t', 'o'}, new byte[] {-1, 0})) {
            Files.write(file.path(), damaged);
            assertThat(file.load()).isEmpty();
        }
    }

    private CrontabReader newReader() {
        return new CrontabReader(DIALECT, naming, prefix -> records.poolsBelow(prefix), () -> onHost, alerts::add);
    }

    private Set<String> names(String text) {
        return reader.parse(text, SPECS).jobs().keySet();
    }

    private static String name(String hint, String command) {
        return hint + "-" + Crontab.digest("\0" + command + "\0");
    }

    private static Map<String, String> labelsOfPrimary(boolean usesToolNames) {
        return HostComparison.describe(
                        HOST, CrontabParser.parse("@daily other", DIALECT), ZoneOffset.UTC, usesToolNames)
                .labels();
    }
}
