package dev.coordinator.cli.doctor;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multiset;
import dev.coordinator.command.OldNode;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.StatusResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Survey of a cluster that still runs release 1.6.0, for the breaks of 2.0.0 that concern it. It receives the pages of pools. */
final class UpgradeSurvey implements Consumer<ListPoolsResponse> {

    private static final int MAX_NAMED = 5;

    /** The cluster id of the node that the package of 1.6.0 starts. */
    private static final String TRIAL_CLUSTER = "local";

    private final Multiset<UpgradeBreak> counts = EnumMultiset.create(UpgradeBreak.class);
    private final ListMultimap<UpgradeBreak, String> firstPools =
            MultimapBuilder.enumKeys(UpgradeBreak.class).arrayListValues().build();

    /** Whether no node has been upgraded yet. Later, the nodes and hosts report what concerns them. */
    static boolean isDue(List<StatusResponse> nodes) {
        return !nodes.isEmpty() && nodes.stream().allMatch(OldNode::runsOldestRelease);
    }

    @Override
    public void accept(ListPoolsResponse page) {
        Map<String, List<Instance>> instances = new HashMap<>();
        page.getInstancesList().forEach(pool -> instances.put(pool.getPool(), pool.getInstancesList()));
        for (Pool pool : page.getPoolsList()) {
            for (UpgradeBreak each : UpgradeBreak.values()) {
                if (each.concerns(pool, instances.getOrDefault(pool.getName(), List.of()))
                        && counts.add(each, 1) < MAX_NAMED) {
                    firstPools.put(each, pool.getName());
                }
            }
        }
    }

    /** They are warnings, because all works until the upgrade. */
    List<Finding> findings(List<StatusResponse> nodes) {
        return Stream.concat(ofNodes(nodes), firstPools.keySet().stream().map(this::ofPools))
                .toList();
    }

    private static Stream<Finding> ofNodes(List<StatusResponse> nodes) {
        Stream.Builder<Finding> findings = Stream.builder();
        findings.add(Finding.warning(
                Finding.CLUSTER,
                "2.0.0 finalizes its upgrade after a week, which ends the way back. It also has breaks for applications, which"
                        + " can't be seen from here",
                "read docs/operate/upgrade-to-2.md"));
        if (nodes.stream().allMatch(node -> node.getClusterId().equals(TRIAL_CLUSTER))) {
            findings.add(Finding.warning(
                    Finding.CLUSTER,
                    "this is the package's trial node. With 2.0.0, run, cron and join use it only if it is named",
                    "set COORDCTL_ENDPOINTS=localhost:7400, also in the .env of your own units"));
        } else if (!nodes.stream().allMatch(UpgradeSurvey::hasTls)) {
            findings.add(Finding.warning(
                    Finding.CLUSTER,
                    "with 2.0.0, a node without TLS refuses HTTP requests for a host name that has a dot",
                    "first add the names that clients, proxies and Prometheus use to http.hosts"));
        } else if (!nodes.stream().allMatch(StatusResponse::hasAccess)) {
            findings.add(Finding.warning(
                    Finding.CLUSTER,
                    "the nodes have no access rules. With the Helm chart of 2.0.0, a client certificate may then only check in and read",
                    "if you use the chart, name your operators in its value operators"));
        }
        return findings.build();
    }

    private static boolean hasTls(StatusResponse node) {
        return node.getCertificatesList().stream()
                .anyMatch(certificate -> certificate.getListener().equals("api"));
    }

    private Finding ofPools(UpgradeBreak found) {
        int more = counts.count(found) - MAX_NAMED;
        String pools = String.join(", ", firstPools.get(found)) + (more > 0 ? " and " + more + " more" : "");
        return Finding.warning(Finding.POOLS, "with 2.0.0, in " + pools + ": " + found.consequence(), found.remedy());
    }
}
