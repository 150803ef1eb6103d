package dev.coordinator.cli.certs;

import com.google.common.hash.Hashing;
import dev.coordinator.common.text.RevokedTokens;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;

/** Access tokens, and the hashes by which an access file knows them. */
public final class AccessTokens {

    private static final int RANDOM_BYTES = 32;

    /** Prefix by which a leaked token can be recognized. */
    private static final String PREFIX = "coord_";

    private AccessTokens() {}

    public static String create() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /** The token's name among {@link RevokedTokens}. */
    public static String id(String token) {
        return RevokedTokens.idOf(hash(token));
    }

    public static String hash(String token) {
        return "sha256:" + Hashing.sha256().hashString(token, StandardCharsets.UTF_8);
    }
}
