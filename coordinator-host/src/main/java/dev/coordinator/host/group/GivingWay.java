package dev.coordinator.host.group;

import com.google.common.collect.Comparators;
import dev.coordinator.host.group.GroupFacts.HandicapKind;
import dev.coordinator.host.group.GroupFacts.HostHandicap;
import dev.coordinator.host.group.GroupFacts.LeaseOwner;
import dev.coordinator.host.group.GroupFacts.PoolFacts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Rule by which a host with a {@link HostHandicap} gives way to a better one, and only to that. It does so by being unelectable.
 *
 * <p>A standby gives way at once, and a primary only when the handicap has lasted. So if all hosts have the same fault, the
 * primary finds no successor, and nothing moves. See decision 0118.
 */
final class GivingWay {

    private static final Duration LONGEST_LINK_FLAP = Duration.ofSeconds(2);

    /** Longer than a handover takes. */
    private static final Duration LONGEST_VACANCY = Duration.ofSeconds(3);

    private static final Duration LONGEST_STAY = Duration.ofMinutes(10);

    private Optional<Duration> linkDownSince = Optional.empty();
    private Optional<Duration> vacantSince = Optional.empty();
    private List<HostHandicap> lasting = List.of();
    private Optional<String> veto = Optional.empty();

    /** Until the lease has left. The stop can hide a handicap, and the group would then start here again. */
    private boolean isHandingOver;

    private boolean wasPrimary;
    private Duration longestLease = Duration.ZERO;
    private Duration stay = Duration.ZERO;
    private Duration staysUntil = Duration.ZERO;

    /** Returns a message if the decision has changed. */
    Optional<String> update(Duration now, PoolFacts pool, List<HostHandicap> handicaps, boolean hasFailedTerm) {
        // The response to that report has a current list of successors.
        boolean hasReportedHandicap = !lasting.isEmpty() && pool.hasReport();
        boolean isLinkDown = handicaps.stream().anyMatch(each -> each.kind() == HandicapKind.LINK);
        linkDownSince = Elapsed.since(isLinkDown, linkDownSince, now);
        vacantSince = Elapsed.since(pool.owner() == LeaseOwner.NO_HOST, vacantSince, now);
        lasting = handicaps.stream().filter(each -> hasLasted(each, now)).toList();
        longestLease = Comparators.max(longestLease, pool.lease());
        updateStay(now, pool);

        if (isHandingOver && (pool.owner() == LeaseOwner.THIS_HOST || pool.owner() == LeaseOwner.UNKNOWN)) {
            return Optional.empty();
        }
        boolean gaveWay = veto.isPresent();
        boolean mayGiveWay;
        if (pool.owner() == LeaseOwner.THIS_HOST) {
            boolean hasBetterHost = hasReportedHandicap && pool.hasSuccessor() && now.compareTo(staysUntil) >= 0;
            mayGiveWay = gaveWay || (!lasting.isEmpty() && hasBetterHost);
        } else {
            // The others see a vacancy only at their next check-in, which comes within half a lease. They may do
            // better.
            Duration patience = LONGEST_VACANCY.plus(hasFailedTerm ? longestLease.dividedBy(2) : Duration.ZERO);
            mayGiveWay = !Elapsed.atLeast(patience, vacantSince, now);
        }
        Optional<String> reason = handicaps.stream().map(HostHandicap::text).findFirst();
        veto = mayGiveWay ? reason : Optional.empty();
        isHandingOver = veto.isPresent() && pool.owner() == LeaseOwner.THIS_HOST;
        return veto.isPresent() == gaveWay ? Optional.empty() : Optional.of(describe(reason));
    }

    private boolean hasLasted(HostHandicap handicap, Duration now) {
        return switch (handicap.kind()) {
            case LINK -> Elapsed.atLeast(LONGEST_LINK_FLAP, linkDownSince, now);
            case CHECK_IN_DOUBT -> false;
            case CHECK_FAILED -> true;
        };
    }

    /**
     * If a host gets the lease despite its handicap, the others were no better, even if they are electable: they have a handicap
     * too, or their start fails. So it stays for one lease, and twice as long each further time.
     */
    private void updateStay(Duration now, PoolFacts pool) {
        boolean isPrimary = pool.owner() == LeaseOwner.THIS_HOST;
        if (lasting.isEmpty()) {
            stay = Duration.ZERO;
            staysUntil = now;
        } else if (isPrimary && !wasPrimary) {
            stay = Comparators.max(pool.lease(), Comparators.min(stay.multipliedBy(2), LONGEST_STAY));
            staysUntil = now.plus(stay);
        }
        wasPrimary = isPrimary;
    }

    private String describe(Optional<String> reason) {
        if (reason.isEmpty()) {
            return "This instance is electable again.";
        }
        return veto.isPresent()
                ? "This instance is unelectable, because " + reason.get() + "."
                : "This instance is electable although " + reason.get() + ", because it knows of no other primary.";
    }

    Optional<String> veto() {
        return veto;
    }

    /** The handicaps that are more than a flap. */
    List<String> lasting() {
        return lasting.stream().map(HostHandicap::text).toList();
    }
}
