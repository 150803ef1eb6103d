package dev.coordinator.server.auth;

import com.nimbusds.jose.JOSEException;
import dev.coordinator.server.fuzz.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Fuzz target for key files by which tokens are verified. */
public final class KeysTarget implements FuzzTarget {

    @Override
    public boolean accepts(byte[] input) {
        try {
            IssuerKeys.parse(new String(input, StandardCharsets.UTF_8));
            return true;
        } catch (IllegalArgumentException rejected) {
            return false;
        }
    }

    @Override
    public List<byte[]> seeds() throws JOSEException {
        return List.of(
                FixedTokenIssuer.keys(Path.of("k")).getBytes(StandardCharsets.UTF_8),
                FixedTokenIssuer.pem().getBytes(StandardCharsets.UTF_8));
    }
}
