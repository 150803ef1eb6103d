package dev.coordinator.host.cron;

import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.command.Risk;
import dev.coordinator.host.guard.DelegatedWork;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The jobs of a crontab that start a container or unit. A check refuses them until each is declared. In a crontab that runs
 * already, they are only reported, because neither an upgrade nor an edit may stop the other jobs.
 */
final class DelegatingJobs {

    private static final String PREFIX = DelegatedWork.RISK + "=";

    private volatile List<Risk> risks = List.of();

    /** As of the latest inspection, including those that are declared. */
    List<Risk> risks() {
        return risks;
    }

    void inspect(Crontab crontab) {
        risks = crontab.jobs().entrySet().stream()
                .flatMap(job ->
                        riskOf(CrontabSet.jobName(job.getKey()), job.getValue().command()).stream())
                .toList();
    }

    /** Inspects the jobs, and reports those that aren't declared. The host's other risks stay in its report. */
    void report(Collection<JobSpec> jobs, List<String> declared, Membership membership) {
        risks = jobs.stream()
                .flatMap(job -> riskOf(job.name(), job.process().commandText()).stream())
                .toList();
        List<String> undeclared = risks.stream()
                .map(Risk::name)
                .filter(name -> !declared.contains(name))
                .toList();
        WorkReporter.of(membership).updateHost(host -> {
            Stream<String> others = host.getUndeclaredList().stream().filter(name -> !name.startsWith(PREFIX));
            List<String> all = Stream.concat(others, undeclared.stream()).toList();
            return host.clearUndeclared().addAllUndeclared(all);
        });
    }

    private static Optional<Risk> riskOf(String job, String command) {
        return DelegatedWork.riskOf(command)
                .map(risk -> new Risk(PREFIX + job, "Job " + job + ": " + risk.harm(), risk.alternative()));
    }
}
