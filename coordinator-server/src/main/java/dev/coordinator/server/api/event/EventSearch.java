package dev.coordinator.server.api.event;

import dev.coordinator.lease.HistoryView;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.query.LabelFilter;
import dev.coordinator.server.api.query.PoolSearch;
import dev.coordinator.v1.EventCause;
import dev.coordinator.v1.EventGroup;
import dev.coordinator.v1.IncompleteHistory;
import dev.coordinator.v1.ListEventsRequest;
import dev.coordinator.v1.ListEventsResponse;
import dev.coordinator.v1.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Search for events in the histories of all pools. It is called by one thread at a time. */
final class EventSearch {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 500;
    private static final int MAX_INCOMPLETE = 10;
    private static final int MAX_BYTES = 1 << 20;
    private static final long DEFAULT_RANGE_MILLIS = Duration.ofDays(1).toMillis();

    /** A pool has a series if it has this many similar events, each soon after the one before. */
    private static final int MIN_SERIES = 4;

    private static final long MAX_PAUSE_OF_A_SERIES_MILLIS =
            Duration.ofMinutes(30).toMillis();

    private final ListEventsRequest request;
    private final String query;
    private final long sinceMillis;
    private final long untilMillis;
    private final long nowMillis;
    private final EventGrouper grouper = new EventGrouper();
    private final ListEventsResponse.Builder response = ListEventsResponse.newBuilder();

    private EventSearch(ListEventsRequest request, long nowMillis) {
        this.request = request;
        this.nowMillis = nowMillis;
        this.query = request.getQuery().toLowerCase(Locale.ROOT);
        // Without an end, also what a leader with a faster clock has recorded.
        this.untilMillis = request.getUntilMs() == 0 ? Long.MAX_VALUE : request.getUntilMs();
        this.sinceMillis = request.getSinceMs() != 0
                ? request.getSinceMs()
                : Math.max(0, Math.min(untilMillis, nowMillis) - DEFAULT_RANGE_MILLIS);
    }

    static EventSearch parse(ListEventsRequest request, long nowMillis, FieldViolations violations) {
        violations.requireUnsigned("since_ms", request.getSinceMs());
        violations.requireUnsigned("until_ms", request.getUntilMs());
        violations.require(
                request.getUntilMs() <= 0 || request.getUntilMs() >= request.getSinceMs(),
                "until_ms",
                "0, or at least since_ms = " + request.getSinceMs(),
                request.getUntilMs());
        violations.requireText("query", request.getQuery(), PoolSearch.MAX_QUERY);
        violations.requireText("host", request.getHost(), LabelFilter.MAX_CHARACTERS);
        violations.require(
                request.getCause() != EventCause.UNRECOGNIZED, "cause", "an EventCause", request.getCauseValue());
        violations.require(
                request.getSeverity() != Severity.UNRECOGNIZED, "severity", "a Severity", request.getSeverityValue());
        int limit = request.getLimit();
        violations.require(
                limit >= 0 && limit <= MAX_LIMIT, "limit", "1 to " + MAX_LIMIT + ", or 0 for " + DEFAULT_LIMIT, limit);
        violations.throwIfAny();
        return new EventSearch(request, nowMillis);
    }

    void visit(HistoryView history) {
        if (!query.isEmpty() && !history.name().value().toLowerCase(Locale.ROOT).contains(query)) {
            return;
        }
        if (history.completeSinceWallMillis() > sinceMillis) {
            noteIncomplete(history);
        }
        List<HistoryEvent> events = HistoryEvent.allOf(history, nowMillis);
        events.removeIf(event -> !matches(event));
        if (request.getUngrouped() || events.size() < MIN_SERIES) {
            events.forEach(this::add);
        } else {
            addWithSeries(events);
        }
    }

    private void noteIncomplete(HistoryView history) {
        response.setIncompletePools(response.getIncompletePools() + 1);
        if (response.getIncompleteCount() < MAX_INCOMPLETE) {
            response.addIncomplete(IncompleteHistory.newBuilder()
                    .setPool(history.name().value())
                    .setCompleteSince(PoolProtoMapper.timestamp(history.completeSinceWallMillis())));
        }
    }

    private boolean matches(HistoryEvent event) {
        return event.endMillis() >= sinceMillis
                && event.startMillis() <= untilMillis
                && (request.getHost().isEmpty() || request.getHost().equals(event.host()))
                && (request.getCause() == EventCause.EVENT_CAUSE_UNSPECIFIED || request.getCause() == event.cause());
    }

    /** Makes one group of each series, so that a crash loop takes one line. All kinds of failure count as similar. */
    private void addWithSeries(List<HistoryEvent> events) {
        Map<String, List<HistoryEvent>> similar = new TreeMap<>();
        for (HistoryEvent event : events) {
            List<HistoryEvent> series = similar.computeIfAbsent(seriesOf(event), _ -> new ArrayList<>());
            if (!series.isEmpty()
                    && event.startMillis() - series.getLast().startMillis() > MAX_PAUSE_OF_A_SERIES_MILLIS) {
                addSeries(series);
                series.clear();
            }
            series.add(event);
        }
        similar.values().forEach(this::addSeries);
    }

    private static String seriesOf(HistoryEvent event) {
        return event.cause() == EventCause.EVENT_CAUSE_JOB
                ? event.change().kind() + " "
                        + event.change().job().orElseThrow().job()
                : (event.isFailure() ? EventCause.EVENT_CAUSE_CRASH : event.cause()).name();
    }

    private void addSeries(List<HistoryEvent> series) {
        if (series.size() < MIN_SERIES) {
            series.forEach(this::add);
            return;
        }
        EventTally group = EventTally.ofSeries(series);
        if (isSevereEnough(group.severity())) {
            grouper.addComplete(group);
        }
    }

    private void add(HistoryEvent event) {
        if (!isSevereEnough(event.severity())) {
            return;
        }
        if (request.getUngrouped()) {
            grouper.addComplete(new EventTally(event));
        } else {
            grouper.add(event);
        }
    }

    private boolean isSevereEnough(Severity severity) {
        return severity.getNumber() >= request.getSeverityValue();
    }

    ListEventsResponse response() {
        long omitted = grouper.events();
        int bytes = 0;
        for (EventTally tally : grouper.mostImportant(request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit())) {
            EventGroup group = tally.message(bytes < MAX_BYTES ? EventTally.MAX_EVENTS : 1);
            response.addGroups(group);
            bytes += group.getSerializedSize();
            omitted -= tally.count();
        }
        return response.setOmittedEvents(omitted)
                .setSinceMs(sinceMillis)
                .setWallTimeMs(nowMillis)
                .build();
    }
}
