package dev.coordinator.server.api.text;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.lease.Change.RankedCandidate.Verdict;
import dev.coordinator.lease.Explanation;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.v1.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Failover forecast as sentences, which coordctl and the web console use. */
public final class ExplanationText {

    private ExplanationText() {}

    /**
     * The forecast, then everything that influences it.
     *
     * @param findings those of the pool
     */
    public static List<String> of(Explanation explanation, List<Finding> findings) {
        List<String> sentences = new ArrayList<>();
        sentences.add(explanation
                .next()
                .map(next -> nextPrimary(explanation, next))
                .orElseGet(() -> noNextPrimary(explanation)));
        if (explanation.delayMillis() > 0) {
            sentences.add("For " + DurationText.atMost(explanation.delayMillis())
                    + " of that time, no instance can take over: "
                    + switch (explanation.delayedBy()) {
                        case PAUSED -> "the pool is paused";
                        case BOOTSTRAPPING -> waitsForCandidates(explanation.pool());
                        case NO_CANDIDATE, NONE -> "no other instance would be running, electable and not cordoned";
                    }
                    + ".");
        }
        findings.stream()
                .filter(PoolFindings::affectsFailover)
                .map(finding -> "Note: " + finding.getText() + ".")
                .forEach(sentences::add);
        return sentences;
    }

    private static String nextPrimary(Explanation explanation, InstanceId next) {
        String when = explanation.worstCaseMillis().isPresent()
                ? "within " + DurationText.atMost(explanation.worstCaseMillis().getAsLong())
                : "but not automatically";
        Optional<PrimaryView> primary = explanation.pool().primary();
        return primary.isPresent()
                ? "If " + primary.get().instance() + " failed now, " + next + " would be primary " + when + "."
                : explanation.pool().name() + " has no primary; " + next + " will be " + when + ".";
    }

    private static String noNextPrimary(Explanation explanation) {
        PoolView pool = explanation.pool();
        String who = pool.primary()
                .map(primary -> "If " + primary.instance() + " failed now, no instance would take over: ")
                .orElse(pool.name() + " has no primary: ");
        return who
                + switch (explanation.obstacle()) {
                    case PAUSED ->
                        "the pool is paused, and only the last primary may take the lease again. To end the pause:"
                                + " coordctl resume " + pool.name() + ".";
                    case BOOTSTRAPPING ->
                        waitsForCandidates(pool) + ", and there are " + pool.successors()
                                + ". To skip the wait: coordctl failover " + pool.name() + ".";
                    case NO_CANDIDATE, NONE -> lackOfCandidates(pool) + ".";
                };
    }

    private static String waitsForCandidates(PoolView pool) {
        if (pool.waitsOnlyForPreferredSite()) {
            return "it waits up to one check-in interval for an instance in the preferred site "
                    + pool.preferredSite().orElseThrow();
        }
        return "it waits until " + pool.settings().minCandidates() + " can be primary before its first grant";
    }

    private static String lackOfCandidates(PoolView pool) {
        if (pool.live() > 0) {
            return "no other instance is running, electable and not cordoned";
        }
        return pool.instances() == 0 ? "it has no instances" : "none of its instances is running";
    }

    /** Reason for the rank of a candidate, as text that follows its name. */
    public static String reason(Verdict verdict) {
        return switch (verdict) {
            case CHOSEN -> "would be primary";
            case LOST -> "is not running";
            case UNELECTABLE -> "reports that it must not be primary";
            case LEFT -> "has left";
            case YIELDED -> "released the lease recently";
            case STALE -> "is overdue with its check-in";
            case TERM_FAILED -> "has failed as primary recently";
            case QUEUED -> "has joined while terms were failing, and waits for its turn";
            case GAVE_WAY -> "has given way for a part that kept failing";
            case OTHER_SITE -> "is not in the preferred site";
            case LOWER_PRIORITY -> "has a lower priority";
            case MORE_LOSSES -> "was lost more often recently";
            case LIVE_SHORTER -> "has been live for a shorter time";
            case LATER_ID -> "is equal in everything else, and its id sorts later";
            case CORDONED -> "is cordoned by an operator";
            case PAUSED -> "did not hold the lease last, and the pool is paused";
            case NOT_THE_TARGET -> "is not the instance that was selected";
            case EVICTED -> "was evicted by an operator";
            case NOT_ITS_TURN -> "ranks higher, but another instance was chosen already";
        };
    }
}
