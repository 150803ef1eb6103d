package dev.coordinator.server.api.text;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.WallTimeText;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.jobstatus.JobEventText;
import dev.coordinator.v1.Severity;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Description of a change for people, which coordctl, the web console and webhooks use. */
public final class ChangeText {

    /** The comments that the lease rules store when an application has changed its TTL. */
    private static final Pattern STATED_LEASE =
            Pattern.compile("states a lease of (\\d{1,12}) ms|no longer states a lease");

    private static final Pattern JOB_REQUEST = Pattern.compile("(set|removed) job-(run|pause|resume)/([^,; ]+)(;|$)");

    private ChangeText() {}

    /** "app-2 is primary, epoch 18, after app-1: switchover; the handover took 73ms; by alice: deploy 42". */
    public static String of(Change change) {
        Requester requester = change.trigger().requester();
        if (change.kind() == ChangeKind.SETTINGS_CHANGED
                && change.cause() == ChangeCause.NONE
                && requester.name().startsWith("instance ")) {
            Matcher stated = STATED_LEASE.matcher(requester.comment());
            if (stated.matches()) {
                return statedLease(requester.name(), stated);
            }
        }
        if (change.kind() == ChangeKind.SEAT_TAKEN) {
            return event(change); // Its comment has the numbers of both incarnations, which mean nothing to the reader.
        }
        String details = Stream.of(cause(change), gap(change))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        String attribution = change.kind().isJobEvent() && !requester.name().isEmpty()
                ? "(reported by " + requester.name() + ")"
                : attribution(requester(change));
        String before = attribution.isEmpty() ? "" : details.isEmpty() ? " " : "; ";
        return event(change) + (details.isEmpty() ? "" : ": " + details) + before + attribution;
    }

    /** How a term has failed: "on app-1 at 14:03:12: the process has died". */
    static String ofFailure(Change change) {
        String reported = change.trigger().requester().name().isEmpty()
                ? change.trigger().requester().comment()
                : "";
        return "on " + name(change.from()) + " at " + time(change.wallMillis()) + ": "
                + (reported.isEmpty() ? cause(change) : reported);
    }

    /** Many changes of one kind that move no lease: "12 instances were cordoned". */
    public static String ofMany(ChangeKind kind, int count) {
        return count
                + switch (kind) {
                    case PAUSED -> " pools were paused";
                    case RESUMED -> " pools were resumed";
                    case CORDONED -> " instances were cordoned";
                    case UNCORDONED -> " cordons ended";
                    case EVICTED -> " instances were evicted";
                    case SETTINGS_CHANGED -> " changes of settings";
                    case CHECKPOINTS_CHANGED -> " changes of checkpoints or jobs";
                    case JOB_FAILED -> " runs of jobs failed";
                    case JOB_INTERRUPTED -> " runs of jobs were interrupted";
                    case JOB_MISSED -> " runs of jobs were missed";
                    case JOB_STOP_REQUESTED -> " runs of jobs were asked to stop";
                    case POOL_DELETED -> " pools were deleted";
                    case QUIETED -> " pools waited after a recovery";
                    case DRAIN_CALLED_OFF -> " handovers were cancelled";
                    case SWITCHOVER_SCHEDULED -> " switchovers were scheduled";
                    case SWITCHOVER_DROPPED -> " scheduled switchovers were dropped";
                    default -> " changes";
                };
    }

    /** The comment of a request for a job begins with the name of a checkpoint, which means nothing to the reader. */
    public static Requester requester(Change change) {
        Requester requester = change.trigger().requester();
        if (change.kind() != ChangeKind.CHECKPOINTS_CHANGED
                || describeJobRequest(requester.comment()).isEmpty()) {
            return requester;
        }
        return new Requester(
                requester.name(), requester.comment().replaceFirst("^((set|removed) job-[^; ]+(; |$))+", ""));
    }

    private static String statedLease(String instance, Matcher stated) {
        return stated.group(1) == null
                ? "the lease TTL is the default again, because no instance asks for another"
                : "the lease TTL is " + DurationText.exact(Long.parseLong(stated.group(1))) + ", as " + instance
                        + " asks";
    }

    public static Severity severity(ChangeKind kind) {
        return switch (kind) {
            case GRANTED, DRAIN_CALLED_OFF -> Severity.SEVERITY_GOOD;
            case VACATED, DUAL_CLAIM, DUPLICATE_ID, POOL_DELETED -> Severity.SEVERITY_PROBLEM;
            case DESIGNATED,
                    DRAINING,
                    PAUSED,
                    CORDONED,
                    EVICTED,
                    SWITCHOVER_DROPPED,
                    QUIETED,
                    JOB_FAILED,
                    JOB_INTERRUPTED,
                    JOB_MISSED -> Severity.SEVERITY_WARNING;
            case POOL_CREATED,
                    POOL_REMOVED,
                    SETTINGS_CHANGED,
                    SEAT_TAKEN,
                    RESUMED,
                    UNCORDONED,
                    SWITCHOVER_SCHEDULED,
                    SWITCHOVER_BEGUN,
                    CHECKPOINTS_CHANGED,
                    JOB_STOP_REQUESTED -> Severity.SEVERITY_INFO;
        };
    }

    private static String event(Change change) {
        String from = name(change.from());
        String to = name(change.to());
        String affected = to.isEmpty() ? from : to;
        String epoch = change.epoch() == 0 ? "" : ", epoch " + change.epoch();
        String after = from.isEmpty() || from.equals(to) ? "" : ", after " + from;
        return switch (change.kind()) {
            case VACATED -> from + (epoch.isEmpty() ? " did not become primary" : " is no longer primary" + epoch);
            case DESIGNATED -> to + " is chosen as primary and must check in" + after;
            case GRANTED -> to + " is primary" + epoch + after;
            case DRAINING ->
                from + " is asked to stop" + epoch + (to.isEmpty() ? "" : ", and " + to + " takes over next");
            case DRAIN_CALLED_OFF -> affected + " stays primary" + epoch;
            case DUAL_CLAIM -> affected + " claims an epoch that was not granted to it" + epoch;
            case POOL_CREATED -> "the pool was created";
            case POOL_REMOVED -> "the pool was removed";
            case SETTINGS_CHANGED -> "the settings were changed";
            case CHECKPOINTS_CHANGED ->
                describeJobRequest(change.trigger().requester().comment()).orElse("the checkpoints were changed");
            case JOB_FAILED, JOB_INTERRUPTED, JOB_MISSED ->
                change.job().map(JobEventText::of).orElse("a run of a job has gone wrong");
            case JOB_STOP_REQUESTED ->
                change.job().map(JobEventText::stopRequest).orElse("a stop of a run was requested");
            case SEAT_TAKEN -> to + " has restarted, or another process has taken its id";
            case DUPLICATE_ID -> "two processes check in as " + to;
            case PAUSED -> "automatic failover is paused";
            case RESUMED -> "automatic failover is resumed";
            case CORDONED -> to + " is cordoned";
            case UNCORDONED -> to + " is no longer cordoned";
            case POOL_DELETED -> "the pool was deleted";
            case QUIETED -> "no lease is granted for a while after a recovery";
            case EVICTED -> to + " was evicted";
            case SWITCHOVER_SCHEDULED -> "a switchover" + target(to) + " is scheduled" + time(change);
            case SWITCHOVER_BEGUN -> scheduled(change, to) + " starts";
            case SWITCHOVER_DROPPED ->
                scheduled(change, to) + (change.cause() == ChangeCause.REQUESTED ? " is cancelled" : " was skipped");
        };
    }

    private static String scheduled(Change change, String to) {
        return "the switchover" + target(to) + " that was scheduled" + time(change);
    }

    private static String target(String to) {
        return to.isEmpty() ? "" : " to " + to;
    }

    private static String time(Change change) {
        long millis = change.scheduledWallMillis();
        return millis == 0 ? "" : " for " + time(millis);
    }

    /** Like {@code 2026-03-01T12:00:00Z}. */
    static String time(long wallMillis) {
        return WallTimeText.of(wallMillis);
    }

    private static String name(Optional<InstanceId> instance) {
        return instance.map(InstanceId::value).orElse("");
    }

    private static String cause(Change change) {
        return switch (change.cause()) {
            case NONE, REQUESTED -> ""; // Clear from the operator's name.
            case EXPIRED -> expiry(change);
            case PROCESS_DIED -> "the process has died";
            case WORK_FAILED -> "the work has failed";
            case GAVE_WAY -> "it gives way";
            case SUPERSEDED -> "the process was restarted";
            case FIRST -> "the pool's first primary";
            case ANSWER_LOST -> "it had no response from the cluster in time";
            case LAPSED -> "it has expired";
            case NO_SHOW -> "it did not check in";
            default -> change.cause().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }

    private static String expiry(Change change) {
        if (hasExpiredWhileStopping(change)) {
            return "it had not stopped when its lease ended";
        }
        int missed = change.trigger().missedCheckIns();
        return "lease expired"
                + (missed == 0 ? "" : " after " + missed + " missed check-in" + (missed == 1 ? "" : "s"));
    }

    /** Whether the primary had reported a reason to stop, and checked in until its lease expired. */
    private static boolean hasExpiredWhileStopping(Change change) {
        return change.trigger().missedCheckIns() == 0
                && !change.trigger().requester().comment().isEmpty();
    }

    /** For how long the pool had no primary, or no working one. */
    private static String gap(Change change) {
        if (change.kind() == ChangeKind.VACATED) {
            long silent = change.previousSilentForMillis();
            return change.cause() == ChangeCause.EXPIRED && silent > 0 && !hasExpiredWhileStopping(change)
                    ? "last seen " + DurationText.rough(silent) + " before"
                    : "";
        }
        if (change.kind() != ChangeKind.GRANTED || change.cause() == ChangeCause.FIRST) {
            return "";
        }
        if (change.outageMillis() > 0) {
            // After a reported failure, the cluster knows neither when that began, nor whether the successor works.
            return (change.cause() == ChangeCause.UNELECTABLE ? "no primary for " : "no working primary for ")
                    + DurationText.rough(change.outageMillis());
        }
        long vacant = change.vacantForMillis();
        if (vacant == 0) {
            return "";
        }
        return (vacant < Change.LONG_HANDOVER_MILLIS ? "the handover took " : "no primary for ")
                + DurationText.rough(vacant);
    }

    /** Without an operator, the comment is the reason that the instance reported. */
    public static String attribution(Requester requester) {
        if (requester.name().isEmpty()) {
            return requester.comment().isEmpty() ? "" : "reported reason: " + requester.comment();
        }
        return "by " + requester.name() + (requester.comment().isEmpty() ? "" : ": " + requester.comment());
    }

    /** Returns what a request for a job has done, if this is the comment of its entry in the history. */
    public static Optional<String> describeJobRequest(String comment) {
        Matcher change = JOB_REQUEST.matcher(comment);
        if (!change.lookingAt()) {
            return Optional.empty();
        }
        String job = "job " + change.group(3);
        return switch (change.group(1) + " " + change.group(2)) {
            case "set run" -> Optional.of("a run of " + job + " was requested");
            case "set pause" -> Optional.of(job + " was paused");
            case "set resume", "removed pause" -> Optional.of(job + " was resumed");
            default -> Optional.empty();
        };
    }
}
