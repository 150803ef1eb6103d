package dev.coordinator.server.api.query;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.Role;
import dev.coordinator.server.api.text.SiteVerdict;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.server.link.QuorumForecast;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.Site;
import dev.coordinator.v1.SiteQuorum;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Count of nodes, instances and primaries by site, and of the pools that depend on a single site. Names that differ only
 * in case are one site, which is shown as its first node or instance spells it.
 *
 * <p>Pools without a primary and without any candidate aren't counted.
 */
public final class SiteCensus implements PoolScanner.PoolVisitor {

    /** Of sites without nodes. Any instance may name a new one. */
    static final int MAX_OTHER_SITES = 100;

    private static final int MAX_NAMES = 10;
    private static final int MAX_SPELLINGS = 3;
    private static final Comparator<SiteName> BY_PLACE = Comparator.comparing(SiteName::value, SiteName.SAME_PLACE);

    private final LinkMatrix links;
    private final Map<SiteName, CountedSite> withNodes = new TreeMap<>(BY_PLACE);
    private final NavigableMap<SiteName, CountedSite> others = new TreeMap<>(BY_PLACE);
    private final CountedSite unlabeled = new CountedSite();
    private boolean isTruncated;
    private int pools;

    private static final class CountedSite {
        private final Site.Builder site = Site.newBuilder();

        /** Pools whose only candidates outside this site name no site. */
        private int unknownPools;

        private final Set<String> spellings = new LinkedHashSet<>();

        private CountedSite spelled(SiteName name) {
            if (spellings.size() < MAX_SPELLINGS) {
                spellings.add(name.value());
            }
            return this;
        }
    }

    public SiteCensus(LinkMatrix links) {
        this.links = links;
        for (NodeId node : links.nodes()) {
            links.siteOf(node)
                    .ifPresent(name -> withNodes
                            .computeIfAbsent(name, _ -> new CountedSite())
                            .spelled(name)
                            .site
                            .addNodeIds(node.value()));
        }
    }

    /** Visits all pools, a page at a time, and then runs one of the callbacks. For callers that may read them all. */
    public void countAll(StateReader reader, Runnable done, Runnable failed) {
        countAfter(Optional.empty(), reader, done, failed);
    }

    private void countAfter(Optional<PoolName> after, StateReader reader, Runnable done, Runnable failed) {
        reader.readStale(
                machine -> PoolScanner.read(machine, after, true),
                ReadCallback.of(
                        (_, page) -> {
                            page.forEach(pool -> visit(pool.view(), pool.instances()));
                            if (page.isEmpty()) {
                                done.run();
                            } else {
                                countAfter(Optional.of(page.getLast().view().name()), reader, done, failed);
                            }
                        },
                        _ -> failed.run()));
    }

    @Override
    public void visit(PoolView pool, List<InstanceView> instances) {
        Set<SiteName> candidateSites = new TreeSet<>(BY_PLACE);
        boolean hasUnlabeledCandidate = false;
        for (InstanceView instance : instances) {
            boolean isPrimary = instance.role() == Role.PRIMARY || instance.role() == Role.DRAINING;
            if (!instance.live() && !isPrimary) {
                continue;
            }
            Optional<SiteName> name = Optional.ofNullable(
                            instance.attributes().labels().get(SiteName.LABEL))
                    .flatMap(SiteName::parse);
            Site.Builder site = name.map(this::tally).orElse(unlabeled).site;
            site.setInstances(site.getInstances() + (instance.live() ? 1 : 0));
            site.setPrimaries(site.getPrimaries() + (isPrimary ? 1 : 0));
            boolean isStandby = instance.role() == Role.STANDBY && !pool.jobs().questionsStartOf(instance.id());
            if (isPrimary || (pool.pause().isEmpty() && isStandby)) {
                name.ifPresent(candidateSites::add);
                hasUnlabeledCandidate |= name.isEmpty();
            }
        }
        if (candidateSites.isEmpty() && !hasUnlabeledCandidate) {
            return;
        }
        pools++;
        if (candidateSites.isEmpty()) {
            unlabeled.unknownPools++;
        } else if (candidateSites.size() == 1) {
            countDependent(pool.name(), tally(candidateSites.iterator().next()), hasUnlabeledCandidate);
        }
    }

    private static void countDependent(PoolName pool, CountedSite only, boolean hasUnlabeledCandidate) {
        if (hasUnlabeledCandidate) {
            only.unknownPools++;
            return;
        }
        only.site.setPoolsWithoutStandby(only.site.getPoolsWithoutStandby() + 1);
        if (only.site.getPoolNamesWithoutStandbyCount() < MAX_NAMES) {
            only.site.addPoolNamesWithoutStandby(pool.value());
        }
    }

    /** A name that is removed here is always the last again, so the counts of the others are complete. */
    private CountedSite tally(SiteName name) {
        CountedSite tally = withNodes.get(name);
        if (tally != null) {
            return tally.spelled(name);
        }
        tally = others.computeIfAbsent(name, _ -> new CountedSite());
        if (others.size() > MAX_OTHER_SITES) {
            others.pollLastEntry();
            isTruncated = true;
        }
        return tally.spelled(name);
    }

    /** Creates what the metrics need of a site. */
    @FunctionalInterface
    public interface FiguresFactory<T> {
        T of(String name, boolean keepsQuorum, int poolsWithoutStandby, int nodes, int primaries, int instances);
    }

    public <T> List<T> figures(Optional<NodeId> leader, FiguresFactory<T> factory) {
        return response(leader).getSitesList().stream()
                .map(site -> factory.of(
                        site.getName(),
                        site.getQuorum() == SiteQuorum.SITE_QUORUM_KEPT,
                        site.getPoolsWithoutStandby(),
                        site.getNodeIdsCount(),
                        site.getPrimaries(),
                        site.getInstances()))
                .toList();
    }

    ListSitesResponse response(Optional<NodeId> leader) {
        Map<SiteName, CountedSite> all = new TreeMap<>(others);
        all.putAll(withNodes);
        ListSitesResponse.Builder response = ListSitesResponse.newBuilder()
                .setTruncated(isTruncated)
                .setUnlabeledInstances(unlabeled.site.getInstances())
                .setUnlabeledPrimaries(unlabeled.site.getPrimaries());
        all.forEach((name, tally) -> response.addSites(site(name, tally, leader)));
        return response.build();
    }

    private Site site(SiteName name, CountedSite tally, Optional<NodeId> leader) {
        Site.Builder site = tally.site.clone().setName(name.value()).setPools(pools);
        site.setPoolsWithStandby(pools - site.getPoolsWithoutStandby() - tally.unknownPools - unlabeled.unknownPools);
        if (withNodes.isEmpty()) {
            return site.build();
        }
        QuorumForecast forecast = QuorumForecast.without(name, links, leader);
        site.setQuorum(
                switch (forecast.outlook()) {
                    case KEPT -> SiteQuorum.SITE_QUORUM_KEPT;
                    case UNCERTAIN -> SiteQuorum.SITE_QUORUM_UNCERTAIN;
                    case LOST -> SiteQuorum.SITE_QUORUM_LOST;
                });
        forecast.roundTrip().ifPresent(time -> site.setQuorumRoundTripUs(Math.max(1, time.toNanos() / 1_000)));
        site.setSurvives(site.getQuorum() == SiteQuorum.SITE_QUORUM_KEPT && site.getPoolsWithStandby() == pools);
        List<String> otherSpellings = tally.spellings.stream().skip(1).toList();
        return site.setVerdict(SiteVerdict.of(site, otherSpellings, forecast, links))
                .build();
    }
}
