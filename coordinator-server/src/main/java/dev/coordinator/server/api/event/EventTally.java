package dev.coordinator.server.api.event;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.lease.Change;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.text.ChangeText;
import dev.coordinator.v1.EventCause;
import dev.coordinator.v1.EventGroup;
import dev.coordinator.v1.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Group of events with one cause, while it is collected. It counts all of them, and keeps the newest. */
final class EventTally {

    static final int MAX_EVENTS = 20;

    private static final int RESTARTS_OF_A_CRASH_LOOP = 15;
    private static final long CRASH_LOOP_MILLIS = Duration.ofMinutes(10).toMillis();

    private final List<HistoryEvent> newest = new ArrayList<>(1);
    private final HistoryEvent example;
    private EventCause cause;
    private Severity severity;
    private String pool;
    private String host;
    private long firstMillis;
    private long lastMillis;
    private long longestOutageMillis;
    private int count = 1;
    private long runs;
    private int ongoing;
    private boolean isCrashLoop;

    EventTally(HistoryEvent event) {
        example = event;
        newest.add(event);
        cause = event.cause();
        severity = event.severity();
        pool = event.pool();
        host = event.host();
        firstMillis = event.startMillis();
        lastMillis = event.startMillis();
        longestOutageMillis = event.outageMillis();
        runs = event.runs();
        ongoing = event.isOngoing() ? 1 : 0;
    }

    /** Group of the events that one pool had again and again. */
    static EventTally ofSeries(List<HistoryEvent> series) {
        EventTally tally = new EventTally(series.getFirst());
        series.stream().skip(1).forEach(event -> tally.add(new EventTally(event)));
        if (series.getFirst().isFailure() || restartsQuickly(series)) {
            tally.isCrashLoop = true;
            tally.severity = Severity.SEVERITY_PROBLEM;
        }
        return tally;
    }

    /** A program that crashes may still leave in order. A deployment restarts each instance only once. */
    private static boolean restartsQuickly(List<HistoryEvent> series) {
        List<Long> restarts = series.stream()
                .filter(event -> event.change().cause() == Change.ChangeCause.LEFT
                        || event.change().cause() == Change.ChangeCause.RELEASED)
                .map(HistoryEvent::startMillis)
                .toList();
        return IntStream.rangeClosed(0, restarts.size() - RESTARTS_OF_A_CRASH_LOOP)
                .anyMatch(first ->
                        restarts.get(first + RESTARTS_OF_A_CRASH_LOOP - 1) - restarts.get(first) <= CRASH_LOOP_MILLIS);
    }

    void add(EventTally other) {
        cause = cause == other.cause ? cause : EventCause.EVENT_CAUSE_UNSPECIFIED;
        severity = severity.getNumber() >= other.severity.getNumber() ? severity : other.severity;
        pool = pool.equals(other.pool) ? pool : "";
        host = host.equals(other.host) ? host : "";
        firstMillis = Math.min(firstMillis, other.firstMillis);
        lastMillis = Math.max(lastMillis, other.lastMillis);
        longestOutageMillis = Math.max(longestOutageMillis, other.longestOutageMillis);
        count += other.count;
        runs += other.runs;
        ongoing += other.ongoing;
        other.newest.forEach(this::keepIfNew);
    }

    private void keepIfNew(HistoryEvent event) {
        int place = newest.size();
        while (place > 0 && newest.get(place - 1).startMillis() < event.startMillis()) {
            place--;
        }
        newest.add(place, event);
        if (newest.size() > MAX_EVENTS) {
            newest.remove(MAX_EVENTS);
        }
    }

    /** The most severe first, then those of several pools, then outages that continue, then the newest. */
    static Comparator<EventTally> byImportance() {
        return Comparator.comparingInt((EventTally tally) -> tally.severity.getNumber())
                .thenComparing(tally -> tally.pool.isEmpty())
                .thenComparing(tally -> tally.ongoing > 0)
                .thenComparingLong(EventTally::lastMillis)
                .reversed();
    }

    Severity severity() {
        return severity;
    }

    /** Empty if it has several. */
    String pool() {
        return pool;
    }

    long firstMillis() {
        return firstMillis;
    }

    long lastMillis() {
        return lastMillis;
    }

    int count() {
        return count;
    }

    EventGroup message(int maxEvents) {
        return EventGroup.newBuilder()
                .setText(count == 1 ? example.text() : headline() + outage())
                .setCause(cause)
                .setSeverity(severity)
                .setFirstTime(PoolProtoMapper.timestamp(firstMillis))
                .setLastTime(PoolProtoMapper.timestamp(lastMillis))
                .setPool(pool)
                .setHost(host)
                .setCount(count)
                .setLongestOutageMs(longestOutageMillis)
                .addAllEvents(newest.stream()
                        .limit(maxEvents)
                        .map(HistoryEvent::message)
                        .toList())
                .build();
    }

    private String headline() {
        String within = " in " + DurationText.rough(lastMillis - firstMillis);
        String onHost = host.isEmpty() ? "" : " on host " + host;
        if (isCrashLoop) {
            return "crash loop: the primary failed " + count + " times" + within + onHost;
        }
        int moves = count - ongoing;
        String failovers = moves == 0 ? "" : ": " + moves + (moves == 1 ? " failover" : " failovers");
        if (cause == EventCause.EVENT_CAUSE_JOB) {
            String many = ChangeText.ofMany(example.change().kind(), (int) Math.min(runs, Integer.MAX_VALUE));
            return pool.isEmpty()
                    ? many + onHost
                    : many
                            + within
                            + (newest.getFirst().runs() > 1 ? "; among them: " : "; the last: ")
                            + newest.getFirst().text();
        }
        if (!pool.isEmpty() && !example.isFailure()) {
            String what = switch (cause) {
                case EVENT_CAUSE_PLANNED -> " planned handovers";
                case EVENT_CAUSE_FORCED -> " forced failovers";
                case EVENT_CAUSE_CONFLICT -> " conflicts";
                case EVENT_CAUSE_UNREACHABLE -> " times without a response from the cluster";
                default -> " changes";
            };
            return count + what + within + "; the last: " + newest.getFirst().text();
        }
        Change change = example.change();
        String by = change.trigger().requester().name().isEmpty() || change.cause() == Change.ChangeCause.NONE
                ? ""
                : " " + ChangeText.attribution(ChangeText.requester(change));
        return switch (cause) {
            case EVENT_CAUSE_SILENT ->
                (host.isEmpty() || !pool.isEmpty() ? count + " primaries" + onHost : "host " + host) + " fell silent"
                        + failovers;
            case EVENT_CAUSE_UNREACHABLE ->
                "the cluster was unreachable for " + count
                        + " primaries, which stopped and then got their leases again";
            case EVENT_CAUSE_CRASH -> count + " processes died" + onHost + failovers;
            case EVENT_CAUSE_UNHEALTHY -> count + " primaries" + onHost + " reported that they can't work" + failovers;
            case EVENT_CAUSE_FORCED -> count + " forced failovers" + by;
            case EVENT_CAUSE_PLANNED ->
                count + " planned handovers" + (host.isEmpty() ? "" : " from host " + host) + by;
            case EVENT_CAUSE_START -> count + " pools got their first primary";
            case EVENT_CAUSE_CONFLICT -> count + " conflicts between processes" + onHost;
            case EVENT_CAUSE_OPERATION, EVENT_CAUSE_JOB, EVENT_CAUSE_UNSPECIFIED, UNRECOGNIZED ->
                ChangeText.ofMany(change.kind(), count) + onHost + by;
        };
    }

    private String outage() {
        String longest = longestOutageMillis == 0
                ? ""
                : "; no working primary for up to " + DurationText.rough(longestOutageMillis);
        return ongoing == 0
                ? longest
                : longest + "; " + ongoing + (ongoing == 1 ? " pool" : " pools") + " still without one";
    }
}
