package dev.coordinator.server.raft.transport;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.link.LinkReport;
import dev.coordinator.server.link.LinkState;
import dev.coordinator.server.link.LinkState.VotingAbility;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A {@link LinkReport} as one field of the {@link NodeInfoProtocol}: {@code 1500:auto,n2:up:81234:120:60000:node:ams:}.
 *
 * <p>The first item has the election timeout in milliseconds. Each further one has a node, the round trip in
 * microseconds, the silent and the steady time in milliseconds, the node's placement, and why it may be unable to vote. What is unknown is empty. Later
 * releases may append parts to each item.
 */
final class LinkReportText {

    private static final String FIXED = "fixed";
    private static final String DATA_LOST = "data-lost";
    private static final String UP = "up";
    private static final String WITNESS = "witness";

    private LinkReportText() {}

    static String encode(LinkReport report) {
        StringBuilder text = new StringBuilder()
                .append(report.electionTimeout().toMillis())
                .append(':')
                .append(report.isTimeoutFixed() ? FIXED : "auto");
        for (LinkState link : report.links()) {
            text.append(',').append(link.to().value()).append(':');
            text.append(link.reachable() ? UP : "down").append(':');
            link.roundTrip().ifPresent(roundTrip -> text.append(roundTrip.toNanos() / 1_000));
            text.append(':').append(link.silent().toMillis());
            text.append(':').append(link.steady().toMillis()).append(':');
            link.placement().ifPresent(place -> text.append(place.witness() ? WITNESS : "node"));
            text.append(':');
            link.placement().flatMap(NodePlacement::site).ifPresent(text::append);
            text.append(':').append(word(link.ability()));
        }
        return text.toString();
    }

    /** Empty if the text is invalid. */
    static Optional<LinkReport> parse(String text) {
        try {
            String[] items = text.split(",", -1);
            List<LinkState> links = new ArrayList<>();
            for (int at = 1; at < items.length; at++) {
                links.add(link(items[at].split(":", -1)));
            }
            String[] timeout = items[0].split(":", -1);
            return Optional.of(
                    new LinkReport(links, duration(timeout[0], ChronoUnit.MILLIS), timeout[1].equals(FIXED)));
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return Optional.empty();
        }
    }

    private static LinkState link(String[] parts) {
        return new LinkState(
                new NodeId(parts[0]),
                parts[1].equals(UP),
                parts[2].isEmpty() ? Optional.empty() : Optional.of(duration(parts[2], ChronoUnit.MICROS)),
                duration(parts[3], ChronoUnit.MILLIS),
                duration(parts[4], ChronoUnit.MILLIS),
                parts[5].isEmpty()
                        ? Optional.empty()
                        : Optional.of(new NodePlacement(SiteName.parse(parts[6]), parts[5].equals(WITNESS))),
                ability(parts[7]));
    }

    private static String word(VotingAbility ability) {
        return switch (ability) {
            case ABLE -> "";
            case STALLED -> "stalled";
            case DATA_LOST -> DATA_LOST;
        };
    }

    /** A reason of a later release counts as a stall: the node may be unable to vote. */
    private static VotingAbility ability(String word) {
        if (word.isEmpty()) {
            return VotingAbility.ABLE;
        }
        return word.equals(DATA_LOST) ? VotingAbility.DATA_LOST : VotingAbility.STALLED;
    }

    /** At most twelve digits, so that no computation with it overflows. */
    private static Duration duration(String digits, ChronoUnit unit) {
        long amount = Long.parseLong(digits);
        if (amount < 0 || digits.length() > 12) {
            throw new IllegalArgumentException("not a duration: " + digits);
        }
        return Duration.of(amount, unit);
    }
}
