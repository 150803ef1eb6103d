package dev.coordinator.client.tls;

import dev.coordinator.client.tls.PemFileContents.PemCertificates;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Key manager for a single client certificate. Presents it to every server that supports its type of key and trusts one
 * of its issuers.
 *
 * <p>Replaces the JDK's key manager, which requires a key store: that would encrypt the key with a password from the
 * same memory and decrypt it again, 10000 rounds each, which takes a fifth of the run time of a coordctl command.
 */
final class SingleKeyManager extends X509ExtendedKeyManager {

    private static final String ALIAS = "own";

    private final KeyAndChain identity;

    SingleKeyManager(KeyAndChain identity) {
        this.identity = identity;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return Arrays.asList(keyTypes).contains(identity.key().getAlgorithm()) && isTrustedBy(issuers) ? ALIAS : null;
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
        return chooseEngineClientAlias(keyTypes, issuers, null);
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

        static KeyAndChain read(ClientTls.Own own, String certificate, String key) {
            List<X509Certificate> chain = PemCertificates.read(own.certificate(), certificate);
            PublicKey publicKey = chain.get(0).getPublicKey();
            byte[] encoded = encoded(own, key, publicKey);
            try {
                PrivateKey pair = KeyFactory.getInstance(publicKey.getAlgorithm())
                        .generatePrivate(new PKCS8EncodedKeySpec(encoded));
                if (isKeyPair(pair, publicKey)) {
                    return new KeyAndChain(chain, pair);
                }
            } catch (GeneralSecurityException | IllegalArgumentException ofAnotherKind) {
                throw mismatch(own, ofAnotherKind);
            }
            throw mismatch(own, null);
        }

        private static byte[] encoded(ClientTls.Own own, String key, PublicKey publicKey) {
            Optional<byte[]> encoded;
            try {
                encoded = PemPrivateKey.pkcs8(key, publicKey);
            } catch (IllegalArgumentException damaged) {
                throw mismatch(own, damaged);
            }
            return encoded.orElseThrow(() -> new IllegalArgumentException(own.key()
                    + ": contains no unencrypted PKCS#8, PKCS#1 or SEC1 key in PEM (-----BEGIN PRIVATE KEY-----). Convert it with"
                    + " `openssl pkcs8 -topk8 -nocrypt`"));
        }

        private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
            byte[] sample = "one pair?".getBytes(StandardCharsets.US_ASCII);
            Signature signature = Signature.getInstance(
                    switch (publicKey.getAlgorithm()) {
                        case "EC" -> "SHA256withECDSA";
                        case "RSA" -> "SHA256withRSA";
                        default -> publicKey.getAlgorithm();
                    });
            signature.initSign(key);
            signature.update(sample);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(sample);
            return signature.verify(signed);
        }

        private static IllegalArgumentException mismatch(ClientTls.Own own, @Nullable Exception reason) {
            return new IllegalArgumentException(
                    own.key() + ": this key doesn't belong to the certificate in " + own.certificate(), reason);
        }

        /** Omits the key, which is secret. */
        @Override
        public String toString() {
            return "KeyAndChain[" + chain.get(0).getSubjectX500Principal() + "]";
        }
    }
}
