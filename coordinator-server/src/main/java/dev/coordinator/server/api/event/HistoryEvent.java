package dev.coordinator.server.api.event;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.HistoryView;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.server.api.jobstatus.JobMessages;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.text.ChangeText;
import dev.coordinator.v1.EventCause;
import dev.coordinator.v1.PoolEvent;
import dev.coordinator.v1.Severity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Event of one pool, derived from its history. All steps from one primary to the next are one event.
 *
 * @param change the change that describes it best: the grant, or the end of the lease if no grant has followed
 * @param startMillis by the wall clock; the start of the outage, if there was one
 * @param isOngoing whether the outage continues
 */
record HistoryEvent(
        Change change, EventCause cause, String host, long startMillis, long outageMillis, boolean isOngoing) {

    /** Returns the events of a pool, in the order in which they ended. */
    static List<HistoryEvent> allOf(HistoryView history, long nowMillis) {
        List<HistoryEvent> events = new ArrayList<>(2);
        @Nullable Change leaseEnd = null;
        for (Change change : history.changes()) {
            switch (change.kind()) {
                case DRAINING, DESIGNATED, SWITCHOVER_BEGUN -> {}
                case VACATED -> leaseEnd = change.epoch() == 0 ? leaseEnd : change;
                case GRANTED -> {
                    events.add(move(history, change, leaseEnd));
                    leaseEnd = null;
                }
                default -> events.add(other(history, change));
            }
        }
        if (leaseEnd != null) {
            events.add(vacancy(history, leaseEnd, nowMillis));
        }
        return events;
    }

    private static HistoryEvent move(HistoryView history, Change grant, @Nullable Change leaseEnd) {
        String host = history.hostOf(grant.from().isPresent() ? grant.from() : grant.to());
        // A grant may carry the reason for which the primary was asked to stop, even if it then died.
        boolean hasDied = leaseEnd != null
                && (leaseEnd.cause() == ChangeCause.PROCESS_DIED || leaseEnd.cause() == ChangeCause.WORK_FAILED);
        long outage = leaseEnd != null
                        && hasLeftOthersBehind(leaseEnd)
                        && grant.vacantForMillis() >= Change.LONG_HANDOVER_MILLIS
                ? grant.vacantForMillis()
                : grant.outageMillis();
        long start = grant.wallMillis() - (grant.isPlanned() ? grant.vacantForMillis() : outage);
        return new HistoryEvent(
                grant, hasDied ? EventCause.EVENT_CAUSE_CRASH : causeOfMove(grant), host, start, outage, false);
    }

    /** Whether the primary has left a pool that still had instances, of which none could take over. It wasn't idle. */
    private static boolean hasLeftOthersBehind(Change leaseEnd) {
        return leaseEnd.cause() == ChangeCause.LEFT
                && leaseEnd.rankedCandidates().stream()
                        .anyMatch(candidate -> candidate.verdict() != Change.RankedCandidate.Verdict.LEFT);
    }

    private static HistoryEvent vacancy(HistoryView history, Change leaseEnd, long nowMillis) {
        long start = leaseEnd.wallMillis() - leaseEnd.outageMillis();
        long length = Math.max(1, nowMillis - start);
        boolean isOutage = !history.idle() && (!leaseEnd.isPlanned() || length >= Change.LONG_HANDOVER_MILLIS);
        return new HistoryEvent(
                leaseEnd,
                causeOfMove(leaseEnd),
                history.hostOf(leaseEnd.from()),
                start,
                isOutage ? length : 0,
                isOutage);
    }

    private static HistoryEvent other(HistoryView history, Change change) {
        if (change.kind().isJobEvent()) {
            return new HistoryEvent(
                    change, EventCause.EVENT_CAUSE_JOB, history.hostOf(change.from()), change.wallMillis(), 0, false);
        }
        boolean isConflict = change.kind() == ChangeKind.DUAL_CLAIM || change.kind() == ChangeKind.DUPLICATE_ID;
        EventCause cause = isConflict ? EventCause.EVENT_CAUSE_CONFLICT : EventCause.EVENT_CAUSE_OPERATION;
        return new HistoryEvent(change, cause, history.hostOf(change.to()), change.wallMillis(), 0, false);
    }

    private static EventCause causeOfMove(Change change) {
        if (change.isPlanned()) {
            return EventCause.EVENT_CAUSE_PLANNED;
        }
        if (change.trigger().missedCheckIns() > 0) {
            return EventCause.EVENT_CAUSE_SILENT;
        }
        return switch (change.cause()) {
            case FIRST -> EventCause.EVENT_CAUSE_START;
            case EXPIRED -> EventCause.EVENT_CAUSE_SILENT;
            case ANSWER_LOST -> EventCause.EVENT_CAUSE_UNREACHABLE;
            case PROCESS_DIED, WORK_FAILED, SUPERSEDED -> EventCause.EVENT_CAUSE_CRASH;
            case UNELECTABLE -> EventCause.EVENT_CAUSE_UNHEALTHY;
            default -> EventCause.EVENT_CAUSE_FORCED;
        };
    }

    String pool() {
        return change.pool().value();
    }

    /** Number of the runs that it tells of; 0 unless it is the event of a job. */
    int runs() {
        return change.job().map(JobEvent::runs).orElse(0);
    }

    long endMillis() {
        return isOngoing ? Long.MAX_VALUE : change.wallMillis();
    }

    /** Whether the primary has failed by itself. */
    boolean isFailure() {
        return cause == EventCause.EVENT_CAUSE_SILENT
                || cause == EventCause.EVENT_CAUSE_CRASH
                || cause == EventCause.EVENT_CAUSE_UNHEALTHY;
    }

    Severity severity() {
        if (isOngoing
                || outageMillis >= Change.LONG_HANDOVER_MILLIS
                || cause == EventCause.EVENT_CAUSE_CONFLICT
                || cause == EventCause.EVENT_CAUSE_SILENT) {
            return Severity.SEVERITY_PROBLEM;
        }
        boolean isSetback = switch (change.kind()) {
            case DRAIN_CALLED_OFF, SWITCHOVER_DROPPED, EVICTED, QUIETED, POOL_DELETED -> true;
            default ->
                isFailure()
                        || change.cause() == ChangeCause.GAVE_WAY
                        || cause == EventCause.EVENT_CAUSE_FORCED
                        || cause == EventCause.EVENT_CAUSE_UNREACHABLE
                        || cause == EventCause.EVENT_CAUSE_JOB;
        };
        return isSetback ? Severity.SEVERITY_WARNING : Severity.SEVERITY_INFO;
    }

    String text() {
        String text = ChangeText.of(change);
        return isOngoing ? "no working primary for " + DurationText.rough(outageMillis) + " so far; " + text : text;
    }

    PoolEvent message() {
        PoolEvent.Builder message = PoolEvent.newBuilder()
                .setPool(pool())
                .setTime(PoolProtoMapper.timestamp(startMillis))
                .setCause(cause)
                .setSeverity(severity())
                .setText(text())
                .setFrom(change.from().map(InstanceId::value).orElse(""))
                .setTo(change.to().map(InstanceId::value).orElse(""))
                .setHost(host)
                .setOutageMs(outageMillis)
                .setOngoing(isOngoing);
        if (!isOngoing) {
            message.setEndTime(PoolProtoMapper.timestamp(change.wallMillis()));
        }
        change.job().ifPresent(event -> message.setJob(JobMessages.incident(event)));
        return message.build();
    }
}
