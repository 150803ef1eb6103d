package dev.coordinator.client.tls;

import io.grpc.ChannelCredentials;
import io.grpc.netty.NettySslContextChannelCredentials;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * TLS settings of a client.
 *
 * <pre>{@code
 * ClientTls tls = ClientTls.trusting(Path.of("ca.crt"))
 *         .showing(Path.of("client.crt"), Path.of("client.key")); // only if the cluster requires client certificates
 * }</pre>
 *
 * <p>Connections use TLS 1.3. The certificate of a node must be issued by a trusted CA and contain the host name or
 * address of the endpoint.
 *
 * <p>Files are in PEM format and read again for each new connection. So certificates can be replaced without a restart,
 * and existing connections continue. If a new file is invalid, the client logs a warning and uses the previous content.
 * Immutable.
 *
 * @param authorities file with the certificates of the trusted CAs; without it and {@code authoritiesPem}, the
 *     client trusts the CAs that this Java installation trusts
 * @param own client certificate for nodes that request one; empty if the client has none
 * @param authoritiesPem certificates of the trusted CAs as PEM text, in place of a file
 */
public record ClientTls(Optional<Path> authorities, Optional<Own> own, Optional<String> authoritiesPem) {

    public ClientTls {
        if (authorities.isPresent() && authoritiesPem.isPresent()) {
            throw new IllegalArgumentException("the trusted CAs come from a file or from a text, not from both");
        }
    }

    /** Creates settings whose trusted CAs are in a file, or are those of this Java installation. */
    public ClientTls(Optional<Path> authorities, Optional<Own> own) {
        this(authorities, own, Optional.empty());
    }

    /**
     * Client certificate with its key.
     *
     * @param certificate PEM file with the certificate and its intermediate certificates, in any order
     * @param key PEM file with the key in PKCS#8, PKCS#1 or SEC1, not encrypted
     */
    public record Own(Path certificate, Path key) {}

    /** Returns settings that trust only the CA certificates in this file. */
    public static ClientTls trusting(Path authorities) {
        return new ClientTls(Optional.of(authorities), Optional.empty());
    }

    /** Returns settings that trust only the CA certificates in this PEM text. */
    public static ClientTls trustingPem(String certificates) {
        return new ClientTls(Optional.empty(), Optional.empty(), Optional.of(certificates));
    }

    /** Returns settings that trust the CAs that this Java installation trusts. */
    public static ClientTls trustingThisJava() {
        return new ClientTls(Optional.empty(), Optional.empty());
    }

    /** Returns the same settings with a client certificate, for mutual TLS. */
    public ClientTls showing(Path certificate, Path key) {
        return new ClientTls(authorities, Optional.of(new Own(certificate, key)), authoritiesPem);
    }

    /**
     * Returns credentials for gRPC channels.
     *
     * @throws IllegalArgumentException if a file is missing or invalid; the message names the file and the reason
     */
    public ChannelCredentials credentials() {
        return NettySslContextChannelCredentials.create(new FileSslContext(this));
    }

    /**
     * Returns an {@link SSLContext} for other connections to nodes, such as those of {@link
     * java.net.http.HttpClient}. The files are read now, and not again.
     *
     * <p>Plain sockets don't verify host names by default. Enable that with {@link
     * javax.net.ssl.SSLParameters#setEndpointIdentificationAlgorithm}.
     *
     * @throws IllegalArgumentException if a file is missing or invalid; the message names the file and the reason
     */
    public SSLContext context() {
        return PemFileContents.read(this).sslContext(this);
    }
}
