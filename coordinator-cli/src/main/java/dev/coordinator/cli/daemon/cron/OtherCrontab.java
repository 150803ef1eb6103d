package dev.coordinator.cli.daemon.cron;

import dev.coordinator.cli.command.Risk;
import dev.coordinator.cli.daemon.cron.EditedLines.ClusterView;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.Member;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.v1.Instance;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Search for an unrelated crontab that already uses a prefix. Of two jobs with one name, only one would run. */
final class OtherCrontab {

    private OtherCrontab() {}

    /** The cluster knows no commands. So only an equal file or a derived name shows that two files are related. */
    static Optional<Risk> find(Crontab crontab, Member host, ClusterView cluster) {
        List<Instance> others = cluster.instancesOf(host.pool()).values().stream()
                .filter(other -> other.getLive() && other.containsLabels(JobLabels.FILE))
                .sorted(Comparator.comparing(Instance::getInstanceId))
                .toList();
        if (others.isEmpty()
                || others.stream()
                        .anyMatch(
                                other -> other.getLabelsOrThrow(JobLabels.FILE).equals(crontab.fingerprint()))) {
            return Optional.empty();
        }
        Set<String> pools = cluster.jobPoolsBelow(host.pool() + "/");
        boolean sharesCommand = crontab.jobs().entrySet().stream()
                .anyMatch(job ->
                        job.getValue().givenName().isEmpty() && pools.contains(host.pool() + "/" + job.getKey()));
        return sharesCommand
                ? Optional.empty()
                : Optional.of(new Risk(
                        "other-crontab",
                        SanitizedText.of(others.get(0).getInstanceId()) + " runs another crontab in the pools "
                                + host.pool() + "/*. Of two jobs with one name, only one would run",
                        "Give an unrelated crontab its own --pool-prefix. If it is a new version, install it on that"
                                + " host first"));
    }
}
