package dev.coordinator.cli.join;

import com.google.protobuf.Struct;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Member;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.Successor;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.command.text.TextWidth;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Event of an instance's membership in a pool.
 *
 * @param details details by name, in the order of the output
 */
record MembershipEvent(String name, Map<String, String> details, Style style) {

    private static final int NAME_WIDTH = "SUPERSEDED".length();

    MembershipEvent {
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    }

    static MembershipEvent joining(Member member) {
        return new MembershipEvent("joining", Map.of(), Style.PLAIN)
                .with("pool", member.pool())
                .with("instance", member.instanceId());
    }

    static MembershipEvent primary(Epoch epoch) {
        return new MembershipEvent("PRIMARY", Map.of(), Style.GOOD).with("epoch", epoch.toString());
    }

    /** The instance was primary and has stopped. */
    static MembershipEvent stopped(StandbyReason reason) {
        return new MembershipEvent("STANDBY", Map.of(), Style.PLAIN).with("reason", reason.name());
    }

    /** The instance is not primary; the reason is as the cluster reports it. */
    static MembershipEvent standby(String reason, Optional<KnownPrimary> primary) {
        return new MembershipEvent("STANDBY", Map.of(), Style.PLAIN)
                .with("reason", reason)
                .with("primary", primary.map(KnownPrimary::instanceId).orElse(""))
                .with("epoch", primary.map(known -> known.epoch().toString()).orElse(""));
    }

    static MembershipEvent superseded(Successor successor) {
        long incarnation = successor.incarnation();
        return new MembershipEvent("SUPERSEDED", Map.of(), Style.BAD)
                .with("by", incarnation == 0 ? "" : Long.toUnsignedString(incarnation))
                .with("address", successor.address());
    }

    /** Check-ins get no response. A primary remains primary until its lease ends by its own clock. */
    static MembershipEvent unanswered(String why) {
        return new MembershipEvent("unanswered", Map.of(), Style.WARNING).with("why", why);
    }

    static MembershipEvent answered() {
        return new MembershipEvent("answered", Map.of(), Style.PLAIN);
    }

    static MembershipEvent left() {
        return new MembershipEvent("left", Map.of(), Style.PLAIN);
    }

    /** Adds a detail, unless it is empty. */
    private MembershipEvent with(String detail, String value) {
        if (value.isEmpty()) {
            return this;
        }
        Map<String, String> more = new LinkedHashMap<>(details);
        more.put(detail, value);
        return new MembershipEvent(name, more, style);
    }

    /** All values are strings; the time is in UTC. */
    Struct json(Member member, Instant when) {
        JsonObjectBuilder object = new JsonObjectBuilder()
                .with("time", when.truncatedTo(ChronoUnit.MILLIS).toString())
                .with("pool", member.pool())
                .with("instance", member.instanceId())
                .with("event", name);
        details.forEach(object::with);
        return object.build();
    }

    /** Time, name, and details as {@code name=value}. One line; on a terminal as many as needed. */
    List<String> lines(ZonedDateTime when, TextLayout layout) {
        String time = layout.logTime(when) + "  ";
        if (details.isEmpty()) {
            return List.of(time + layout.style(style, name));
        }
        String text = details.entrySet().stream().map(MembershipEvent::detail).collect(Collectors.joining(" "));
        List<String> lines =
                layout.hanging(time + TextWidth.pad(name, NAME_WIDTH) + "  ", time.length(), text, Style.PLAIN);
        lines.set(0, time + layout.style(style, name) + lines.getFirst().substring(time.length() + name.length()));
        return lines;
    }

    private static String detail(Map.Entry<String, String> detail) {
        String value = SanitizedText.of(detail.getValue());
        boolean bare = value.chars().noneMatch(c -> c == ' ' || c == '"');
        return detail.getKey() + "=" + (bare ? value : '"' + value.replace('"', '\'') + '"');
    }
}
