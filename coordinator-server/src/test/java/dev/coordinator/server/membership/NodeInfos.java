package dev.coordinator.server.membership;

import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.link.LinkReport;
import dev.coordinator.server.membership.NodeInfo.NodeProgress;
import dev.coordinator.server.membership.NodeInfo.Succession;
import java.util.Optional;

/** Copies of a node's info in which one part differs. */
public final class NodeInfos {

    private NodeInfos() {}

    public static NodeInfo with(NodeInfo info, NodeProgress progress) {
        return copy(info, progress, info.report(), info.placement(), info.links(), info.succession(), info.upgrade());
    }

    public static NodeInfo withReport(NodeInfo info, String report) {
        return copy(info, info.progress(), report, info.placement(), info.links(), info.succession(), info.upgrade());
    }

    public static NodeInfo with(NodeInfo info, NodePlacement placement) {
        return copy(info, info.progress(), info.report(), placement, info.links(), info.succession(), info.upgrade());
    }

    public static NodeInfo with(NodeInfo info, LinkReport links) {
        return copy(
                info,
                info.progress(),
                info.report(),
                info.placement(),
                Optional.of(links),
                info.succession(),
                info.upgrade());
    }

    public static NodeInfo with(NodeInfo info, Succession succession) {
        return copy(info, info.progress(), info.report(), info.placement(), info.links(), succession, info.upgrade());
    }

    public static NodeInfo with(NodeInfo info, UpgradeProgress upgrade) {
        return copy(
                info,
                info.progress(),
                info.report(),
                info.placement(),
                info.links(),
                info.succession(),
                Optional.of(upgrade));
    }

    private static NodeInfo copy(
            NodeInfo info,
            NodeProgress progress,
            String report,
            NodePlacement placement,
            Optional<LinkReport> links,
            Succession succession,
            Optional<UpgradeProgress> upgrade) {
        return new NodeInfo(
                info.node(),
                info.storageId(),
                info.lastLogIndex(),
                info.draining(),
                info.applied(),
                info.newestRules(),
                progress,
                report,
                placement,
                links,
                succession,
                upgrade);
    }
}
