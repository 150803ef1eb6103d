package dev.coordinator.server.api;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.api.call.StateAccess.SigningContext;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.PublicKeyHolder;
import dev.coordinator.server.signing.SigningKeyStore;
import dev.coordinator.server.signing.TokenSigner;
import java.nio.file.Path;
import java.util.Optional;

/** Signing of fencing tokens on a node without a log: key updates apply at once. Has no key before {@link #publish}. */
public final class TestSigning implements AutoCloseable {

    private final PublicKeyHolder rosterHolder = new PublicKeyHolder();
    private volatile ClusterTime now = ClusterTime.ZERO;
    private final SigningKeyStore keys;
    private final TokenSigner signer;

    /** @param folder written to only by {@link #publish} */
    public TestSigning(Path folder) {
        keys = new SigningKeyStore(
                new NodeId("n1"),
                folder.resolve("signing-keys"),
                rosterHolder,
                () -> now,
                offered -> apply(new KeyUpdate.Proposed(offered)));
        signer = new TokenSigner("cluster-a", keys, outcome -> {});
    }

    public SigningContext signing() {
        return new SigningContext(signer, rosterHolder, () -> now, (update, callback) -> {
            apply(update);
            callback.applied(true);
        });
    }

    /** Creates and publishes its key. */
    public void publish() {
        keys.tick();
    }

    void pass(long millis) {
        now = now.plusMillis(millis);
    }

    private void apply(KeyUpdate update) {
        rosterHolder.applied(Optional.of(update), Roster.NONE, false, now);
    }

    @Override
    public void close() {
        signer.close();
    }
}
