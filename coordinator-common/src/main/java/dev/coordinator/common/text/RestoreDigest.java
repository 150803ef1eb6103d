package dev.coordinator.common.text;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, BYTES);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }
}
