package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Every report of an epoch that was never granted to the instance is recorded as a dual claim, the first time.
 *
 * <p>Only what can't be known is exempt: epochs that a lost cluster may have granted, and epochs from before the pool's
 * last 64 grants that are also older than the instance's registration or than a forgotten grant to the same instance.
 */
final class ForeignClaimsAreRecorded implements LogInvariant {

    private static final int REMEMBERED = 64;
    private static final long MAX_LOST = 1L << 40;

    private final Set<ClaimedEpoch> granted = new HashSet<>();
    private final Set<ClaimedEpoch> recorded = new HashSet<>();
    private final Map<PoolName, List<ClaimedEpoch>> grantsSinceCreation = new HashMap<>();
    private final Map<InstanceKey, Long> lastEpochAtRegistration = new HashMap<>();
    private final List<RestoredCluster> recoveries = new ArrayList<>();
    private long last;

    private record InstanceKey(PoolName pool, InstanceId instance) {}

    private record ClaimedEpoch(InstanceKey key, long epoch) {
        static ClaimedEpoch of(Change change) {
            return new ClaimedEpoch(new InstanceKey(change.pool(), change.to().orElseThrow()), change.epoch());
        }
    }

    /**
     * The kept state contains no later grant. Of pools and instances that were created again since, it may know more.
     */
    @Override
    public void recovered(RestoredCluster restored) {
        recoveries.add(restored);
        last = restored.begun().lastEpoch();
        grantsSinceCreation
                .values()
                .forEach(grants ->
                        grants.removeIf(grant -> grant.epoch > restored.kept().lastEpoch()));
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand
                .sender()
                .map(sender -> new InstanceKey(sender.pool(), sender.instance()))
                .ifPresent(key -> {
                    if (AppliedCommand.instance(appliedCommand.before(), key.pool, key.instance)
                            .isEmpty()) {
                        lastEpochAtRegistration.put(key, last);
                    }
                    appliedCommand
                            .checkInResult()
                            .filter(ForeignClaimsAreRecorded::counts)
                            .ifPresent(checkInResult -> check(appliedCommand, key));
                });
        appliedCommand.changes().forEach(this::note);
    }

    private static boolean counts(CommandResult.CheckInResult checkInResult) {
        return checkInResult.nonce() == 0 && checkInResult.supersededBy().isEmpty();
    }

    private void check(AppliedCommand appliedCommand, InstanceKey key) {
        if (!(appliedCommand.sender().orElseThrow().reportedEpoch() instanceof ReportedEpoch.Claimed claimed)) {
            return;
        }
        ClaimedEpoch claim = new ClaimedEpoch(key, claimed.number());
        if (!granted.contains(claim) && !recorded.contains(claim) && canBeKnown(claim)) {
            require(
                    appliedCommand
                            .changes(ChangeKind.DUAL_CLAIM)
                            .map(ClaimedEpoch::of)
                            .anyMatch(claim::equals),
                    key.pool,
                    key.instance + " claims epoch " + claim.epoch + ", and no dual claim is recorded");
        }
    }

    private boolean canBeKnown(ClaimedEpoch claim) {
        if (claim.epoch > last) {
            return true;
        }
        List<ClaimedEpoch> all = grantsSinceCreation.getOrDefault(claim.key.pool, List.of());
        int first = Math.max(0, all.size() - REMEMBERED);
        List<ClaimedEpoch> remembered = all.subList(first, all.size());
        if (remembered.stream().anyMatch(grant -> grant.epoch == claim.epoch)) {
            return true;
        }
        long unknownUpTo = lastEpochAtRegistration.getOrDefault(claim.key, Long.MAX_VALUE);
        for (ClaimedEpoch grant : all.subList(0, first)) {
            unknownUpTo = grant.key.equals(claim.key) ? Math.max(unknownUpTo, grant.epoch) : unknownUpTo;
        }
        boolean isLater = !remembered.isEmpty() && claim.epoch > remembered.get(0).epoch;
        return (isLater || claim.epoch > unknownUpTo)
                && recoveries.stream().noneMatch(restored -> mayBeLost(restored, claim));
    }

    private static boolean mayBeLost(RestoredCluster restored, ClaimedEpoch claim) {
        long kept = restored.kept().lastEpoch();
        return claim.epoch > kept && claim.epoch <= Math.min(restored.begun().lastEpoch(), kept + MAX_LOST);
    }

    private void note(Change change) {
        switch (change.kind()) {
            case GRANTED -> {
                ClaimedEpoch grant = ClaimedEpoch.of(change);
                granted.add(grant);
                grantsSinceCreation
                        .computeIfAbsent(change.pool(), pool -> new ArrayList<>())
                        .add(grant);
                last = change.epoch();
            }
            case POOL_DELETED, POOL_REMOVED -> grantsSinceCreation.remove(change.pool());
            case DUAL_CLAIM -> recorded.add(ClaimedEpoch.of(change));
            default -> {}
        }
    }
}
