package dev.coordinator.server.raft.transport;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.NodeInfo.LeaderChoice;
import dev.coordinator.server.membership.NodeInfo.Succession;
import dev.coordinator.server.membership.UpgradeProgress;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Protocol by which one node asks another for its {@link NodeInfo}. The response is one line of text.
 *
 * <p>The line has four fields in fixed order, then any number of the form {@code name=value}. Unknown ones are
 * ignored, and each is optional.
 *
 * <p>The request names the cluster with a question mark at the end, which no cluster id has. Its body is the sender's
 * roster, for nodes that have yet to join.
 */
public final class NodeInfoProtocol {

    private static final String DRAINING = "aside";
    private static final String READY = "ready";
    private static final String APPLIED = "applied=";
    private static final String RULES = "rules=";
    private static final String PROMPT = "prompt_ms=";
    private static final String REPORT = "report=";
    private static final String STALLED = "stalled=yes";
    private static final String SITE = "site=";
    private static final String WITNESS = "witness=yes";
    private static final String LINKS = "links=";
    private static final String YIELDS = "yields=yes";
    private static final String CHOSEN = "chosen=";
    private static final String UPGRADE = "upgrade=";
    private static final Pattern CHOICE = Pattern.compile("([A-Za-z0-9._-]{1,64}):(\\d{1,18})");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    private NodeInfoProtocol() {}

    /** Returns a request with the encoded roster, which is empty if this node knows none. */
    public static PeerRpcRequest request(String clusterId, byte[] roster) {
        return new PeerRpcRequest(clusterId + "?", roster);
    }

    public static boolean isRequest(PeerRpcRequest request, String clusterId) {
        return request.clusterId().equals(clusterId + "?");
    }

    public static byte[] encode(NodeInfo nodeInfo) {
        List<String> fields = new ArrayList<>(List.of(
                nodeInfo.node().value(),
                nodeInfo.storageId().toString(),
                Long.toString(nodeInfo.lastLogIndex()),
                nodeInfo.draining() ? DRAINING : READY));
        nodeInfo.applied().ifPresent(checksum -> fields.add(APPLIED + checksum));
        fields.add(RULES + nodeInfo.newestRules());
        fields.add(PROMPT + nodeInfo.progress().promptFor().toMillis());
        if (nodeInfo.isStalled()) {
            fields.add(STALLED);
        }
        if (!nodeInfo.report().isEmpty()) {
            fields.add(REPORT + nodeInfo.report());
        }
        nodeInfo.placement().site().ifPresent(site -> fields.add(SITE + site));
        if (nodeInfo.placement().witness()) {
            fields.add(WITNESS);
        }
        nodeInfo.links().ifPresent(links -> fields.add(LINKS + LinkReportText.encode(links)));
        if (nodeInfo.succession().yields()) {
            fields.add(YIELDS);
        }
        nodeInfo.succession().choice().ifPresent(choice -> fields.add(CHOSEN + choice.node() + ":" + choice.term()));
        nodeInfo.upgrade().ifPresent(upgrade -> fields.add(UPGRADE + upgrade.text()));
        return String.join(" ", fields).getBytes(StandardCharsets.UTF_8);
    }

    /** Empty if the bytes are invalid. */
    public static Optional<NodeInfo> parse(byte[] bytes) {
        List<String> fields = List.of(new String(bytes, StandardCharsets.UTF_8).split(" ", -1));
        try {
            return Optional.of(new NodeInfo(
                    new NodeId(fields.get(0)),
                    new StorageId(Integer.parseInt(fields.get(1))),
                    Long.parseLong(fields.get(2)),
                    fields.get(3).equals(DRAINING),
                    value(fields, APPLIED).flatMap(LogChecksum::parse),
                    number(fields, RULES),
                    new NodeInfo.NodeProgress(Duration.ofMillis(number(fields, PROMPT)), fields.contains(STALLED)),
                    value(fields, REPORT).orElse(""),
                    new NodePlacement(value(fields, SITE).flatMap(SiteName::parse), fields.contains(WITNESS)),
                    value(fields, LINKS).flatMap(LinkReportText::parse),
                    new Succession(
                            fields.contains(YIELDS), value(fields, CHOSEN).flatMap(NodeInfoProtocol::choice)),
                    value(fields, UPGRADE).flatMap(UpgradeProgress::parse)));
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return Optional.empty();
        }
    }

    private static Optional<LeaderChoice> choice(String text) {
        Matcher parts = CHOICE.matcher(text);
        return parts.matches()
                ? Optional.of(
                        new LeaderChoice(new NodeId(String.valueOf(parts.group(1))), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    /** 0 if it is missing. */
    private static int number(List<String> fields, String name) {
        return value(fields, name)
                .filter(NUMBER.asMatchPredicate())
                .map(Integer::parseInt)
                .orElse(0);
    }

    private static Optional<String> value(List<String> fields, String name) {
        for (String field : fields) {
            if (field.startsWith(name)) {
                return Optional.of(field.substring(name.length()));
            }
        }
        return Optional.empty();
    }
}
