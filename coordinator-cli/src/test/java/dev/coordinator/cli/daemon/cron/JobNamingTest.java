package dev.coordinator.cli.daemon.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.daemon.cron.CrontabParser.Dialect;
import dev.coordinator.cli.daemon.run.Daemons;
import dev.coordinator.client.Member;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An upgrade renames no job that has a comment of Ansible, and all hosts agree on the names. */
final class JobNamingTest {

    private static final String TEXT = "#Ansible: invoices\n@daily send";
    private static final Dialect DIALECT = new Dialect(false, false, ZoneOffset.UTC);
    private static final Member HOST = Member.of("cron/app", "a");
    private static final String DERIVED = CrontabParser.parse(TEXT, DIALECT.withToolNames(false))
            .jobs()
            .keySet()
            .iterator()
            .next();

    @TempDir
    private Path folder;

    private final List<String> alerts = new ArrayList<>();

    @Test
    void aHostKeepsItsDecisionAcrossARestart() {
        assertThat(names(start(true))).containsExactly("invoices");
        assertThat(names(start(false))).containsExactly("invoices");
    }

    @Test
    void aHostFollowsThePrimaryAlsoIfTheirFilesDiffer() {
        JobNaming naming = start(true);

        assertThat(naming.follow(Map.of(), List.of())).isFalse();
        assertThat(naming.follow(labelsOfPrimary(true), List.of())).isFalse();
        assertThat(naming.follow(labelsOfPrimary(false), List.of())).isTrue();

        assertThat(names(naming)).containsExactly(DERIVED);
        assertThat(names(start(true))).containsExactly(DERIVED);
        assertThat(alerts).isEmpty();
    }

    @Test
    void followingDeletesNoRecordUntilTheOperatorDecides() {
        JobNaming naming = start(false);

        naming.follow(labelsOfPrimary(true), List.of(DERIVED));

        assertThat(names(naming)).containsExactly("invoices");
        assertThat(alerts).singleElement().asString().contains("--tool-names=false");
        assertThat(naming.keepsRecordOf(DERIVED)).isTrue();
        assertThat(start(false).keepsRecordOf(DERIVED)).isTrue();
        assertThat(start(Optional.of(true), false).keepsRecordOf(DERIVED)).isFalse();
    }

    @Test
    void theOperatorHasTheLastWord() {
        start(true);
        JobNaming naming = start(Optional.of(false), true);

        assertThat(naming.follow(labelsOfPrimary(true), List.of())).isFalse();
        assertThat(names(naming)).containsExactly(DERIVED);
    }

    @Test
    void aDamagedFileCountsAsMissing() throws IOException {
        for (byte[] content : List.of(new byte[0], new byte[] {'t', 'o'}, new byte[] {-1, 0})) {
            Files.write(folder.resolve("a.names"), content);
            assertThat(names(start(false))).containsExactly(DERIVED);
        }
    }

    private JobNaming start(boolean isNew) {
        return start(Optional.empty(), isNew);
    }

    private JobNaming start(Optional<Boolean> option, boolean isNew) {
        return new JobNaming(option, isNew, folder.resolve("a.names"), alerts::add);
    }

    private static Map<String, String> labelsOfPrimary(boolean usesToolNames) {
        Crontab other = CrontabParser.parse("@daily other", DIALECT);
        Map<String, String> labels = HostComparison.describe(HOST, other, ZoneOffset.UTC, usesToolNames)
                .labels();
        assertThat(labels).containsKey(JobLabels.FILE);
        return labels;
    }

    private static Set<String> names(JobNaming naming) {
        JobSpecs specs = new JobSpecs(
                HOST,
                Duration.ofHours(1),
                false,
                user -> new Account(user, "1", "1", "/", false),
                (name, line) -> {},
                new JobSpecs.RunOptions(Optional.empty(), Daemons.UNDECLARED, 0, false),
                Time.system());
        return new CrontabReader(DIALECT, naming, List::of, message -> {})
                .parse(TEXT, specs)
                .jobs()
                .keySet();
    }
}
