package dev.coordinator.common.text;

import dev.coordinator.text.internal.PemFile;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;

/**
 * Signature of a revision of {@code coordctl setup}, made with the key of the cluster's CA. Every node has that CA's
 * certificate already, so it needs no further key to verify one.
 */
public final class RevisionSignature {

    /** Precedes the signed bytes, so that they can never be a certificate, which the same key signs. */
    private static final byte[] PURPOSE = "coordinator setup revision 1\n".getBytes(StandardCharsets.US_ASCII);

    private RevisionSignature() {}

    public static byte[] sign(byte[] revision, X509Certificate ca, PrivateKey key) throws GeneralSecurityException {
        Signature signer = Signature.getInstance(PemFile.signatureAlgorithm(ca.getPublicKey()));
        signer.initSign(key);
        signer.update(PURPOSE);
        signer.update(revision);
        return signer.sign();
    }

    public static boolean isValid(byte[] revision, byte[] signature, X509Certificate ca) {
        try {
            Signature verifier = Signature.getInstance(PemFile.signatureAlgorithm(ca.getPublicKey()));
            verifier.initVerify(ca.getPublicKey());
            verifier.update(PURPOSE);
            verifier.update(revision);
            return verifier.verify(signature);
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            return false;
        }
    }
}
