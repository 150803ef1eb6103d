package dev.coordinator.client.tls;

import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.text.internal.PemFile;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Key manager for a single client certificate. Presents it to every server that supports its type of key and trusts one
 * of its issuers. Logs why a server can't use it, because the server sees only a client without a certificate.
 *
 * <p>Replaces the JDK's key manager, which requires a key store: that would encrypt the key with a password from the
 * same memory and decrypt it again, 10000 rounds each, which takes a fifth of the run time of a coordctl command.
 */
final class SingleKeyManager extends X509ExtendedKeyManager {

    private static final Logger LOG = System.getLogger(SingleKeyManager.class.getName());
    private static final String ALIAS = "own";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USE = "2.5.29.37.0";

    private final KeyAndChain identity;
    private final Set<String> loggedProblems = ConcurrentHashMap.newKeySet();

    SingleKeyManager(KeyAndChain identity) {
        this.identity = identity;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return choose(keyTypes, issuers, engine == null ? null : engine.getHandshakeSession());
    }

    private @Nullable String choose(String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLSession handshake) {
        if (handshake instanceof ExtendedSSLSession server) {
            findProblem(List.of(server.getPeerSupportedSignatureAlgorithms()), issuers)
                    .filter(loggedProblems::add)
                    .ifPresent(why -> LOG.log(
                            Level.WARNING,
                            "The node can''t use the client certificate of {0}: {1}",
                            identity.chain()
                                    .getFirst()
                                    .getSubjectX500Principal()
                                    .getName(),
                            why));
        }
        return Arrays.asList(keyTypes).contains(identity.key().getAlgorithm()) && isTrustedBy(issuers) ? ALIAS : null;
    }

    /**
     * Why a server can't use the certificate, as far as its request shows.
     *
     * @param signatures that the server accepts. The types of keys don't tell, because they lack the curve
     */
    private Optional<String> findProblem(List<String> signatures, Principal @Nullable [] issuers) {
        if (identity.key() instanceof EdECKey key
                && lacks(signatures, key.getParams().getName())) {
            return Optional.of(unacceptedKey(key.getParams().getName()));
        }
        if (identity.key() instanceof ECKey key) {
            int bits = key.getParams().getOrder().bitLength();
            if (lacks(signatures, "SHA" + Math.min(bits, 512) + "withECDSA")) {
                return Optional.of(unacceptedKey("P-" + bits));
            }
        }
        if (!isTrustedBy(issuers)) {
            return Optional.of("the node doesn't trust its issuer "
                    + identity.chain().getFirst().getIssuerX500Principal().getName()
                    + ". Append any intermediate certificates to its file, or add the authority to api.tls.client_ca");
        }
        return isForClients() ? Optional.empty() : Optional.of("its extended key usage excludes TLS clients");
    }

    private static boolean lacks(List<String> signatures, String signature) {
        return !signatures.isEmpty() && signatures.stream().noneMatch(signature::equalsIgnoreCase);
    }

    private static String unacceptedKey(String type) {
        return "the node doesn't accept its type of key, " + type
                + ". Use an RSA, P-256 or P-384 key, or let the node use the JDK's TLS; see docs/operate/tls.md";
    }

    private boolean isForClients() {
        try {
            List<String> uses = identity.chain().getFirst().getExtendedKeyUsage();
            return uses == null || uses.contains(CLIENT_AUTH) || uses.contains(ANY_USE);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    /** A server that names no issuers accepts any. */
    private boolean isTrustedBy(Principal @Nullable [] issuers) {
        if (issuers == null || issuers.length == 0) {
            return true;
        }
        List<Principal> trusted = Arrays.asList(issuers);
        return identity.chain().stream()
                .map(X509Certificate::getIssuerX500Principal)
                .anyMatch(trusted::contains);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return choose(keyTypes, issuers, socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        String alias = chooseEngineClientAlias(new String[] {keyType}, issuers, null);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return alias.equals(ALIAS) ? identity.chain().toArray(X509Certificate[]::new) : null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return alias.equals(ALIAS) ? identity.key() : null;
    }

    /** Not used by clients. */
    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    /** Not used by clients. */
    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    /**
     * Certificate chain with its private key. Verifies that the two match, because TLS detects a mismatch late and reports
     * it unclearly.
     *
     * @param chain starts with the client's own certificate
     */
    record KeyAndChain(List<X509Certificate> chain, PrivateKey key) {

        /** The certificate of the key may be anywhere in the file. */
        static KeyAndChain read(ClientTls.Own own, String certificate, String key) {
            List<X509Certificate> chain =
                    new ArrayList<>(TextFiles.parse(own.certificate(), () -> PemFile.certificates(certificate)));
            PemFile.CertifiedKey pair = TextFiles.parse(own.key(), () -> PemFile.keyOf(key, chain))
                    .orElseThrow(() -> new IllegalArgumentException(
                            own.key() + ": this key doesn't belong to the certificate in " + own.certificate()));
            chain.remove(pair.certificate());
            chain.addFirst(pair.certificate());
            return new KeyAndChain(List.copyOf(chain), pair.key());
        }

        /** Omits the key, which is secret. */
        @Override
        public String toString() {
            return "KeyAndChain[" + chain.getFirst().getSubjectX500Principal() + "]";
        }
    }
}
