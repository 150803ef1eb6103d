package dev.coordinator.server.api.text;

import dev.coordinator.common.text.BrokenLinkText;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.server.link.LinkState.VotingAbility;
import dev.coordinator.server.link.QuorumForecast;
import dev.coordinator.server.link.QuorumForecast.QuorumOutlook;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.SiteOrBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the loss of a site would mean, in one sentence for people, with the remedy.
 *
 * <p>Several spellings of a site make its verdict at least a warning, because site preferences and drains match a name
 * exactly. Voters whose site is unknown count as one more site: nodes learn a site only from a response, and forget it
 * when they restart.
 */
public final class SiteVerdict {

    private static final int MAX_NAMED = 3;

    private final SiteOrBuilder site;
    private final QuorumForecast forecast;
    private final LinkMatrix links;
    private final List<String> parts = new ArrayList<>();
    private final List<String> remedies = new ArrayList<>();

    private SiteVerdict(SiteOrBuilder site, QuorumForecast forecast, LinkMatrix links) {
        this.site = site;
        this.forecast = forecast;
        this.links = links;
    }

    /**
     * Returns the verdict for a site whose pools have been counted.
     *
     * @param otherSpellings names that differ from that of the site only in case
     */
    public static Finding of(
            SiteOrBuilder site, List<String> otherSpellings, QuorumForecast forecast, LinkMatrix links) {
        SiteVerdict verdict = new SiteVerdict(site, forecast, links);
        if (forecast.outlook() == QuorumOutlook.KEPT) {
            verdict.describeKeptQuorum();
        } else {
            verdict.describeLostQuorum();
        }
        verdict.describePools();
        verdict.describeSpellings(otherSpellings);
        return NodeFindings.finding(
                verdict.severity(),
                "site-loss",
                "",
                "without " + site.getName() + ": " + String.join("; ", verdict.parts),
                String.join("; ", verdict.remedies));
    }

    /** With nodes in fewer than three sites, the operator has accepted that one of them is needed. */
    private Severity severity() {
        if (forecast.outlook() == QuorumOutlook.KEPT) {
            return remedies.isEmpty() ? Severity.SEVERITY_INFO : Severity.SEVERITY_WARNING;
        }
        int sites =
                sitesOf(links.voters()).size() + (links.votersOfUnknownSite().isEmpty() ? 0 : 1);
        return sites >= 3 ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING;
    }

    private void describeKeptQuorum() {
        List<String> sites = sitesOf(forecast.survivors());
        parts.add(list(sites) + (sites.size() == 1 ? " keeps" : " keep") + " a quorum"
                + forecast.roundTrip()
                        .map(time -> " (" + DurationText.ofMicros(time.toNanos() / 1_000) + ")")
                        .orElse(""));
    }

    private void describeLostQuorum() {
        List<NodeId> survivors = forecast.survivors();
        String lead = forecast.outlook() == QuorumOutlook.LOST ? "no quorum, because " : "maybe no quorum, because ";
        if (survivors.size() < links.majority()) {
            describeTooFewVoters(lead);
            return;
        }
        List<String> causes = new ArrayList<>();
        for (int at = 0; at < survivors.size(); at++) {
            for (NodeId other : survivors.subList(at + 1, survivors.size())) {
                flaw(survivors.get(at), other).ifPresent(causes::add);
            }
        }
        for (NodeId node : survivors) {
            if (links.abilityOf(node) == VotingAbility.STALLED) {
                causes.add(node + " is stalled");
                remedy("check the disk and the log of " + node);
            }
            if (links.siteOf(node).isEmpty()) {
                causes.add(node + " names no site");
                remedy("set node.site on every node");
            }
        }
        parts.add(lead + list(causes.subList(0, Math.min(MAX_NAMED, causes.size()))));
    }

    private void describeTooFewVoters(String lead) {
        int remaining = forecast.survivors().size();
        List<NodeId> missing = links.voters().stream()
                .filter(node -> !forecast.survivors().contains(node)
                        && !site.getNodeIdsList().contains(node.value()))
                .toList();
        List<String> down =
                names(missing.stream().filter(node -> !links.runs(node)).toList());
        List<String> empty = names(missing.stream().filter(links::runs).toList());
        List<String> causes = new ArrayList<>();
        if (!down.isEmpty()) {
            causes.add(list(down) + (down.size() == 1 ? " is" : " are") + " down or cut off");
        }
        if (!empty.isEmpty()) {
            causes.add(list(empty) + (empty.size() == 1 ? " has lost its data" : " have lost their data"));
        }
        parts.add(lead + remaining + " of " + links.voters().size() + " voters "
                + (remaining == 1 ? "remains" : "remain")
                + (causes.isEmpty() ? "" : " while " + list(causes)));
        if (remaining + missing.size() < links.majority()) {
            remedy("place the nodes in three sites, with fewer than half of them in each");
            return;
        }
        if (!down.isEmpty()) {
            remedy("start or reconnect " + list(down));
        }
        if (!empty.isEmpty()) {
            remedy("add " + list(empty) + " again with coordctl cluster replace");
        }
    }

    private Optional<String> flaw(NodeId one, NodeId other) {
        if (links.works(one, other)) {
            return Optional.empty();
        }
        if (links.link(one, other).isEmpty() && links.link(other, one).isEmpty()) {
            remedy("finish the upgrade, or ask a node that reaches them");
            return Optional.of("the link between " + one + " and " + other + " is unknown");
        }
        if (links.isTooSlow(one, other)) {
            remedy("remove raft.election_timeout from the configuration, or raise it");
            return Optional.of("the link between " + one + " and " + other + " is too slow for the election timeout");
        }
        remedy(BrokenLinkText.REMEDY);
        if (links.link(one, other).filter(link -> link.reachable()).isPresent()) {
            return Optional.of(other + " does not reach " + one);
        }
        return Optional.of(
                links.link(other, one).filter(link -> link.reachable()).isPresent()
                        ? one + " does not reach " + other
                        : one + " and " + other + " don't reach each other");
    }

    private void describePools() {
        int pools = site.getPools();
        int without = site.getPoolsWithoutStandby();
        int unknown = pools - site.getPoolsWithStandby() - without;
        if (pools > unknown) {
            parts.add(site.getPoolsWithStandby() + " of " + pools + (pools == 1 ? " pool " : " pools ")
                    + (site.getPoolsWithStandby() == 1 || pools == 1 ? "has" : "have") + " a standby");
        }
        if (without > 0) {
            List<String> named =
                    new ArrayList<>(site.getPoolNamesWithoutStandbyList().subList(0, Math.min(MAX_NAMED, without)));
            if (without > named.size()) {
                named.add((without - named.size()) + " more");
            }
            parts.add(list(named) + (without == 1 ? " has none" : " have none"));
            remedy("run an instance in another site; coordctl explain " + named.getFirst()
                    + " shows if one is cordoned, is not electable or may fail to start, or if the pool is paused");
        }
        if (unknown > 0) {
            parts.add(unknown + (unknown == 1 ? " pool depends" : " pools depend") + " on instances that name no site");
            remedy("set COORDINATOR_SITE for every instance");
        }
    }

    private void describeSpellings(List<String> others) {
        if (!others.isEmpty()) {
            parts.add(site.getName() + " is also spelled " + list(others));
            remedy(
                    "use one spelling in node.site and COORDINATOR_SITE, because preferences and drains match it exactly");
        }
    }

    private void remedy(String text) {
        if (!remedies.contains(text)) {
            remedies.add(text);
        }
    }

    private List<String> sitesOf(List<NodeId> nodes) {
        Set<String> places = new TreeSet<>(SiteName.SAME_PLACE);
        nodes.forEach(node -> links.siteOf(node).ifPresent(name -> places.add(name.value())));
        return List.copyOf(places);
    }

    private static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }

    /** "a, b and c" */
    static String list(List<String> items) {
        int last = items.size() - 1;
        return last < 1
                ? String.join("", items)
                : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }
}
