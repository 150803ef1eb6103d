package dev.coordinator.host.cron;

import com.google.common.collect.Sets;
import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.MembershipChanges;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.host.cron.SpreadJobs.Migration;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * Supply of the jobs of a crontab: reads it each second, and reports what is wrong with it. It has a thread of its own, because a
 * file system, the lookup of a user or the cluster may hang.
 */
final class CrontabFollower implements JobSupply {

    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MIGRATION_INTERVAL = Duration.ofSeconds(2);

    private final CrontabSet crontabs;
    private final FollowedCrontab.Reader reader;
    private final Optional<RecordedJobs> formerPools;
    private final BiConsumer<Collection<JobSpec>, Membership> inspection;
    private final CronLog log;
    private final Time time;
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicBoolean readsAtOnce = new AtomicBoolean(true);
    private volatile Optional<Epoch> readyIn = Optional.empty();

    /** @param formerPools empty for the crontab of a group, which 2.0.0 can't have run */
    CrontabFollower(
            CrontabSet crontabs,
            FollowedCrontab.Reader reader,
            Optional<RecordedJobs> formerPools,
            BiConsumer<Collection<JobSpec>, Membership> inspection,
            CronLog log,
            Time time) {
        this.crontabs = crontabs;
        this.reader = reader;
        this.formerPools = formerPools;
        this.inspection = inspection;
        this.log = log;
        this.time = time;
    }

    @Override
    public Registration supply(Coordinator coordinator, Membership membership, JobReceiver receiver) {
        Following following = new Following(
                membership, receiver, formerPools.map(pools -> new SpreadJobs(coordinator, membership, pools, time)));
        Registration changes = MembershipChanges.of(membership).onNews(wakeUps::release);
        Thread thread = Thread.ofPlatform().daemon().name("crontab").start(following::untilInterrupted);
        return () -> {
            changes.close();
            thread.interrupt();
        };
    }

    @Override
    public boolean isReadyIn(Epoch epoch) {
        return readyIn.equals(Optional.of(epoch));
    }

    @Override
    public void reload() {
        readsAtOnce.set(true);
        wakeUps.release();
    }

    /** The state of the thread. */
    private final class Following {

        private final Membership membership;
        private final JobChannel channel;
        private final JobReceiver receiver;
        private final Optional<SpreadJobs> spread;

        private Map<String, JobSpec> jobs = Map.of();
        private Set<String> suppliedKeys = Set.of();
        private boolean hasChanged;
        private long readNanos;

        /** The epoch that has migrated the jobs, and must run none. */
        private Optional<Epoch> spent = Optional.empty();

        private Optional<String> migrationProblem = Optional.empty();
        private String lastWait = "";

        Following(Membership membership, JobReceiver receiver, Optional<SpreadJobs> spread) {
            this.membership = membership;
            this.channel = JobChannel.of(membership);
            this.receiver = receiver;
            this.spread = spread;
        }

        void untilInterrupted() {
            try {
                while (true) {
                    wakeUps.drainPermits();
                    if (membership.isRegistered()) { // The names of the jobs may depend on the cluster.
                        step();
                    }
                    var _ = time.await(RELOAD_INTERVAL, wakeUps::tryAcquire);
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        }

        private void step() throws InterruptedException {
            read();
            Optional<Epoch> held =
                    membership.lease().map(Lease::epoch).filter(epoch -> !spent.equals(Optional.of(epoch)));
            boolean mayRun = held.isPresent() && held.equals(readyIn);
            if (hasChanged
                    && (!mayRun
                            || migrate(Sets.difference(jobs.keySet(), suppliedKeys), held.get())
                                    != Migration.BLOCKED)) {
                hasChanged = false;
                suppliedKeys = jobs.keySet();
                receiver.replace(List.copyOf(jobs.values()), crontabs.isComplete());
                inspection.accept(jobs.values(), membership);
            }
            if (held.isPresent() && !mayRun) {
                beginTerm(held.get());
            }
            reportProblems();
        }

        /** Two readings in a row must be apart, because only then they show that an editor has finished. */
        private void read() {
            boolean atOnce = readsAtOnce.getAndSet(false);
            if (atOnce || time.since(readNanos).compareTo(RELOAD_INTERVAL.dividedBy(2)) >= 0) {
                readNanos = time.nanoTime();
                if (crontabs.refresh(reader, atOnce)) {
                    jobs = crontabs.jobs();
                    hasChanged = true;
                    String fingerprint = crontabs.merged().fingerprint();
                    WorkReporter.of(membership).updateHost(host -> host.setCrontab(fingerprint));
                }
            }
        }

        private void beginTerm(Epoch epoch) throws InterruptedException {
            switch (migrate(jobs.keySet(), epoch)) {
                case NOT_NEEDED -> {
                    readyIn = Optional.of(epoch);
                    receiver.wake();
                }
                case DONE -> {
                    // The jobs may have used higher epochs than this one as their fencing tokens.
                    spent = Optional.of(epoch);
                    membership.release();
                }
                case BLOCKED -> {}
            }
        }

        private Migration migrate(Set<String> keys, Epoch epoch) throws InterruptedException {
            if (spread.isEmpty() || keys.isEmpty()) {
                return Migration.NOT_NEEDED;
            }
            if (!channel.hasDescribedJobs() && readyIn.isEmpty()) {
                time.sleep(Duration.ofMillis(20)); // Only that response shows how much room the records have.
                wakeUps.release();
                return Migration.BLOCKED;
            }
            Migration result = tryMigration(spread.get(), keys, epoch);
            if (result == Migration.BLOCKED) {
                logWait(migrationProblem.orElse("a host of 2.0.0 still runs the jobs"));
                time.sleep(MIGRATION_INTERVAL);
            } else if (result == Migration.DONE) {
                log.report("The jobs have moved from their own pools into "
                        + membership.member().pool() + ".");
            }
            return result;
        }

        private Migration tryMigration(SpreadJobs former, Set<String> keys, Epoch epoch) throws InterruptedException {
            try {
                migrationProblem = Optional.empty();
                return former.migrate(keys, epoch);
            } catch (CheckpointException | IllegalArgumentException | IllegalStateException e) {
                migrationProblem = Optional.of("the jobs can't be fetched from the pools of 2.0.0: " + e.getMessage());
                return Migration.BLOCKED;
            }
        }

        private void logWait(String reason) {
            if (!reason.equals(lastWait)) {
                lastWait = reason;
                log.alert("The crontab waits, because " + reason + ".");
            }
        }

        private void reportProblems() {
            List<String> rejected = new ArrayList<>(problems(HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED));
            migrationProblem.filter(_ -> membership.isPrimary()).ifPresent(rejected::add);
            channel.setProblems(HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED, rejected);
            channel.setProblems(
                    HostProblemKind.HOST_PROBLEM_KIND_FILE_UNREADABLE,
                    problems(HostProblemKind.HOST_PROBLEM_KIND_FILE_UNREADABLE));
        }

        private List<String> problems(HostProblemKind kind) {
            return crontabs.problems().stream()
                    .filter(problem -> problem.getKind() == kind)
                    .map(HostProblem::getText)
                    .toList();
        }
    }
}
