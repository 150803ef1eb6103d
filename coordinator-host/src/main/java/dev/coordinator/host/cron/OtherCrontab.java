package dev.coordinator.host.cron;

import dev.coordinator.command.Risk;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Job;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Search for an unrelated crontab that already uses a pool. Only the file of the primary would run.
 *
 * @param hosts the live instances that have a crontab, by id
 * @param files the path of the crontab in which each job is defined, by its name; empty if that is unknown
 */
record OtherCrontab(String pool, List<Instance> hosts, Map<String, String> files) {

    static OtherCrontab read(ClusterClient cluster, String pool, Function<Job, String> names) {
        List<Instance> hosts =
                PoolQueries.unlessMissing(() -> PoolQueries.instances(cluster, pool)).orElse(List.of()).stream()
                        .filter(host -> host.getLive() && !fingerprintOf(host).isEmpty())
                        .sorted(Comparator.comparing(Instance::getInstanceId))
                        .toList();
        Map<String, String> files = new HashMap<>();
        RecordedJobs.list(cluster, pool).stream()
                .filter(job -> (job.getPool() + "/").startsWith(pool + "/"))
                .forEach(job -> files.put(names.apply(job), job.getSource().getFile()));
        return new OtherCrontab(pool, hosts, files);
    }

    private static String fingerprintOf(Instance host) {
        return host.getWork().getHost().getCrontab();
    }

    /**
     * For a start that no operator may be watching. A container without a state can't tell an edit from another crontab, and must
     * start. So this also needs the file of the others to be in another place.
     */
    Optional<Risk> findElsewhere(Crontab crontab, Path path) {
        boolean isElsewhere =
                files.values().stream().anyMatch(file -> !file.isEmpty() && !file.equals(JobSpecs.placeOf(path)));
        return isElsewhere ? find(crontab) : Optional.empty();
    }

    /** The cluster knows no commands. So only an equal file or a derived name shows that two files are related. */
    Optional<Risk> find(Crontab crontab) {
        boolean isEqual = hosts.stream().anyMatch(host -> fingerprintOf(host).equals(crontab.fingerprint()));
        boolean sharesCommand = crontab.jobs().entrySet().stream()
                .anyMatch(job ->
                        job.getValue().givenName().isEmpty() && files.containsKey(CrontabSet.jobName(job.getKey())));
        if (hosts.isEmpty() || isEqual || sharesCommand) {
            return Optional.empty();
        }
        return Optional.of(new Risk(
                "other-crontab",
                SanitizedText.of(hosts.getFirst().getInstanceId()) + " runs another crontab in the pool " + pool
                        + ". Only one of the two would run",
                "Give an unrelated crontab its own --pool-prefix. If it is a new version, give it to that host first"));
    }
}
