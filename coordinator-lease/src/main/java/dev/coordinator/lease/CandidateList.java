package dev.coordinator.lease;

import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.Change.RankedCandidate.Verdict;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * Immutable list of the candidates in a change, without an object for each. In a pool whose pods restart, these objects
 * would be a third of what a departed instance costs.
 */
final class CandidateList extends AbstractList<RankedCandidate> implements RandomAccess {
    private static final List<Verdict> VERDICTS = List.of(Verdict.values());

    private final InstanceId[] instances;

    /** One byte for each candidate, the first in the lowest. */
    private final long verdicts;

    private CandidateList(List<RankedCandidate> candidates) {
        instances = new InstanceId[candidates.size()];
        long packed = 0;
        for (int i = 0; i < instances.length; i++) {
            instances[i] = candidates.get(i).instance();
            packed |= (long) VERDICTS.indexOf(candidates.get(i).verdict()) << (Byte.SIZE * i);
        }
        verdicts = packed;
    }

    static List<RankedCandidate> copyOf(List<RankedCandidate> candidates) {
        return candidates.size() < 2 || candidates.size() > Long.BYTES
                ? List.copyOf(candidates)
                : new CandidateList(candidates);
    }

    @Override
    public RankedCandidate get(int index) {
        return new RankedCandidate(instances[index], VERDICTS.get((byte) (verdicts >>> (Byte.SIZE * index))));
    }

    @Override
    public int size() {
        return instances.length;
    }
}
