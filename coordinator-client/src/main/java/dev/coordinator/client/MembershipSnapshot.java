package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.internal.LeaseTerms;
import dev.coordinator.v1.CheckInResponse;
import java.util.List;
import java.util.Optional;

/** Snapshot of a membership that any thread may read. Always replaced as a whole. */
record MembershipSnapshot(
        Optional<LocalLease.HeldLease> held,
        MemberStatus status,
        boolean registered,
        SignedToken signedToken,
        EpochCheckpoints checkpoints,
        Optional<LocalLease.HeldLease> writable,
        LeaseTerms terms) {

    static final MembershipSnapshot INITIAL = new MembershipSnapshot(
            Optional.empty(),
            MemberStatus.UNKNOWN,
            false,
            SignedToken.NONE,
            EpochCheckpoints.NONE,
            Optional.empty(),
            LeaseTerms.UNKNOWN);

    /** The parts that a renewal doesn't change. They are only for a comparison. */
    List<Object> news() {
        return List.of(status, registered, held.map(LocalLease.HeldLease::epoch), checkpoints);
    }

    /** The same with those that it does change. */
    List<Object> newsAndLease() {
        return List.of(status, registered, held, checkpoints, terms, signedToken);
    }

    /** Returns the lease if it has not ended at this time. */
    Optional<LocalLease.HeldLease> heldAt(LeaseTime now) {
        return held.filter(holding -> !now.isPast(holding.end()));
    }

    /** Whether checkpoints may still be written in this epoch. */
    boolean canWrite(Epoch epoch, LeaseTime now) {
        return writable.filter(lease -> lease.epoch().equals(epoch) && !now.isPast(lease.end()))
                .isPresent();
    }

    /** Whether the application may still start in this epoch. */
    boolean canStart(Epoch epoch, LeaseTime now) {
        return heldAt(now)
                .filter(holding -> holding.epoch().equals(epoch) && holding.intent() == LocalLease.Intent.STAY)
                .isPresent();
    }

    /** Checkpoints of the pool, as the latest epoch that was held knows them. */
    record EpochCheckpoints(long epoch, Checkpoints known, boolean omitsRecords) {

        static final EpochCheckpoints NONE = new EpochCheckpoints(0, Checkpoints.NONE, false);

        static EpochCheckpoints of(long epoch, CheckInResponse response) {
            return new EpochCheckpoints(
                    epoch,
                    new Checkpoints(
                            response.getCheckpoints().getValuesMap(),
                            response.getCheckpoints().getMayBeOld()),
                    response.getCheckpoints().getRecordsOmitted());
        }
    }

    /**
     * Latest signed fencing token of a membership.
     *
     * @param audience the resource for which tokens are requested; empty if none
     * @param sinceVersion version of the reported state that first named the resource
     * @param seq of the check-in that brought the token
     * @param value the token; empty if there was none yet
     */
    record SignedToken(String audience, long sinceVersion, long seq, long epoch, String value) {

        static final SignedToken NONE = new SignedToken("", 0, 0, 0, "");

        /**
         * Returns this token, or none if the resource has changed: a token for one resource must not be shown to another.
         */
        SignedToken forAudience(String newAudience, long version) {
            return newAudience.equals(audience) ? this : new SignedToken(newAudience, version, 0, 0, "");
        }

        /**
         * Returns the token of this response if it is newer. The response to the later check-in is valid for longer,
         * whichever arrives first.
         *
         * @param version of the state that the check-in reported
         */
        SignedToken updatedBy(long version, CheckInResponse response) {
            String token = response.getSignedFencingToken();
            return token.isEmpty() || version < sinceVersion || response.getSeq() < seq
                    ? this
                    : new SignedToken(audience, sinceVersion, response.getSeq(), response.getEpoch(), token);
        }

        /** Returns the token of an epoch; empty if there is none. */
        Optional<String> forEpoch(Epoch held) {
            return held.number() == epoch ? Optional.of(value) : Optional.empty();
        }

        /** Omits the token, which is secret. */
        @Override
        public String toString() {
            return "signed epoch " + epoch;
        }
    }
}
