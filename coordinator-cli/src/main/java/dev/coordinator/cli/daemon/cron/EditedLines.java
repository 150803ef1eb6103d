package dev.coordinator.cli.daemon.cron;

import com.google.common.collect.Sets;
import dev.coordinator.cli.daemon.run.RunObjection;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Membership;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.Instance;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Rule for the time in which an edit of a crontab has reached only some hosts. An edit can rename a job, so that the old and
 * the new line would both run. The file of the primary of the hosts' pool decides which one does. Safe for use by any thread.
 *
 * <p>A host skips a run only if all this is true, so a line that was only added or removed still runs:
 *
 * <ul>
 *   <li>The deciding host has another file, without this job.
 *   <li>It has a job that this host lacks.
 *   <li>The two hosts have a job in common, or have had one. Otherwise their files are no versions of one crontab.
 * </ul>
 */
final class EditedLines implements RunObjection {

    /** What the cluster knows at this moment. Its methods block, and throw if they can't read. */
    interface ClusterView extends AutoCloseable {

        Set<String> jobPoolsBelow(String prefix);

        /** The path of the crontab in which the primary of each job has read it, by pool; empty if that is unknown. */
        Map<String, String> jobFilesBelow(String prefix);

        /** By id, also those that have left. */
        Map<String, Instance> instancesOf(String pool);

        @Override
        void close();
    }

    private static final Duration LONGEST_WITHOUT_LOOK = Duration.ofSeconds(5);

    private final Membership hosts;
    private final Supplier<ClusterView> cluster;
    private final Executor readers;
    private final Consumer<String> alerts;
    private final Time time;
    private final AtomicLong checks = new AtomicLong();
    private volatile Set<String> ownPools = Set.of();

    /** Jobs that the deciding host had in another version when this one got them, or skipped their latest run. */
    private final Set<String> replacedPools = ConcurrentHashMap.newKeySet();

    /** When the files were last seen to differ. */
    private volatile long differedNanos;

    /** The checks up to this number began before a read that has found equal files. So many due jobs share one read. */
    private volatile long agreedUpTo;

    /** The fingerprint of the deciding host's file when a run was last skipped. */
    private volatile Optional<String> skippedFor = Optional.empty();

    /** @param hosts the membership in the pool of the hosts */
    EditedLines(Membership hosts, Supplier<ClusterView> cluster, Executor readers, Consumer<String> alerts, Time time) {
        this.time = time;
        this.differedNanos = time.nanoTime();
        this.hosts = hosts;
        this.cluster = cluster;
        this.readers = readers;
        this.alerts = alerts;
    }

    /** Call it when the file was read, before its new jobs start. */
    void setOwnPools(Set<String> pools) {
        Set<String> added = Set.copyOf(Sets.difference(pools, ownPools));
        ownPools = Set.copyOf(pools);
        replacedPools.retainAll(pools);
        otherPrimary().filter(primary -> hasOtherFile()).ifPresent(primary -> {
            differedNanos = time.nanoTime();
            replacedPools.addAll(added);
            readers.execute(() -> keepReplaced(added, primary.instanceId()));
        });
    }

    private void keepReplaced(Set<String> added, String decider) {
        try (ClusterView view = cluster.get()) {
            boolean hasOtherVersion = hasOtherVersion(view, decider);
            added.stream()
                    .filter(pool -> !hasOtherVersion || isIn(view.instancesOf(pool), decider))
                    .forEach(replacedPools::remove);
        } catch (RuntimeException unreadable) {
            replacedPools.removeAll(added); // In doubt, they run.
        }
    }

    /** Call it about every second. */
    void observe() {
        if (hasOtherFile()) {
            differedNanos = time.nanoTime();
        }
    }

    /** Usually the confirmation of the start has just named the deciding host as a standby, so nothing is read. */
    @Override
    public CompletableFuture<Optional<String>> against(Membership job, Supplier<Duration> lateness) {
        String pool = job.member().pool();
        if (time.since(differedNanos).compareTo(lateness.get().plus(LONGEST_WITHOUT_LOOK)) > 0 && !hasOtherFile()) {
            replacedPools.remove(pool);
        }
        Optional<String> decider = otherPrimary()
                .map(KnownPrimary::instanceId)
                .filter(id -> replacedPools.contains(pool)
                        || !job.status().nextInLine().contains(id));
        if (decider.isEmpty()) {
            return NONE.against(job, lateness);
        }
        String id = decider.get();
        long check = checks.incrementAndGet();
        return CompletableFuture.supplyAsync(
                        () -> (check > agreedUpTo && isReplaced(pool, id))
                                || (replacedPools.contains(pool) && hasJoinedSinceDue(pool, id, lateness)),
                        readers)
                .exceptionally(this::runsInDoubt)
                .thenApply(isReplaced -> {
                    if (isReplaced) {
                        replacedPools.add(pool);
                    } else {
                        replacedPools.remove(pool);
                    }
                    return Optional.of(reason(id)).filter(any -> isReplaced);
                });
    }

    /** The deciding host may have run the old line, and then read the edit before this host asks. */
    private boolean hasJoinedSinceDue(String pool, String decider, Supplier<Duration> lateness) {
        try (ClusterView view = cluster.get()) {
            return Optional.ofNullable(view.instancesOf(pool).get(decider))
                    .filter(instance -> instance.getLive()
                            && instance.getLiveForMs() < lateness.get().toMillis())
                    .isPresent();
        }
    }

    private Optional<KnownPrimary> otherPrimary() {
        return hosts.primary()
                .filter(primary -> !primary.instanceId().equals(hosts.member().instanceId()));
    }

    private boolean runsInDoubt(Throwable failure) {
        if (hasOtherFile()) {
            alerts.accept("The jobs of the other hosts can't be read, so an edited line may run in both versions.");
        }
        return false;
    }

    private boolean isReplaced(String pool, String decider) {
        String prefix = hosts.member().pool();
        long covered = checks.get();
        try (ClusterView view = cluster.get()) {
            Optional<String> file = Optional.ofNullable(view.instancesOf(prefix).get(decider))
                    .map(host -> host.getLabelsMap().get(JobLabels.FILE))
                    .filter(fingerprint -> !fingerprint.equals(ownFingerprint()));
            if (file.isEmpty()) {
                agreedUpTo = covered;
                return false;
            }
            if (isIn(view.instancesOf(pool), decider)) {
                return false;
            }
            boolean isReplaced = hasOtherVersion(view, decider);

            if (isReplaced) {
                skippedFor = file;
            }
            return isReplaced;
        }
    }

    /** Whether that host has a job that this one lacks, in a version of the same crontab. */
    private boolean hasOtherVersion(ClusterView view, String decider) {
        Set<String> own = ownPools;
        Set<String> all = view.jobPoolsBelow(hosts.member().pool() + "/");
        return all.stream()
                        .filter(other -> !own.contains(other))
                        .anyMatch(other -> isIn(view.instancesOf(other), decider))
                && all.stream()
                        .map(view::instancesOf)
                        .anyMatch(instances -> instances.containsKey(decider)
                                && instances.containsKey(hosts.member().instanceId()));
    }

    private static boolean isIn(Map<String, Instance> instances, String id) {
        return Optional.ofNullable(instances.get(id))
                .filter(instance -> !instance.getLeft())
                .isPresent();
    }

    private String ownFingerprint() {
        return hosts.member().labels().getOrDefault(JobLabels.FILE, "");
    }

    private boolean hasOtherFile() {
        return otherPrimary()
                .map(primary -> primary.labels().get(JobLabels.FILE))
                .filter(fingerprint -> !fingerprint.equals(ownFingerprint()))
                .isPresent();
    }

    private static String reason(String decider) {
        return SanitizedText.of(decider) + " has another version of the crontab, whose lines run instead";
    }

    /** Present from a skipped run until the files agree, or the deciding host has yet another one. */
    Optional<HostProblem> problem() {
        Optional<String> file = skippedFor;
        return otherPrimary()
                .filter(primary -> hasOtherFile()
                        && file.equals(Optional.ofNullable(primary.labels().get(JobLabels.FILE))))
                .map(primary -> HostProblem.newBuilder()
                        .setKind(HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED)
                        .setText("runs are skipped, because " + reason(primary.instanceId())
                                + ". Give all hosts the same file")
                        .build());
    }
}
