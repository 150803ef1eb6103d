package dev.coordinator.server.membership;

import com.google.common.collect.Comparators;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult.MembershipRejection;
import dev.coordinator.server.membership.NodeInfo.LeaderChoice;
import dev.coordinator.server.membership.PeerStatusTracker.PeerStatus;
import dev.coordinator.server.membership.SuccessorOrder.LeaderRank;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rule for where the leader should be, and its transfer there. For a single thread.
 *
 * <p>Nodes have a {@link LeaderRank}. A leader hands over only to a node of a better rank, so leadership never goes in a
 * circle. While there is none that is fit, it remains leader.
 *
 * <ul>
 *   <li>A drained leader takes any node that responds: it is about to stop. It serves for a second between attempts.
 *   <li>Any other leader waits for a node that is healthy, has the log and reaches a majority. Each further attempt comes
 *       twice as late, because a transfer interrupts check-ins even if it fails.
 *   <li>A leader that an operator has chosen stays outside the preferred site, until the preference is set again.
 * </ul>
 */
public final class LeaderPlacement {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderPlacement.class);
    private static final Duration DRAIN_PAUSE = Duration.ofSeconds(1);
    private static final Duration BUSY_PAUSE = Duration.ofMillis(500);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

    /** If no attempt was needed for this long after a pause, the next pause is the first again. */
    private static final Duration CALM = Duration.ofMinutes(1);

    /** Time in which a new leader learns whether an operator has chosen it. */
    private static final Duration NEW_LEADER = Duration.ofSeconds(5);

    /** A site that has just returned may fail again. Unlike a witness, the present leader can wait. */
    private static final Duration BACK_FOR_GOOD = Duration.ofSeconds(10);

    private static final Duration FRESH = Duration.ofSeconds(3);

    private final NodeId self;
    private final NodePlacement placement;
    private final Transfers transfers;
    private final PeerStatusTracker peers;
    private final BooleanSupplier draining;
    private final Supplier<LogStatus> status;
    private final Time time;

    private volatile Optional<PreferredSite> preference = Optional.empty();
    private Optional<OwnTerm> leadership = Optional.empty();
    private Optional<PreferredSite> lastPreference = Optional.empty();
    private long drainAttemptAtNanos;
    private long attemptAtNanos;
    private Duration pause = FIRST_PAUSE;

    /**
     * Site that is preferred for all pools.
     *
     * @param sinceWallMillis tells a new request for the same site from the old one
     */
    public record PreferredSite(SiteName site, long sinceWallMillis) {}

    /**
     * Starts a transfer that no operator has requested, see {@link ClusterMembershipService#handOver}. The callback runs on
     * the thread of {@link #tick}.
     */
    @FunctionalInterface
    public interface Transfers {
        void handOver(
                NodeId self, Optional<NodeId> to, Optional<SiteName> preferred, Consumer<MembershipResult> callback);
    }

    /** One term in which this node leads. */
    private static final class OwnTerm {
        private final long term;
        private final long sinceNanos;
        private boolean isChosen;

        /** The preference that an operator's choice of this leader overrides. */
        private Optional<PreferredSite> overridden;

        OwnTerm(long term, long sinceNanos, Optional<PreferredSite> preference) {
            this.term = term;
            this.sinceNanos = sinceNanos;
            this.overridden = preference;
        }
    }

    /** @param draining whether the node is being drained */
    public LeaderPlacement(
            NodeId self,
            NodePlacement placement,
            Transfers transfers,
            PeerStatusTracker peers,
            BooleanSupplier draining,
            Supplier<LogStatus> status,
            Time time) {
        this.self = self;
        this.placement = placement;
        this.transfers = transfers;
        this.peers = peers;
        this.draining = draining;
        this.status = status;
        this.time = time;
        this.attemptAtNanos = time.nanoTime();
        this.drainAttemptAtNanos = attemptAtNanos;
    }

    /** Sets the preference in this node's state. For any thread. */
    public void prefer(Optional<PreferredSite> site) {
        preference = site;
    }

    /** To be called at the node's pace. */
    public void tick() {
        LogStatus log = status.get();
        if (log.role() != LogStatus.RaftRole.LEADER) {
            return;
        }
        long now = time.nanoTime();
        Optional<PreferredSite> preferred = preference;
        OwnTerm current = ownTerm(log.term());
        if (!preferred.equals(lastPreference)) {
            lastPreference = preferred;
            pause = FIRST_PAUSE;
            attemptAtNanos = now;
        }
        Optional<SiteName> site = preferred.map(PreferredSite::site);
        if (draining.getAsBoolean()) {
            if (now - drainAttemptAtNanos >= 0) {
                drainAttemptAtNanos = now + FIRST_PAUSE.toNanos(); // Until the result is known.
                transfers.handOver(self, Optional.empty(), site, this::drainAttempted);
            }
            return;
        }
        LeaderRank rank = LeaderRank.of(placement, site);
        if (rank == LeaderRank.WITNESS) {
            moveToBetter(rank, site, current, Duration.ZERO);
        } else if (rank == LeaderRank.ORDINARY && site.isPresent() && mayFollow(preferred, current)) {
            moveToBetter(rank, site, current, BACK_FOR_GOOD);
        }
    }

    /** Records that an operator has chosen this node, which leads already. Returns false if it is a witness. */
    public boolean keepLeadership() {
        OwnTerm current = ownTerm(status.get().term());
        current.isChosen = true;
        current.overridden = preference;
        return !placement.witness();
    }

    private OwnTerm ownTerm(long term) {
        OwnTerm current = leadership
                .filter(known -> known.term == term)
                .orElseGet(() -> new OwnTerm(term, time.nanoTime(), preference));
        leadership = Optional.of(current);
        return current;
    }

    /** A transfer that fails blocks check-ins for one election timeout. */
    private void drainAttempted(MembershipResult result) {
        Duration blocked =
                result instanceof MembershipResult.Accepted ? peers.ownLinks().electionTimeout() : Duration.ZERO;
        drainAttemptAtNanos = time.nanoTime() + blocked.plus(DRAIN_PAUSE).toNanos();
        logResult("drained", result);
    }

    private boolean mayFollow(Optional<PreferredSite> preferred, OwnTerm current) {
        Optional<LeaderChoice> choice = Optional.of(new LeaderChoice(self, current.term));
        current.isChosen |= peers.statuses().stream()
                .anyMatch(peer -> peer.info().succession().choice().equals(choice));
        return time.since(current.sinceNanos).compareTo(NEW_LEADER) >= 0
                && !(current.isChosen && preferred.equals(current.overridden));
    }

    private void moveToBetter(LeaderRank own, Optional<SiteName> site, OwnTerm current, Duration steady) {
        long now = time.nanoTime();
        if (now - attemptAtNanos < 0) {
            return;
        }
        Duration leading = time.since(current.sinceNanos);
        if (leading.compareTo(FRESH) < 0) {
            peers.refresh();
        }
        LinkMatrix links = peers.links();
        Optional<NodeInfo> successor = peers.statuses().stream()
                // An older report may be from a node that was lost together with the previous leader.
                .filter(peer -> peer.age().compareTo(Comparators.min(FRESH, leading)) <= 0)
                .filter(peer -> LeaderRank.of(peer.info().placement(), site).compareTo(own) < 0)
                .filter(peer -> isFit(peer, links, steady))
                .map(PeerStatus::info)
                .min(SuccessorOrder.of(site, Comparator.comparingLong(peer -> -reached(peer.node(), links))));
        if (successor.isPresent()) {
            boolean wasCalm = now - attemptAtNanos > CALM.toNanos();
            Duration thisPause = wasCalm ? FIRST_PAUSE : pause;
            attemptAtNanos = now + thisPause.toNanos();
            pause = Comparators.min(LONGEST_PAUSE, thisPause.multipliedBy(2));
            String why = own == LeaderRank.WITNESS ? "witness" : "preferred-site";
            transfers.handOver(self, Optional.of(successor.get().node()), site, result -> {
                if (isBusy(result)) {
                    pause = thisPause;
                    attemptAtNanos = time.nanoTime() + BUSY_PAUSE.toNanos();
                }
                logResult(why, result);
            });
        }
    }

    /** JRaft rejects a transfer until a new leader has committed its first entry. That interrupts nothing. */
    private static boolean isBusy(MembershipResult result) {
        return result instanceof MembershipResult.Rejected rejected && rejected.reason() == MembershipRejection.NOT_NOW;
    }

    private boolean isFit(PeerStatus peer, LinkMatrix links, Duration steady) {
        NodeInfo info = peer.info();
        // JRaft transfers leadership to no node while one joins or leaves.
        List<ClusterMember> members = links.members();
        return members.stream().allMatch(member -> member.state() == ClusterMember.MemberState.MEMBER)
                && !info.draining()
                && info.isPrompt()
                && !info.succession().yields()
                && peer.lag() <= LeaderCandidates.MAX_LAG
                && links.link(self, info.node())
                        .filter(link -> link.reachable() && link.steady().compareTo(steady) >= 0)
                        .isPresent()
                && links.reachesMajority(info.node(), links.ableVoters());
    }

    private static long reached(NodeId node, LinkMatrix links) {
        return links.ableVoters().stream()
                .filter(other -> links.works(node, other))
                .count();
    }

    private static void logResult(String why, MembershipResult result) {
        LOG.info(
                "event=handing-over-leadership why={} begun={}",
                why,
                result instanceof MembershipResult.Rejected rejected ? "\"" + rejected.message() + "\"" : "yes");
    }
}
