package dev.coordinator.lease;

import java.util.List;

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
            boolean mayCreatePool)
            implements Command {

        /** Maximum number of superseded incarnations in a check-in. */
        public static final int MAX_SUPERSEDED = 16;

        public CheckIn {
            supersedes = List.copyOf(supersedes);
            requireBothOrNeither(incarnation, seq);
        }
    }

    /** Short check-in that repeats the attributes of the last full one under this handle. */
    record Renewal(RenewalHandle renewalHandle, long seq, ReportedEpoch reportedEpoch) implements Command {}

    /** Ends one incarnation of an instance. */
    record Leave(PoolName pool, InstanceId instance, IncarnationId incarnation, long seq) implements Command {
        public Leave {
            requireBothOrNeither(incarnation, seq);
        }
    }

    /** Read barrier. Changes nothing; once it is applied, every earlier command is applied too. */
    record Barrier() implements Command {}

    /** Changes the settings of a pool. Creates the pool if it does not exist. */
    record SetPoolSettings(PoolName pool, SettingsOverrides overrides, Requester requester) implements Command {}

    /** Runs an operation on an existing pool. */
    record Operate(PoolName pool, Operation operation, Requester requester) implements Command {}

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
