package dev.coordinator.cli.pool;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.KeyValueList;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.command.text.TextWidth;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Alarm;
import dev.coordinator.v1.CandidateVerdict;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.Suspension;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Text of a pool and of its parts, for tables, descriptions and messages. */
public final class PoolText {

    private static final int MAX_COMMENT_LENGTH = 256;

    private static final String RANKING_INDENT = " ".repeat("2026-03-01T12:00:00  ".length());

    /** As the API defines it for {@code Finding.rank}. */
    private static final int RANK_WITHOUT_FINDINGS = 100;

    private PoolText() {}

    /** What the node found: "no successor; paused". Without findings the state: "held". */
    public static String summary(Pool pool) {
        String titles = listed(pool).map(Finding::getTitle).collect(Collectors.joining("; "));
        return titles.isEmpty() ? Formats.fromEnum(pool.getState()) + (pool.getPaused() ? " (paused)" : "") : titles;
    }

    /** The most urgent part of the summary. */
    public static String mostUrgent(Pool pool) {
        return listed(pool).findFirst().map(Finding::getTitle).orElseGet(() -> Formats.fromEnum(pool.getState()));
    }

    /** The lower, the more urgent; for sorting. */
    public static int rank(Pool pool) {
        int rankOfState =
                pool.getState() == PoolState.POOL_STATE_HELD ? RANK_WITHOUT_FINDINGS : RANK_WITHOUT_FINDINGS - 1;
        return listed(pool).findFirst().map(Finding::getRank).orElse(rankOfState);
    }

    /** The style of the summary. */
    public static Style style(Pool pool) {
        return listed(pool)
                .findFirst()
                .map(finding -> Style.of(finding.getSeverity()))
                .orElse(pool.getState() == PoolState.POOL_STATE_HELD ? Style.GOOD : Style.WARNING);
    }

    private static Stream<Finding> listed(Pool pool) {
        return pool.getFindingsList().stream()
                .filter(finding -> !finding.getTitle().isEmpty());
    }

    /** Details for display next to the state: "app-1, epoch 17, 1m 32s of the lease left". */
    public static String sentence(Pool pool) {
        return holder(pool) + (pool.getPaused() ? " (paused)" : "");
    }

    private static String holder(Pool pool) {
        if (pool.hasPrimary()) {
            return pool.getPrimary().getInstanceId() + ", epoch "
                    + pool.getPrimary().getEpoch() + ", " + DurationText.rough(pool.getLeaseRemainingMs())
                    + " of the lease left";
        }
        return pool.getDesignated().isEmpty() ? "no primary" : "waiting for " + pool.getDesignated();
    }

    /** The remaining time of the lease; empty if no instance holds it. */
    public static String leaseLeft(Pool pool) {
        return pool.hasPrimary() ? DurationText.rough(pool.getLeaseRemainingMs()) : "";
    }

    /** The epoch of the primary; empty if there is none. */
    public static String epoch(Pool pool) {
        return pool.hasPrimary() ? Long.toString(pool.getPrimary().getEpoch()) : "";
    }

    /** The number of instances that could take over. */
    public static Cell successors(Pool pool) {
        boolean isIdle = pool.getFindingsList().stream()
                .anyMatch(finding -> finding.getCheck().equals("idle"));
        return new Cell(
                Integer.toString(pool.getSuccessors()),
                pool.getSuccessors() == 0 && !isIdle ? Style.WARNING : Style.PLAIN);
    }

    /** "app-3 (incarnation 7 at 10.0.0.3) claimed epoch 99 while app-1 was primary, 2026-03-01T12:00:00". */
    static String dualClaim(Alarm alarm, ZoneId zone) {
        String holder = alarm.getHolder().isEmpty() ? "no instance" : alarm.getHolder();
        return alarm.getInstanceId() + " (" + incarnation(alarm.getIncarnation(), alarm.getAddress())
                + ") claimed epoch " + Long.toUnsignedString(alarm.getEpoch()) + " while " + holder + " was primary, "
                + Formats.timestamp(alarm.getTime(), zone);
    }

    /** "incarnation 7 at 10.0.0.3:80". */
    public static String incarnation(long incarnation, String address) {
        String text =
                incarnation == 0 ? "a client without incarnation" : "incarnation " + Long.toUnsignedString(incarnation);
        return address.isEmpty() ? text : text + " at " + address;
    }

    /** Labels on one line, sorted by key: {@code version=7, zone=a}. */
    public static String labels(Map<String, String> labels) {
        return labels.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(", "));
    }

    /** A pause or cordon: "by alice@laptop from 10.0.0.5: disk swap; for another 40m". */
    public static String suspension(Suspension suspension) {
        String comment = suspension.getComment().isEmpty() ? "" : ": " + suspension.getComment();
        String until = suspension.hasRemainingMs()
                ? "for another " + DurationText.atMost(suspension.getRemainingMs())
                : "without an end time";
        return "by " + suspension.getActor() + comment + "; " + until;
    }

    /** "app-2 (chosen), app-3 (lower priority)". */
    static String ranking(Change change) {
        return change.getCandidatesList().stream()
                .map(each -> each.getInstanceId() + " (" + verdict(each.getVerdict()) + ")")
                .collect(Collectors.joining(", "));
    }

    private static String verdict(CandidateVerdict verdict) {
        return verdict == CandidateVerdict.CANDIDATE_VERDICT_LIVE_SHORTER ? "joined later" : Formats.fromEnum(verdict);
    }

    /** Time and description of a change: one line, more if the terminal is narrow. */
    public static List<String> changeLines(Change change, TextLayout layout, ZoneId zone) {
        return layout.hanging(
                Formats.timestamp(change.getTime(), zone) + "  ", SanitizedText.of(change.getText()), Style.of(change));
    }

    /** A change with the ranking below it: for grants, or with {@code everyRanking} for each change that has one. */
    public static List<String> historyLines(Change change, TextLayout layout, ZoneId zone, boolean everyRanking) {
        List<String> lines = new ArrayList<>(changeLines(change, layout, zone));
        if ((everyRanking || change.getKind() == ChangeKind.CHANGE_KIND_GRANTED) && change.getCandidatesCount() > 0) {
            lines.addAll(layout.hanging(RANKING_INDENT, SanitizedText.of("ranking: " + ranking(change)), Style.PLAIN));
        }
        return lines;
    }

    public static void addSettings(KeyValueList list, PoolSettings settings) {
        settingValues(settings).forEach(list::add);
    }

    /** The settings' values by name, in a fixed order. */
    static Map<String, String> settingValues(PoolSettings settings) {
        Map<String, String> values = new LinkedHashMap<>();
        for (FieldDescriptor field : PoolSettings.getDescriptor().getFields()) {
            values.put(settingName(field), settingValue(field, settings.getField(field)));
        }
        return values;
    }

    /**
     * The operator's comment and the new values, because the history shows only the author and the comment of such a
     * change. If both together are too long, the comment is shortened. A comment that is too long alone is sent as it
     * is, and rejected.
     */
    public static String settingsComment(String comment, PoolSettings settings) {
        String set = givenSettings(settings);
        if (comment.isEmpty() || comment.length() > MAX_COMMENT_LENGTH) {
            return comment.isEmpty() ? set : comment;
        }
        int room = MAX_COMMENT_LENGTH - set.length() - " ()".length();
        return (comment.length() <= room ? comment : TextWidth.fit(comment, room)) + " (" + set + ")";
    }

    /** The settings that have a value, on one line: {@code lease-ttl 20s, failback yes}. */
    private static String givenSettings(PoolSettings settings) {
        return settings.getAllFields().entrySet().stream()
                .map(given -> settingName(given.getKey()) + " " + settingValue(given.getKey(), given.getValue()))
                .collect(Collectors.joining(", "));
    }

    /** The name of its option in {@code pool set}: {@code lease-ttl} for the field {@code lease_ttl_ms}. */
    private static String settingName(FieldDescriptor field) {
        return field.getName().replaceFirst("_ms$", "").replace('_', '-');
    }

    private static String settingValue(FieldDescriptor field, Object value) {
        if (value instanceof Boolean yes) {
            return yes ? "yes" : "no";
        }
        if (value instanceof Long millis && field.getName().endsWith("_ms")) {
            boolean isUnlimited = millis == 0 && field.getNumber() == PoolSettings.BOOTSTRAP_WAIT_MS_FIELD_NUMBER;
            return isUnlimited ? "0 (no limit)" : DurationText.exact(millis);
        }
        return value.toString();
    }
}
