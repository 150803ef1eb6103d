package dev.coordinator.host.cron;

import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.command.Risk;
import dev.coordinator.host.guard.DelegatedWork;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The jobs of a crontab that start a container or unit. Such a line counts as wrong until it is declared. One that 2.0.0 has
 * run on this host is only reported, so that an upgrade stops no job.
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
                .flatMap(
                        job -> riskOf(
                                CrontabSet.jobName(job.getKey()),
                                job.getValue().command(),
                                job.getValue().variables())
                                .stream())
                .toList();
    }

    /**
     * Returns the crontab with the lines rejected that aren't declared.
     *
     * @param ranBefore the names of the jobs that 2.0.0 has run here
     */
    static Crontab withoutRefused(Crontab crontab, JobSpecs specs, List<String> declared, Set<String> ranBefore) {
        Map<String, String> reasons = new HashMap<>();
        crontab.jobs()
                .forEach((name, entry) -> riskOf(specs.jobName(name), entry.command(), entry.variables())
                        .filter(risk -> !declared.contains(risk.name()) && !ranBefore.contains(specs.jobName(name)))
                        .ifPresent(risk -> reasons.put(
                                name,
                                "it starts a container or unit, which can then run on two hosts at once. To accept that,"
                                        + " install or start the crontab with --accept " + risk.name())));
        return crontab.without(reasons);
    }

    /** Inspects the jobs, and reports those that aren't declared. The host's other risks stay in its report. */
    void report(Collection<JobSpec> jobs, List<String> declared, Membership membership) {
        risks = jobs.stream()
                .flatMap(
                        job -> riskOf(
                                job.name(),
                                job.process().commandText(),
                                job.process().login().orElseThrow().variables())
                                .stream())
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

    private static Optional<Risk> riskOf(String job, String command, Map<String, String> variables) {
        return DelegatedWork.riskOf(command, variables)
                .map(risk -> new Risk(PREFIX + job, "Job " + job + ": " + risk.harm(), risk.alternative()));
    }
}
