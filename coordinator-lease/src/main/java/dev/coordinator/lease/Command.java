package dev.coordinator.lease;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Command in the log. Every command has exactly one {@link CommandResult}; none throws.
 *
 * <p>The caller validates the format of a command. The state machine checks everything that depends on the state.
 */
public sealed interface Command {

    /**
     * Full check-in of an instance.
     *
     * @param supersedes earlier incarnations that are certainly dead, {@link #MAX_SUPERSEDED} at most
     * @param nonce echo of the challenge, which proves that the sender is alive; 0 for none
     * @param seq sequence number, which rises with every attempt of an incarnation; 0 only for bare clients
     * @param release whether the instance releases the lease
     * @param mayCreatePool whether to create the pool if it does not exist
     * @param write checkpoints to write, before the rest of the check-in is applied
     * @param defaultTtlMillis lease for a pool whose instances state none, from a development node; 0 for none
     * @param jobs what the instance reports about its scheduled jobs
     * @param account of the caller, for the {@link StateBudget}; may be {@link PoolShare#NO_ACCOUNT}
     */
    record CheckIn(
            PoolName pool,
            InstanceId instance,
            IncarnationId incarnation,
            List<IncarnationId> supersedes,
            long nonce,
            long seq,
            InstanceAttributes attributes,
            ReportedEpoch reportedEpoch,
            boolean release,
            boolean mayCreatePool,
            Optional<CheckpointWrite> write,
            long defaultTtlMillis,
            ReportedJobs jobs,
            int account)
            implements Command {

        /** Maximum number of superseded incarnations in a check-in. */
        public static final int MAX_SUPERSEDED = 16;

        public CheckIn {
            supersedes = List.copyOf(supersedes);
            requireBothOrNeither(incarnation, seq);
        }

        /** Check-in of an unknown caller that writes no checkpoints. */
        public CheckIn(
                PoolName pool,
                InstanceId instance,
                IncarnationId incarnation,
                List<IncarnationId> supersedes,
                long nonce,
                long seq,
                InstanceAttributes attributes,
                ReportedEpoch reportedEpoch,
                boolean release,
                boolean mayCreatePool) {
            this(
                    pool,
                    instance,
                    incarnation,
                    supersedes,
                    nonce,
                    seq,
                    attributes,
                    reportedEpoch,
                    release,
                    mayCreatePool,
                    Optional.empty(),
                    0,
                    ReportedJobs.NONE,
                    PoolShare.NO_ACCOUNT);
        }

        public CheckIn withAccount(int newAccount) {
            return with(attributes, write, defaultTtlMillis, jobs, newAccount);
        }

        public CheckIn withWrite(Optional<CheckpointWrite> newWrite) {
            return with(attributes, newWrite, defaultTtlMillis, jobs, account);
        }

        public CheckIn withAttributes(InstanceAttributes newAttributes) {
            return with(newAttributes, write, defaultTtlMillis, jobs, account);
        }

        public CheckIn withJobs(ReportedJobs newJobs) {
            return with(attributes, write, defaultTtlMillis, newJobs, account);
        }

        CheckIn withoutWork() {
            return with(attributes.withWork(WorkFacts.NONE), write, defaultTtlMillis, jobs, account);
        }

        /** The same check-in with another stated lease and another default; 0 for none. */
        public CheckIn withLeaseTtl(long statedMillis, long defaultMillis) {
            return with(attributes.withLeaseTtl(statedMillis), write, defaultMillis, jobs, account);
        }

        /** The sender, and what it requests about the lease never change on the way to the log. */
        private CheckIn with(
                InstanceAttributes attributes,
                Optional<CheckpointWrite> write,
                long defaultTtlMillis,
                ReportedJobs jobs,
                int account) {
            return new CheckIn(
                    pool,
                    instance,
                    incarnation,
                    supersedes,
                    nonce,
                    seq,
                    attributes,
                    reportedEpoch,
                    release,
                    mayCreatePool,
                    write,
                    defaultTtlMillis,
                    jobs,
                    account);
        }
    }

    /** Short check-in that repeats the attributes of the last full one under this handle. */
    record Renewal(RenewalHandle renewalHandle, long seq, ReportedEpoch reportedEpoch) implements Command {}

    /**
     * Ends one incarnation of an instance.
     *
     * @param processDied whether its process has exited without leaving, and its agent sends this in its name
     * @param failure present if it leaves because its work has failed
     */
    record Leave(
            PoolName pool,
            InstanceId instance,
            IncarnationId incarnation,
            long seq,
            boolean processDied,
            Optional<WorkFacts.TermFailure> failure)
            implements Command {

        public Leave {
            requireBothOrNeither(incarnation, seq);
        }
    }

    /** Read barrier. Changes nothing; once it is applied, every earlier command is applied too. */
    record Barrier() implements Command {}

    /** Changes the settings of a pool. Creates the pool if it does not exist, on the account of the caller. */
    record SetPoolSettings(PoolName pool, SettingsOverrides overrides, Requester requester, int account)
            implements Command {
        /** Request of an unknown caller. */
        public SetPoolSettings(PoolName pool, SettingsOverrides overrides, Requester requester) {
            this(pool, overrides, requester, PoolShare.NO_ACCOUNT);
        }

        public SetPoolSettings withAccount(int newAccount) {
            return new SetPoolSettings(pool, overrides, requester, newAccount);
        }
    }

    /** Command of an operator that may require the state of the pool that the operator has seen. */
    sealed interface Conditional permits Operate, UpdateCheckpoints {

        PoolName pool();

        Optional<Precondition> precondition();
    }

    /** Runs an operation on an existing pool. */
    record Operate(PoolName pool, Operation operation, Requester requester, Optional<Precondition> precondition)
            implements Command, Conditional {

        public Operate(PoolName pool, Operation operation, Requester requester) {
            this(pool, operation, requester, Optional.empty());
        }
    }

    /**
     * Sets or removes checkpoints of an existing pool, for an operator.
     *
     * @param values in order of name; an empty value removes its name
     * @param clear whether to remove all checkpoints first
     */
    record UpdateCheckpoints(
            PoolName pool,
            SortedMap<String, String> values,
            boolean clear,
            Requester requester,
            Optional<Precondition> precondition)
            implements Command, Conditional {

        public UpdateCheckpoints {
            values = PoolCheckpoints.sorted(values);
        }

        public UpdateCheckpoints(PoolName pool, SortedMap<String, String> values, boolean clear, Requester requester) {
            this(pool, values, clear, requester, Optional.empty());
        }

        /** Omits the values, which must not appear in logs. */
        @Override
        public String toString() {
            return "UpdateCheckpoints[" + pool + ", " + values.keySet() + (clear ? ", clear]" : "]");
        }
    }

    /** Changes what applies to many pools at once. Its result is a passed barrier, or a rejection. */
    record ChangePolicy(PolicyChange change, Requester requester) implements Command {}

    /** Switches to newer rules for applying the log. No effect if these or later rules are already in use. */
    record RaiseRules(RulesVersion to) implements Command {}

    private static void requireBothOrNeither(IncarnationId incarnationId, long seq) {
        if (seq < 0 || incarnationId.isBare() != (seq == 0)) {
            throw new IllegalArgumentException("an incarnation requires a sequence number above 0, and vice versa: "
                    + incarnationId + " with sequence number " + seq);
        }
    }

    /** Epoch that an instance reports to hold. */
    public sealed interface ReportedEpoch {

        /** Not specified, which never ends a lease. */
        record Unspecified() implements ReportedEpoch {}

        /** None. The instance also promises to ignore all responses to check-ins that it created earlier. */
        record None() implements ReportedEpoch {}

        /**
         * This epoch.
         *
         * @param number as claimed; may never have been granted
         */
        record Claimed(long number) implements ReportedEpoch {
            public Claimed {
                if (number <= 0) {
                    throw new IllegalArgumentException("a claimed epoch must be above 0, not " + number);
                }
            }
        }

        /** The one instance of {@link Unspecified}. */
        ReportedEpoch UNSPECIFIED = new Unspecified();

        /** The one instance of {@link None}. */
        ReportedEpoch NONE = new None();

        /** Converts the number of the wire format: the claimed epoch, or 0 for none. */
        static ReportedEpoch of(long number) {
            return number == 0 ? NONE : new Claimed(number);
        }
    }
}
