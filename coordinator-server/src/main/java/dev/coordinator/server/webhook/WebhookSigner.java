package dev.coordinator.server.webhook;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Signer with all configured secrets, newest first. Each message has a signature by every secret, so that the receiver
 * can replace one without a gap.
 */
record WebhookSigner(List<WebhookSecret> webhookSecrets) {

    WebhookSigner {
        webhookSecrets = List.copyOf(webhookSecrets);
    }

    /** One signature by each secret, separated by spaces. */
    String signatures(String id, long timestampSeconds, String body) {
        String signed = id + "." + timestampSeconds + "." + body;
        return webhookSecrets.stream()
                .map(webhookSecret -> webhookSecret.sign(signed))
                .collect(Collectors.joining(" "));
    }

    /** Ids of the secrets, in the order of the signatures. */
    String keyIds() {
        return webhookSecrets.stream().map(WebhookSecret::id).collect(Collectors.joining(" "));
    }

    /** Shared secret that signs the messages to a receiver. */
    static final class WebhookSecret {

        private static final Pattern SHAPE = Pattern.compile("whsec_((?:[A-Za-z0-9+/]{64,76}\\s+)?[A-Za-z0-9+/]+=*)");
        private static final int MIN_BYTES = 24;
        private static final int MAX_BYTES = 64;
        private static final int ID_BYTES = 4;

        private final HashFunction hmac;
        private final String id;

        private WebhookSecret(byte[] bytes) {
            hmac = Hashing.hmacSha256(bytes);
            id = HexFormat.of().formatHex(Hashing.sha256().hashBytes(bytes).asBytes(), 0, ID_BYTES);
        }

        /**
         * Parses {@code whsec_} and the base64 of 24 to 64 random bytes; empty if the text is anything else.
         * {@code openssl} breaks the line after 64 characters, {@code base64} after 76.
         */
        static Optional<WebhookSecret> parse(String text) {
            Matcher matcher = SHAPE.matcher(text.strip());
            if (!matcher.matches()) {
                return Optional.empty();
            }
            try {
                byte[] bytes = Base64.getDecoder().decode(matcher.group(1).replaceAll("\\s", ""));
                return bytes.length < MIN_BYTES || bytes.length > MAX_BYTES
                        ? Optional.empty()
                        : Optional.of(new WebhookSecret(bytes));
            } catch (IllegalArgumentException notBase64) {
                return Optional.empty();
            }
        }

        /** Identifies the secret without revealing it: the first four bytes of its SHA-256, in hexadecimal. */
        String id() {
            return id;
        }

        /** Returns {@code v1,} and the base64 of the HMAC-SHA256 of {@code text}. */
        String sign(String text) {
            byte[] signature = hmac.hashString(text, StandardCharsets.UTF_8).asBytes();
            return "v1," + Base64.getEncoder().encodeToString(signature);
        }

        /** Without the key. */
        @Override
        public String toString() {
            return "Secret[" + id + "]";
        }
    }
}
