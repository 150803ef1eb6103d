package dev.coordinator.cli.pool;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.EventCause;
import dev.coordinator.v1.EventGroup;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.ListEventsRequest;
import dev.coordinator.v1.ListEventsResponse;
import dev.coordinator.v1.PoolEvent;
import dev.coordinator.v1.Severity;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The part of {@code coordctl history} that shows all pools: its filters, its request and its text. */
final class EventReport {

    private static final int MAX_GROUPS = 500;

    private static final Set<EventCause> CAUSES =
            EnumSet.range(EventCause.EVENT_CAUSE_SILENT, EventCause.EVENT_CAUSE_CONFLICT);
    private static final Set<Severity> SEVERITIES =
            EnumSet.of(Severity.SEVERITY_INFO, Severity.SEVERITY_WARNING, Severity.SEVERITY_PROBLEM);

    @Option(names = "--pool", paramLabel = "TEXT", description = "Only pools whose name contains this text.")
    private String query = "";

    @Option(names = "--host", paramLabel = "NAME", description = "Only events of instances with the label host=NAME.")
    private String host = "";

    @Option(
            names = "--cause",
            paramLabel = "CAUSE",
            description =
                    "Only events with this cause: silent, crash, unhealthy, forced, planned, start, operation or conflict.")
    private String cause = "";

    @Option(
            names = "--severity",
            paramLabel = "LEVEL",
            description = "Only events that are at least this severe: info, warning or problem.")
    private String severity = "";

    @Option(names = "--ungrouped", description = "Show each event on a line of its own.")
    private boolean isUngrouped;

    void requireNoFilter(String pool) {
        if (isUngrouped || !(query + host + cause + severity).isEmpty()) {
            throw new UsageException(
                    "--pool, --host, --cause, --severity and --ungrouped work only without POOL. Use --pool " + pool
                            + " instead.");
        }
    }

    void print(
            CommandContext context,
            Optional<Instant> since,
            Optional<Instant> until,
            Optional<Integer> limit,
            Consistency consistency) {
        limit.ifPresent(groups -> CommonOptions.requireRange("-n", groups, 1, MAX_GROUPS));
        ListEventsResponse response = context.read(
                EventServiceGrpc.getListEventsMethod(),
                ListEventsRequest.newBuilder()
                        .setSinceMs(millis(since))
                        .setUntilMs(millis(until))
                        .setQuery(query)
                        .setHost(host)
                        .setCause(oneOf("--cause", cause, CAUSES).orElse(EventCause.EVENT_CAUSE_UNSPECIFIED))
                        .setSeverity(oneOf("--severity", severity, SEVERITIES).orElse(Severity.SEVERITY_UNSPECIFIED))
                        .setLimit(limit.orElse(0))
                        .setUngrouped(isUngrouped)
                        .setConsistency(consistency)
                        .build());
        context.printResult(response, () -> printText(context, response, until));
        printGaps(context, response);
    }

    /** In a request, 0 means the default. */
    private static long millis(Optional<Instant> time) {
        return time.map(instant -> instant.getEpochSecond() <= 0 ? 1 : instant.toEpochMilli())
                .orElse(0L);
    }

    private static <E extends Enum<E>> Optional<E> oneOf(String option, String word, Set<E> allowed) {
        Optional<E> found = allowed.stream()
                .filter(each -> Formats.fromEnum(each).equalsIgnoreCase(word))
                .findFirst();
        if (found.isEmpty() && !word.isEmpty()) {
            throw new UsageException(option + " must be one of "
                    + allowed.stream().map(Formats::fromEnum).collect(Collectors.joining(", ")) + ", not '" + word
                    + "'.");
        }
        return found;
    }

    private static void printText(CommandContext context, ListEventsResponse response, Optional<Instant> until) {
        String range = "from " + time(context, response.getSinceMs()) + " to "
                + until.map(end -> time(context, end.toEpochMilli())).orElse("now") + ", time zone " + context.zone();
        if (response.getGroupsCount() == 0) {
            context.printNotice("No events " + range + ".");
            return;
        }
        context.printWrapped("Events " + range + ":");
        List<EventGroup> groups = response.getGroupsList().stream()
                .sorted(Comparator.comparing(EventGroup::getFirstTime, Timestamps.comparator()))
                .toList();
        for (EventGroup group : groups) {
            printLine(context, "", group.getFirstTime(), group.getSeverity(), group.getPool(), group.getText());
            if (context.wide() && group.getCount() > 1) {
                printEvents(context, group);
            }
        }
    }

    private static void printEvents(CommandContext context, EventGroup group) {
        if (group.getCount() > group.getEventsCount()) {
            context.print("  (" + Formats.count(group.getCount() - group.getEventsCount(), "earlier event")
                    + "; use --ungrouped)");
        }
        for (PoolEvent event : group.getEventsList().reversed()) {
            printLine(context, "  ", event.getTime(), event.getSeverity(), event.getPool(), event.getText());
        }
    }

    private static void printLine(
            CommandContext context, String indent, Timestamp time, Severity severity, String pool, String text) {
        String head =
                indent + Formats.timestamp(time, context.zone()) + "  " + "%-9s".formatted(Formats.fromEnum(severity));
        context.print(context.layout()
                .hanging(head, SanitizedText.of(pool.isEmpty() ? text : pool + ": " + text), Style.of(severity)));
    }

    private static void printGaps(CommandContext context, ListEventsResponse response) {
        if (response.getOmittedEvents() > 0) {
            context.printNotice(
                    "coordctl: Not shown: " + Formats.count(response.getOmittedEvents(), "less important event")
                            + ". Use a filter, a shorter time, or a higher -n.");
        }
        if (response.getIncompletePools() > 0) {
            String pools = response.getIncompleteList().stream()
                    .map(each ->
                            each.getPool() + " before " + Formats.timestamp(each.getCompleteSince(), context.zone()))
                    .collect(Collectors.joining(", "));
            int more = response.getIncompletePools() - response.getIncompleteCount();
            context.printNotice("coordctl: Events may be missing, because old changes are deleted: "
                    + SanitizedText.of(pools) + (more > 0 ? ", and " + Formats.count(more, "more pool") : "") + ".");
        }
    }

    private static String time(CommandContext context, long millis) {
        return Formats.timestamp(
                Timestamp.newBuilder().setSeconds(millis / 1000).build(), context.zone());
    }
}
