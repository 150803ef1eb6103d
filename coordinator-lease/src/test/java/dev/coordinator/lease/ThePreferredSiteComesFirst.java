package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate.Verdict;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * An instance in the preferred site never loses against another site by its priority or age, and failback never leaves
 * the preferred site. Entries with several commands are skipped, because they may change a label twice.
 */
final class ThePreferredSiteComesFirst implements StateInvariant {

    @Override
    public void check(WalkStep walkStep) {
        boolean mayChangeSites = walkStep.commands().size() > 1
                || walkStep.commands().stream().anyMatch(Command.ChangePolicy.class::isInstance);
        for (Change change : walkStep.changes()) {
            if (!mayChangeSites
                    && change.to().isPresent()
                    && isElsewhere(walkStep, change.pool(), change.to().get())) {
                checkChoiceOfAnotherSite(walkStep, change);
            }
        }
    }

    private static void checkChoiceOfAnotherSite(WalkStep walkStep, Change change) {
        if (change.kind() == ChangeKind.DRAINING && change.cause() == ChangeCause.FAILBACK) {
            assertThat(isPreferred(walkStep, change.pool(), change.from().orElseThrow()))
                    .as("%s", change)
                    .isFalse();
        }
        change.rankedCandidates().stream()
                .filter(candidate -> isPreferred(walkStep, change.pool(), candidate.instance()))
                .forEach(candidate -> assertThat(candidate.verdict())
                        .as("%s", change)
                        .isNotIn(Verdict.LOWER_PRIORITY, Verdict.MORE_LOSSES, Verdict.LIVE_SHORTER, Verdict.LATER_ID));
    }

    private static boolean isPreferred(WalkStep walkStep, PoolName pool, InstanceId id) {
        return isInPreferredSite(walkStep.before(), pool, id) && isInPreferredSite(walkStep.after(), pool, id);
    }

    private static boolean isElsewhere(WalkStep walkStep, PoolName pool, InstanceId id) {
        return !isInPreferredSite(walkStep.before(), pool, id) && !isInPreferredSite(walkStep.after(), pool, id);
    }

    private static boolean isInPreferredSite(StateSnapshot state, PoolName pool, InstanceId id) {
        Optional<String> preferred = state.policy().preferredSiteOf(pool.value());
        return preferred.isPresent()
                && WalkStep.pool(state, pool).stream()
                        .map(PoolSnapshot::instances)
                        .flatMap(List::stream)
                        .anyMatch(instance -> instance.id().equals(id)
                                && preferred
                                        .get()
                                        .equals(instance.attributes().labels().get(SitePreference.LABEL)));
    }
}
