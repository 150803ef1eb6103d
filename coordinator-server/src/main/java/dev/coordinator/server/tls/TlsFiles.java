package dev.coordinator.server.tls;

import dev.coordinator.server.config.NodeConfiguration.ApiTls;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.config.NodeConfiguration.RaftTls;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Files and requirements of a listener's TLS.
 *
 * @param listener its name in messages and in the node's status: {@code api}, {@code raft}
 * @param certificate PEM; the listener's own certificate, then the intermediate ones
 * @param key PEM, not encrypted
 * @param authorities the trusted authorities, PEM; may contain several, for the transition from one to the next
 * @param role that both sides must have, as a URI in the subject alternative names; empty: none
 */
public record TlsFiles(
        String listener,
        ConfiguredFile certificate,
        ConfiguredFile key,
        Optional<ConfiguredFile> authorities,
        ClientAuth clientAuth,
        Optional<String> role) {

    public TlsFiles {
        if (clientAuth != ClientAuth.NONE && authorities.isEmpty()) {
            throw new IllegalArgumentException(listener + ": without authorities certificates can't be verified");
        }
    }

    /** Files of the API's listeners; empty: they don't use TLS. */
    public static Optional<TlsFiles> of(ApiTls tls) {
        return tls.certificate()
                .map(certificate -> new TlsFiles(
                        "api",
                        new ConfiguredFile("api.tls.certificate", certificate),
                        new ConfiguredFile("api.tls.key", tls.key().orElseThrow()),
                        tls.clientCa().map(path -> new ConfiguredFile("api.tls.client_ca", path)),
                        tls.clientAuth(),
                        Optional.empty()));
    }

    /** Files of the connections between nodes; empty: they don't use TLS. */
    public static Optional<TlsFiles> of(RaftTls tls) {
        return tls.certificate()
                .map(certificate -> new TlsFiles(
                        "raft",
                        new ConfiguredFile("raft.tls.certificate", certificate),
                        new ConfiguredFile("raft.tls.key", tls.key().orElseThrow()),
                        tls.ca().map(path -> new ConfiguredFile("raft.tls.ca", path)),
                        ClientAuth.REQUIRED,
                        Optional.of(CertificateRoles.RAFT_PEER)));
    }

    /**
     * A file and the configuration key that names it, because messages must state both.
     *
     * @param setting as written in the configuration: {@code api.tls.key}
     */
    public record ConfiguredFile(String setting, Path path) {

        @Override
        public String toString() {
            return setting + ": " + path;
        }
    }
}
