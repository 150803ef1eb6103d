package dev.coordinator.host.cron;

import dev.coordinator.client.Member;
import dev.coordinator.command.Risk;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.cron.EditedLines.ClusterView;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.v1.Instance;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Search for an unrelated crontab that already uses a prefix. Of two jobs with one name, only one would run. */
final class OtherCrontab {

    private OtherCrontab() {}

    /**
     * For a start that no operator may be watching. A container without a state can't tell an edit from another crontab, and must
     * start. So this also needs a job of the same name that the others have from a file in another place.
     */
    static Optional<Risk> findElsewhere(Crontab crontab, Path path, Member host, ClusterView cluster) {
        Optional<Risk> risk = find(crontab, host, cluster);
        if (risk.isEmpty()) {
            return risk;
        }
        Map<String, String> files = cluster.jobFilesBelow(host.pool() + "/");
        boolean isElsewhere = crontab.jobs().keySet().stream()
                .map(job -> files.getOrDefault(host.pool() + "/" + job, ""))
                .anyMatch(file -> !file.isEmpty() && !file.equals(JobSpecs.placeOf(path)));
        return isElsewhere ? risk : Optional.empty();
    }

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
                        SanitizedText.of(others.getFirst().getInstanceId()) + " runs another crontab in the pools "
                                + host.pool() + "/*. Of two jobs with one name, only one would run",
                        "Give an unrelated crontab its own --pool-prefix. If it is a new version, give it to that"
                                + " host first"));
    }
}
