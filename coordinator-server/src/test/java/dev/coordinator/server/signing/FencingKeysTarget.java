package dev.coordinator.server.signing;

import dev.coordinator.client.resource.FencingVerifier;
import dev.coordinator.client.resource.TokenRefusedException;
import dev.coordinator.client.resource.VerificationKeys;
import dev.coordinator.server.fuzz.FuzzTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;

/** Fuzz target for key sets that a resource downloads, possibly from a server that impersonates a node. */
public final class FencingKeysTarget implements FuzzTarget {

    private final String token;

    public FencingKeysTarget() {
        try {
            token = FixedSigner.token();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean accepts(byte[] input) {
        VerificationKeys keys = VerificationKeys.from(() -> new String(input, StandardCharsets.UTF_8));
        try {
            FencingVerifier.of(FixedSigner.CLUSTER, FixedSigner.AUDIENCE, keys).verify(FixedSigner.POOL, token);
            return true;
        } catch (IOException | TokenRefusedException refused) {
            return false;
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(FixedSigner.keys().getBytes(StandardCharsets.UTF_8));
    }
}
