package dev.coordinator.lease;

import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Sizes of the parts of the state, in bytes: about the heap that they need with compressed references.
 *
 * <p>Results depend on these numbers, so they are the same on every JVM, and another number needs a new {@link
 * RulesVersion}. Whatever callers can make a node keep must be counted here.
 */
public final class StateSize {
    /** An earlier incarnation, a challenge or a loss that an instance remembers. */
    static final int REMEMBERED_ENTRY = 48;

    /** With its settings, so that no change of them is growth. */
    private static final int POOL = 900;

    private static final int INSTANCE = 240;
    private static final int ATTRIBUTES = 40;
    private static final int MAP = 120;
    private static final int MAP_ENTRY = 40;
    private static final int STRING = 48;
    private static final int CHANGE = 170;
    private static final int CANDIDATE = 12;

    /** A small object with its references, such as a cordon, a job or a dual claim, without its texts. */
    private static final int RECORD = 100;

    /** The record of a job with ten runs, unless the ids of their instances have more than 35 characters. */
    private static final int LARGEST_JOB_RECORD = 1024;

    private StateSize() {}

    static long ofNewPool(PoolName name) {
        // A name with a dot is also stored backwards.
        return POOL
                + (name.value().contains(".")
                        ? MAP_ENTRY + STRING + 2L * name.value().length()
                        : name.value().length());
    }

    /** What operators have requested for the pool as a whole. */
    static long ofDecisionsAbout(Pool pool) {
        long bytes = of(requesterOf(pool.leaseState()));
        if (pool.pause().isPresent()) {
            bytes += RECORD + of(pool.pause().get().requester());
        }
        if (pool.scheduledSwitchover().isPresent()) {
            bytes += RECORD + of(pool.scheduledSwitchover().get().requester());
        }
        for (JobOrders.RunId stop : pool.jobState().stops()) {
            bytes += RECORD + stop.job().length();
        }
        return bytes;
    }

    private static Requester requesterOf(LeaseState state) {
        return switch (state) {
            case LeaseState.Draining draining -> draining.trigger().requester();
            case LeaseState.Designated designated -> requesterOf(designated.vacancy());
            case LeaseState.Quiet quiet -> quiet.trigger().requester();
            case LeaseState.Vacant vacant -> vacant.trigger().requester();
            case LeaseState.Held _, LeaseState.Bootstrapping _, LeaseState.Deleted _ -> Requester.NONE;
        };
    }

    static long ofNewInstance(Command.CheckIn checkIn) {
        return INSTANCE + checkIn.instance().value().length() + ofReported(checkIn);
    }

    /** What the instance would store of this check-in. */
    static long ofReported(Command.CheckIn checkIn) {
        return of(checkIn.attributes()) + of(checkIn.jobs());
    }

    /** Without its past, and without the decisions of operators. */
    static long of(Instance instance) {
        return INSTANCE + instance.id().value().length() + instance.reportedBytes();
    }

    /** Its cordon and its eviction. */
    static long ofDecisionsAbout(Instance instance) {
        long bytes = 0;
        if (instance.cordon().isPresent()) {
            bytes += RECORD + of(instance.cordon().get().requester());
        }
        if (instance.lastEviction().isPresent()) {
            bytes += RECORD
                    + of(instance.lastEviction().get().requester())
                    + (long) instance.possiblyEvictedIncarnations() * REMEMBERED_ENTRY;
        }
        return bytes;
    }

    /** What the cluster can no longer forget once this instance is evicted, without the requester. */
    static long ofNewEviction(Instance instance) {
        int incarnations =
                1 + instance.incarnationHistory().superseded().size() - instance.possiblyEvictedIncarnations();
        return (long) incarnations * REMEMBERED_ENTRY + (instance.lastEviction().isEmpty() ? RECORD + of(instance) : 0);
    }

    static long of(InstanceAttributes attributes) {
        if (attributes.equals(InstanceAttributes.DEFAULT)) {
            return 0;
        }
        return ATTRIBUTES
                + ofText(attributes.unelectableReason())
                + ofText(attributes.address())
                + ofMap(attributes.labels())
                + of(attributes.info())
                + of(attributes.work());
    }

    private static long of(InstanceAttributes.Info info) {
        return info.size() == 0 ? 0 : STRING + info.size();
    }

    private static long of(WorkFacts work) {
        if (work.equals(WorkFacts.NONE)) {
            return 0;
        }
        return RECORD
                + of(work.host())
                + (long) work.failingParts().size() * MAP_ENTRY
                + work.texts().mapToLong(StateSize::ofText).sum();
    }

    /** The stored part of a report, which has no events. */
    static long of(ReportedJobs report) {
        if (report.jobs().isEmpty() && report.problems().isEmpty()) {
            return 0;
        }
        long bytes = 2 * RECORD;
        for (ReportedJob job : report.jobs()) {
            // Background runs come and go, so they always count.
            bytes += 2 * RECORD + ofText(job.name()) + of(job.origin());
            bytes += ofText(job.schedule().text()) + ofText(job.schedule().zone());
        }
        for (ReportedProblem problem : report.problems()) {
            bytes += MAP_ENTRY + ofText(problem.text());
        }
        return bytes;
    }

    private static long of(JobOrigin origin) {
        return ofText(origin.title()) + ofText(origin.file());
    }

    /** The receipts come and go with the primaries, so all of them count from the first write on. */
    static long of(PoolCheckpoints checkpoints) {
        return checkpoints.equals(PoolCheckpoints.NONE) ? 0 : ofCheckpoints(checkpoints.values());
    }

    static long ofCheckpoints(SortedMap<String, String> values) {
        return (1 + PoolCheckpoints.MAX_RECEIPTS) * RECORD + ofMap(values);
    }

    /** By how much the records of jobs among these checkpoints can still grow. */
    static long ofRecordRoom(SortedMap<String, String> values) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : List.copyOf(values.entrySet())) {
            if (entry.getKey().startsWith(PoolJobs.RECORD)) {
                bytes += Math.max(0, LARGEST_JOB_RECORD - entry.getValue().length());
            }
        }
        return bytes;
    }

    /** Before version 11 of the rules, the records can use only as much of that room as the other checkpoints leave. */
    static long ofUsableRecordRoom(long room, SortedMap<String, String> values, RulesVersion rules) {
        return room == 0 || rules.isAtLeast(RulesVersion.V11)
                ? room
                : Math.clamp(PoolCheckpoints.MAX_BYTES - PoolCheckpoints.bytes(values), 0, room);
    }

    /** A change may be the last to refer to the ids of forgotten instances, so these count too. */
    public static long of(Change change) {
        long bytes = CHANGE + of(change.trigger().requester()) + lengthOf(change.from()) + lengthOf(change.to());
        for (RankedCandidate candidate : change.rankedCandidates()) {
            bytes += CANDIDATE + candidate.instance().value().length();
        }
        if (change.job().isPresent()) {
            JobEvent event = change.job().get();
            bytes += 2 * RECORD + ofText(event.job()) + of(event.origin()) + ofText(event.errorOutput());
        }
        return bytes;
    }

    static long ofDualClaims(List<DualClaim> claims) {
        long bytes = 0;
        for (DualClaim claim : claims) {
            bytes += RECORD + claim.instance().value().length() + of(claim.claimant());
        }
        return bytes;
    }

    static long of(DuplicateId duplicate) {
        return RECORD + of(duplicate.owner()) + of(duplicate.other());
    }

    private static long of(IncarnationInfo incarnation) {
        return REMEMBERED_ENTRY + ofUnreadText(incarnation.address());
    }

    static long of(Requester requester) {
        return ofUnreadText(requester.name()) + ofUnreadText(requester.comment());
    }

    private static int lengthOf(Optional<InstanceId> id) {
        return id.isPresent() ? id.get().value().length() : 0;
    }

    private static long ofMap(SortedMap<String, String> map) {
        if (map.isEmpty()) {
            return 0;
        }
        long bytes = MAP;
        for (Map.Entry<String, String> entry : List.copyOf(map.entrySet())) {
            bytes += MAP_ENTRY + ofText(entry.getKey()) + ofText(entry.getValue());
        }
        return bytes;
    }

    /** A text that isn't all ASCII needs up to two bytes per character in the heap, and three in a snapshot. */
    private static long ofText(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 127) {
                return STRING + 3L * text.length();
            }
        }
        return text.isEmpty() ? 0 : STRING + text.length();
    }

    /** For short texts that are counted with every change of their pool, where reading them would take too long. */
    private static long ofUnreadText(String text) {
        return text.isEmpty() ? 0 : STRING + 2L * text.length();
    }
}
