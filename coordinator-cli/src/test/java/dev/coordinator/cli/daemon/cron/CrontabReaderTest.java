package dev.coordinator.cli.daemon.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.daemon.cron.CrontabParser.Dialect;
import dev.coordinator.client.Member;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An upgrade renames no job that has a comment of Ansible, and a new host follows the others. */
final class CrontabReaderTest {

    private static final String TEXT = "#Ansible: invoices\n@daily send";
    private static final Dialect DIALECT = new Dialect(false, false, ZoneOffset.UTC);
    private static final Crontab NAMED = CrontabParser.parse(TEXT, DIALECT);
    private static final Crontab DERIVED = CrontabParser.parse(TEXT, DIALECT.withToolNames(false));
    private static final List<String> OLD_POOLS =
            List.of("cron/app/" + DERIVED.jobs().keySet().iterator().next());

    @Test
    void aNewCrontabTakesTheNamesOfTheTool() {
        assertThat(names(Optional.empty(), List.of(), Optional.empty())).containsExactly("invoices");
    }

    @Test
    void jobsKeepTheNamesUnderWhichThisHostOrAnotherRunsThem() {
        assertThat(names(Optional.empty(), OLD_POOLS, Optional.empty()))
                .isEqualTo(DERIVED.jobs().keySet());
        assertThat(names(Optional.empty(), List.of(), Optional.of(DERIVED.fingerprint())))
                .isEqualTo(DERIVED.jobs().keySet());
        assertThat(names(Optional.empty(), OLD_POOLS, Optional.of(NAMED.fingerprint())))
                .containsExactly("invoices");
    }

    @Test
    void theOperatorHasTheLastWord() {
        assertThat(names(Optional.of(true), OLD_POOLS, Optional.of(DERIVED.fingerprint())))
                .containsExactly("invoices");
        assertThat(names(Optional.of(false), List.of(), Optional.empty()))
                .isEqualTo(DERIVED.jobs().keySet());
    }

    private static Set<String> names(Optional<Boolean> option, List<String> pools, Optional<String> elsewhere) {
        JobSpecs specs = new JobSpecs(
                Member.of("cron/app", "a"),
                Duration.ofHours(1),
                false,
                user -> new Account(user, "1", "1", "/", false),
                (name, line) -> {},
                new JobSpecs.RunOptions(Optional.empty(), 0, false));
        return new CrontabReader(DIALECT, option, () -> pools, () -> elsewhere, message -> {})
                .parse(TEXT, specs)
                .jobs()
                .keySet();
    }
}
