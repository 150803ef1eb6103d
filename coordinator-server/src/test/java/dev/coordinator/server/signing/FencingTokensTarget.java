package dev.coordinator.server.signing;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.client.resource.FencingToken;
import dev.coordinator.client.resource.FencingVerifier;
import dev.coordinator.client.resource.TokenRefusedException;
import dev.coordinator.client.resource.VerificationKeys;
import dev.coordinator.server.fuzz.FuzzTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;

/** Fuzz target for fencing tokens. No change to a token may leave it valid with other contents. */
public final class FencingTokensTarget implements FuzzTarget {

    private final FencingVerifier verifier =
            FencingVerifier.of(FixedSigner.CLUSTER, FixedSigner.AUDIENCE, VerificationKeys.from(FixedSigner::keys));

    @Override
    public boolean accepts(byte[] input) throws IOException {
        try {
            FencingToken token = verifier.verify(FixedSigner.POOL, new String(input, StandardCharsets.ISO_8859_1));
            require(token.epoch() == FixedSigner.EPOCH, "an epoch is accepted that was never signed");
            return true;
        } catch (TokenRefusedException refused) {
            return false;
        }
    }

    @Override
    public List<byte[]> seeds() throws GeneralSecurityException {
        return List.of(FixedSigner.token().getBytes(StandardCharsets.ISO_8859_1));
    }
}
