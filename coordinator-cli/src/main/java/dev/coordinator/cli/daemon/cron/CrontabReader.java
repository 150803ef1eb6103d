package dev.coordinator.cli.daemon.cron;

import dev.coordinator.cli.daemon.cron.CrontabParser.Dialect;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reader of crontabs on a host that may have run them before. A job must keep its name, and all hosts must agree on it:
 * under another name it would lose its record and its pause, and run twice.
 *
 * <p>Releases up to 1.1.0 ignore the names of Ansible, Puppet and Chef. So a crontab that already runs without these names
 * continues that way, unless the operator decides. This host recognizes that by the fingerprint of another host, or else
 * by the pools in its state directory.
 */
final class CrontabReader implements FollowedCrontab.Reader {

    private final Dialect dialect;
    private final Supplier<List<String>> earlierPools;
    private final Supplier<Optional<String>> fingerprintElsewhere;
    private final Consumer<String> reporter;

    private Optional<Boolean> usesToolNames;

    /**
     * @param usesToolNames as the operator has decided; empty: automatically
     * @param fingerprintElsewhere returns that of the crontab of another host, if there is one
     */
    CrontabReader(
            Dialect dialect,
            Optional<Boolean> usesToolNames,
            Supplier<List<String>> earlierPools,
            Supplier<Optional<String>> fingerprintElsewhere,
            Consumer<String> reporter) {
        this.dialect = dialect;
        this.usesToolNames = usesToolNames;
        this.earlierPools = earlierPools;
        this.fingerprintElsewhere = fingerprintElsewhere;
        this.reporter = reporter;
    }

    @Override
    public Crontab parse(String text, JobSpecs specs) {
        Set<String> known = earlierPools.get().stream()
                .flatMap(pool -> specs.jobOf(pool).stream())
                .collect(Collectors.toSet());
        Crontab crontab =
                CrontabParser.parseValidLines(text, dialect.withToolNames(usesToolNames.orElse(true)), known::contains);
        if (usesToolNames.isPresent()) {
            return crontab;
        }
        Crontab without = CrontabParser.parseValidLines(text, dialect.withToolNames(false), known::contains);
        if (without.jobs().keySet().equals(crontab.jobs().keySet())) {
            return crontab;
        }
        boolean keepsDerivedNames = runsWithout(crontab, without, known);
        usesToolNames = Optional.of(!keepsDerivedNames);
        if (keepsDerivedNames) {
            reporter.accept(
                    "The jobs keep the names under which they already run, and don't take those of Ansible, Puppet or Chef."
                            + " To change that, restart all hosts with --tool-names=true.");
        }
        return keepsDerivedNames ? without : crontab;
    }

    private boolean runsWithout(Crontab with, Crontab without, Set<String> known) {
        Optional<String> elsewhere = fingerprintElsewhere.get();
        if (elsewhere
                .filter(each -> each.equals(with.fingerprint()) || each.equals(without.fingerprint()))
                .isPresent()) {
            return elsewhere.get().equals(without.fingerprint());
        }
        return without.jobs().keySet().stream()
                .anyMatch(name -> known.contains(name) && !with.jobs().containsKey(name));
    }
}
