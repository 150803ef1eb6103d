package dev.coordinator.server.auth;

import com.google.common.net.InetAddresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Source of an issuer's public keys, as the access file states it. */
sealed interface KeySetSource {

    /** Keys from a file. */
    record KeyFile(IssuerKeys keys) implements KeySetSource {}

    /**
     * Keys that the node fetches.
     *
     * @param authorities PEM; empty: Java's authorities
     * @param tokenFile contains a bearer token for the request, and is read for each
     * @param refresh time between fetches
     */
    record KeyUrl(String issuer, URI url, Optional<String> authorities, Optional<Path> tokenFile, Duration refresh)
            implements KeySetSource {

        static boolean isUrl(String text) {
            return text.matches("(?i)https?://.*");
        }

        /** @throws IllegalArgumentException if the URL can't be used; says what is allowed */
        static URI parseUrl(String text) {
            URI url;
            try {
                url = new URI(text);
            } catch (URISyntaxException e) {
                throw new IllegalArgumentException("must be a file or a valid URL", e);
            }
            if (url.getHost() == null || url.getRawUserInfo() != null || url.getPort() > 0xFFFF) {
                throw new IllegalArgumentException("must be a URL with a valid host and port, and without a user");
            }
            if (!url.getScheme().equals("https") && !(url.getScheme().equals("http") && isLoopback(url.getHost()))) {
                throw new IllegalArgumentException(
                        "must be https, or http to this machine: changed keys would let an attacker act as any caller");
            }
            return url;
        }

        private static boolean isLoopback(String host) {
            return host.equalsIgnoreCase("localhost")
                    || (InetAddresses.isUriInetAddress(host)
                            && InetAddresses.forUriString(host).isLoopbackAddress());
        }
    }
}
