package dev.coordinator.server.api.query;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolView;
import dev.coordinator.server.api.message.EnumProtoMapper;
import dev.coordinator.server.api.text.PoolFindings;
import dev.coordinator.v1.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Terms of the primaries of a pool, derived from its history. */
final class Terms {

    private static final Set<ChangeKind> ENDS =
            Set.of(ChangeKind.VACATED, ChangeKind.DESIGNATED, ChangeKind.QUIETED, ChangeKind.POOL_DELETED);

    private Terms() {}

    /**
     * Returns the last terms, oldest first.
     *
     * @param history oldest change first
     */
    static List<Term> of(PoolView pool, List<Change> history, int max, long wallMillis) {
        List<Term.Builder> terms = new ArrayList<>();
        for (Change change : history) {
            boolean isGrant = change.kind() == ChangeKind.GRANTED;
            if (!terms.isEmpty() && (isGrant || ENDS.contains(change.kind()))) {
                end(terms.getLast(), change, pool);
            }
            if (!terms.isEmpty() && (isGrant || (change.kind() == ChangeKind.VACATED && change.epoch() != 0))) {
                Term.Builder term = terms.getLast();
                boolean isOutage = isGrant
                        ? !change.isPlanned() || change.outageMillis() > 0
                        : isOutageSoFar(change, pool, wallMillis);
                term.setOutageFromMs(
                        isOutage ? Math.max(term.getStartMs(), change.wallMillis() - change.outageMillis()) : 0);
            }
            if (isGrant) {
                terms.add(Term.newBuilder()
                        .setInstanceId(change.to().map(InstanceId::value).orElse(""))
                        .setEpoch(change.epoch())
                        .setStartMs(change.wallMillis()));
            }
        }
        if (!terms.isEmpty() && terms.getLast().getEndMs() == 0) {
            Term.Builder last = terms.getLast();
            long overdue = PoolFindings.overdueMillis(pool);
            if (pool.primary().isEmpty()) {
                // The history has dropped its end.
                last.setEndMs(last.getStartMs());
            } else if (overdue > 0) {
                last.setSilentFromMs(Math.max(last.getStartMs(), wallMillis - overdue));
            }
        }
        return terms.subList(Math.max(0, terms.size() - max), terms.size()).stream()
                .map(Term.Builder::build)
                .toList();
    }

    private static boolean isOutageSoFar(Change leaseEnd, PoolView pool, long wallMillis) {
        return !leaseEnd.isPlanned()
                || (!pool.idle() && wallMillis - leaseEnd.wallMillis() >= Change.LONG_HANDOVER_MILLIS);
    }

    /** The first change after the term has its end; a later one may add the last check-in, and the next grant has the cause of the whole move. */
    private static void end(Term.Builder term, Change change, PoolView pool) {
        if (term.getEndMs() == 0) {
            term.setEndMs(Math.max(term.getStartMs(), change.wallMillis() - change.vacantForMillis()))
                    .setEndCause(EnumProtoMapper.cause(change.cause()));
        } else if (change.kind() == ChangeKind.GRANTED && change.cause() != ChangeCause.NO_SHOW) {
            term.setEndCause(EnumProtoMapper.cause(change.cause()));
        }
        long lastSeen = change.wallMillis() - change.previousSilentForMillis();
        // The settings may have changed since, so they don't tell alone.
        boolean wasOverdue = change.trigger().missedCheckIns() > 0
                || term.getEndMs() - lastSeen > PoolFindings.overdueAfterMillis(pool.settings());
        if (term.getSilentFromMs() == 0 && change.previousSilentForMillis() > 0 && wasOverdue) {
            term.setSilentFromMs(Math.max(term.getStartMs(), lastSeen));
        }
    }
}
