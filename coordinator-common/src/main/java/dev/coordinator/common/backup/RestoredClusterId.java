package dev.coordinator.common.backup;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Id of a restored cluster. It is in every node's configuration, and so makes sure that all nodes restore the same.
 *
 * <p>As text {@code restored-1795451340123-9f86d081884c7d65}.
 *
 * @param createdMillis wall-clock time of its creation; the state is recovered as of then
 * @param digest digest of the backup file and the options; 16 hexadecimal digits
 */
public record RestoredClusterId(long createdMillis, String digest) {

    private static final int DIGEST_BYTES = 8;
    private static final Pattern SHAPE = Pattern.compile("restored-(\\d{1,16})-([0-9a-f]{16})");

    /** The id for a backup file whose SHA-256 is {@code fingerprint}, in hexadecimal. */
    public static RestoredClusterId of(String fingerprint, long createdMillis, long epochFloor, boolean unsafeNow) {
        String text = fingerprint + " " + createdMillis + " " + epochFloor + " " + unsafeNow;
        byte[] hash = Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asBytes();
        return new RestoredClusterId(createdMillis, HexFormat.of().formatHex(hash, 0, DIGEST_BYTES));
    }

    /** Reads the format of {@link #text}; empty for any other id. */
    public static Optional<RestoredClusterId> parse(String clusterId) {
        Matcher parts = SHAPE.matcher(clusterId);
        return parts.matches()
                ? Optional.of(new RestoredClusterId(Long.parseLong(parts.group(1)), parts.group(2)))
                : Optional.empty();
    }

    public String text() {
        return "restored-" + createdMillis + "-" + digest;
    }
}
