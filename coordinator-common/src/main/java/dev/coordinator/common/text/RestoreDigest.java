package dev.coordinator.common.text;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The last part of a restored cluster's id. By it, each node verifies that it restores the same as the others. */
public final class RestoreDigest {

    private static final int BYTES = 8;

    private RestoreDigest() {}

    /**
     * Returns 16 hexadecimal digits.
     *
     * @param fingerprint SHA-256 of the backup file, in hexadecimal
     * @param createdMillis the time in the id
     */
    public static String of(String fingerprint, long createdMillis, long epochFloor, boolean unsafeNow) {
        String text = fingerprint + " " + createdMillis + " " + epochFloor + " " + unsafeNow;
        byte[] hash = Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asBytes();
        return HexFormat.of().formatHex(hash, 0, BYTES);
    }
}
