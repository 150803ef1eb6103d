package dev.coordinator.server.signing;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.signing.SigningKeyStore.SigningKey;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Fuzz target for single lines of the signing key file. The rest of the file is protected by a checksum. */
public final class SigningKeysTarget implements FuzzTarget {

    @Override
    public boolean accepts(byte[] input) {
        String line = new String(input, StandardCharsets.US_ASCII);
        try {
            SigningKey key = SigningKey.parse(line);
            require(
                    SigningKey.parse(key.toText()).verification().equals(key.verification()),
                    "a key is written as another");
            return true;
        } catch (IllegalArgumentException refused) {
            require(
                    !String.valueOf(refused.getMessage()).contains(line) || line.length() < 3,
                    "a refusal tells the key");
            return false;
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(FixedSigner.LINE.getBytes(StandardCharsets.US_ASCII));
    }
}
