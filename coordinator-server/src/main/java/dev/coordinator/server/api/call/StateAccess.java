package dev.coordinator.server.api.call;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.UpdateCallback;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.PublicKeyHolder;
import dev.coordinator.server.signing.TokenSigner;
import java.util.function.Supplier;

/**
 * Access of the API to the replicated state.
 *
 * @param commandSubmitter accepts commands
 * @param stateReader of the state
 * @param status of the log at this node
 * @param signingContext keys and signer for fencing tokens
 */
public record StateAccess(
        CommandSubmitter commandSubmitter,
        StateReader stateReader,
        Supplier<LogStatus> status,
        SigningContext signingContext) {

    /**
     * What the API needs to issue fencing tokens and to manage their keys.
     *
     * @param clock cluster time, as known to this node
     * @param log accepts key updates, if this node leads
     */
    public record SigningContext(
            TokenSigner signer, PublicKeyHolder publicKeys, Supplier<ClusterTime> clock, KeyLog log) {

        /** Proposes key updates to the log. */
        @FunctionalInterface
        public interface KeyLog {
            /** Has the update committed, if this node leads. */
            void propose(KeyUpdate update, UpdateCallback completion);
        }
    }
}
