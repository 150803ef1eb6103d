package dev.coordinator.cli.daemon.cron;

import dev.coordinator.cli.daemon.cron.CrontabParser.Dialect;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reader of crontabs on a host that may have run them before. A job must keep its name, and all hosts must agree on it:
 * under another name it would lose its record and its pause, and run twice.
 */
final class CrontabReader implements FollowedCrontab.Reader {

    private final Dialect dialect;
    private final JobNaming naming;
    private final Supplier<List<String>> earlierPools;
    private final Consumer<String> reporter;

    private boolean hasReportedUnusedNames;

    CrontabReader(Dialect dialect, JobNaming naming, Supplier<List<String>> earlierPools, Consumer<String> reporter) {
        this.dialect = dialect;
        this.naming = naming;
        this.earlierPools = earlierPools;
        this.reporter = reporter;
    }

    @Override
    public Crontab parse(String text, JobSpecs specs) {
        Set<String> known = earlierPools.get().stream()
                .flatMap(pool -> specs.jobOf(pool).stream())
                .collect(Collectors.toSet());
        Crontab crontab =
                CrontabParser.parseValidLines(text, dialect.withToolNames(naming.usesToolNames()), known::contains);
        naming.noteNames(crontab.jobs().keySet());
        if (naming.isAutomatic() && !naming.usesToolNames() && !hasReportedUnusedNames && hasToolNames(text)) {
            hasReportedUnusedNames = true;
            reporter.accept(
                    "The jobs keep the names under which they already run, and don't take those of Ansible, Puppet or Chef."
                            + " To change that, restart all hosts with --tool-names=true.");
        }
        return crontab;
    }

    private static boolean hasToolNames(String text) {
        return text.lines()
                .flatMap(line -> NameComment.parse(line.strip()).stream())
                .anyMatch(NameComment::isOfTool);
    }
}
