package dev.coordinator.host.cron;

import com.google.common.collect.Sets;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Membership;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.run.RunObjection;
import dev.coordinator.host.startcheck.OtherPrimary;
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
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Rule for the time in which an edit of a crontab has reached only some hosts. An edit can rename a job, so that the old and
 * the new line would both run. The file of the primary of the hosts' pool decides which one does. Safe for use by any thread.
 *
 * <p>A host skips a run only if all this is true, so a line that was only added or removed still runs:
 *
 * <ul>
 *   <li>The deciding host has not had this job for all the time since the run was due.
 *   <li>For all that time, it has had a job that this job's file lacks.
 *   <li>The two hosts have a job in common, or have had one. Otherwise their files are no versions of one crontab.
 * </ul>
 *
 * <p>The due time counts, and not the moment of the question: either host may read the edit in between.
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

    /** This host has seen its own fingerprint at the deciding host since then. */
    private record FileAgreement(String decider, String fingerprint, long sinceNanos) {}

    /** Those of this host's file, and of its version before. A job may still ask just after it has left the file. */
    private record OwnPools(Set<String> latest, Set<String> former) {

        Set<String> ofFileWith(String pool) {
            return latest.contains(pool) ? latest : former;
        }
    }

    private final Membership hosts;
    private final Supplier<ClusterView> cluster;
    private final Executor readers;
    private final Consumer<String> alerts;
    private final Time time;
    private final AtomicLong checks = new AtomicLong();

    private volatile OwnPools ownPools = new OwnPools(Set.of(), Set.of());
    private volatile Optional<FileAgreement> agreement = Optional.empty();

    /** The checks up to this number began before a read that has found equal files. So many due jobs share one read. */
    private volatile long agreedUpTo;

    /** The fingerprint of the deciding host's file when a run was last skipped. */
    private volatile Optional<String> skippedFor = Optional.empty();

    /** @param hosts the membership in the pool of the hosts */
    EditedLines(Membership hosts, Supplier<ClusterView> cluster, Executor readers, Consumer<String> alerts, Time time) {
        this.hosts = hosts;
        this.cluster = cluster;
        this.readers = readers;
        this.alerts = alerts;
        this.time = time;
    }

    /** Call it when the file was read, before its new jobs start. */
    void setOwnPools(Set<String> pools) {
        if (!pools.equals(ownPools.latest())) {
            ownPools = new OwnPools(Set.copyOf(pools), ownPools.latest());
        }
    }

    /** Call it regularly, from one thread. */
    void observe() {
        agreement = OtherPrimary.of(hosts)
                .filter(primary -> ownFingerprint().equals(primary.labels().get(JobLabels.FILE)))
                .map(KnownPrimary::instanceId)
                .map(decider -> agreementWith(decider)
                        .orElseGet(() -> new FileAgreement(decider, ownFingerprint(), time.nanoTime())));
    }

    private Optional<FileAgreement> agreementWith(String decider) {
        return agreement.filter(
                seen -> seen.decider().equals(decider) && seen.fingerprint().equals(ownFingerprint()));
    }

    /**
     * Usually nothing is read: the files agreed when the run was due, and the confirmation of the start has just named the
     * deciding host as a standby.
     */
    @Override
    public CompletableFuture<Optional<String>> reasonToSkip(Membership job, Supplier<Duration> lateness) {
        Optional<String> other = OtherPrimary.of(hosts).map(KnownPrimary::instanceId);
        if (other.isEmpty()) {
            return NONE.reasonToSkip(job, lateness);
        }
        String decider = other.get();
        boolean agreedWhenDue = agreementWith(decider)
                .filter(seen -> time.since(seen.sinceNanos()).compareTo(lateness.get()) >= 0)
                .isPresent();
        if (agreedWhenDue && job.status().nextInLine().contains(decider)) {
            return NONE.reasonToSkip(job, lateness);
        }
        long check = checks.incrementAndGet();
        return CompletableFuture.supplyAsync(
                        () -> !(agreedWhenDue && stillAgrees(decider, check))
                                && isReplaced(job.member().pool(), decider, lateness),
                        readers)
                .exceptionally(this::runsInDoubt)
                .thenApply(isReplaced -> isReplaced ? Optional.of(reason(decider)) : Optional.empty());
    }

    /** The labels that this host knows are as old as its last check-in. */
    private boolean stillAgrees(String decider, long check) {
        if (check > agreedUpTo) {
            long covered = checks.get();
            try (ClusterView view = cluster.get()) {
                if (fingerprintOf(decider, view).equals(Optional.of(ownFingerprint()))) {
                    agreedUpTo = covered;
                }
            }
        }
        return check <= agreedUpTo;
    }

    private boolean isReplaced(String pool, String decider, Supplier<Duration> lateness) {
        try (ClusterView view = cluster.get()) {
            Predicate<String> hadSinceDue = job -> {
                Instance instance = view.instancesOf(job).get(decider);
                return instance != null
                        && !instance.getLeft()
                        && instance.getLive()
                        && instance.getLiveForMs() >= lateness.get().toMillis();
            };
            if (hadSinceDue.test(pool)) {
                return false;
            }
            Set<String> own = ownPools.ofFileWith(pool);
            Set<String> all = view.jobPoolsBelow(hosts.member().pool() + "/");
            boolean isReplaced = Sets.difference(all, own).stream().anyMatch(hadSinceDue)
                    && all.stream()
                            .map(view::instancesOf)
                            .anyMatch(instances -> instances.containsKey(decider)
                                    && instances.containsKey(hosts.member().instanceId()));
            if (isReplaced) {
                skippedFor = fingerprintOf(decider, view);
            }
            return isReplaced;
        }
    }

    private Optional<String> fingerprintOf(String host, ClusterView view) {
        return Optional.ofNullable(view.instancesOf(hosts.member().pool()).get(host))
                .map(instance -> instance.getLabelsMap().get(JobLabels.FILE));
    }

    private boolean runsInDoubt(Throwable failure) {
        if (hasOtherFile()) {
            alerts.accept("The jobs of the other hosts can't be read, so an edited line may run in both versions.");
        }
        return false;
    }

    private String ownFingerprint() {
        return hosts.member().labels().getOrDefault(JobLabels.FILE, "");
    }

    private boolean hasOtherFile() {
        return OtherPrimary.of(hosts)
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
        return OtherPrimary.of(hosts)
                .filter(primary -> hasOtherFile()
                        && file.equals(Optional.ofNullable(primary.labels().get(JobLabels.FILE))))
                .map(primary -> HostProblem.newBuilder()
                        .setKind(HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED)
                        .setText("runs are skipped, because " + reason(primary.instanceId())
                                + ". Give all hosts the same file")
                        .build());
    }
}
