package dev.coordinator.text.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reader of the certificates and private keys in a PEM file. It ignores text between the blocks.
 *
 * <p>The methods throw an {@link IllegalArgumentException} whose message continues the file's name.
 */
public final class PemFile {

    private static final String PKCS8 = "PRIVATE KEY";

    /** PKCS#8, PKCS#1 and SEC1, the preferred one first. */
    private static final List<String> KEY_LABELS = List.of(PKCS8, "RSA PRIVATE KEY", "EC PRIVATE KEY");

    private static final byte[] VERSION_0 = {2, 1, 0};
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int LONG_LENGTH = 0x80;

    private PemFile() {}

    /** The certificates in their order; at least one. */
    public static List<X509Certificate> certificates(String text) {
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemBlock block : PemBlock.all(text)) {
            if (block.label().equals("CERTIFICATE")) {
                try {
                    certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(block.bytes())));
                } catch (CertificateException e) {
                    throw new IllegalArgumentException(
                            "its certificate number " + (certificates.size() + 1) + " can't be read: " + e.getMessage(),
                            e);
                }
            }
        }
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException(
                    "contains no certificate; it must be PEM, with -----BEGIN CERTIFICATE-----");
        }
        return List.copyOf(certificates);
    }

    /** A private key with its certificate. */
    public record CertifiedKey(X509Certificate certificate, PrivateKey key) {

        /** Omits the key, which is secret. */
        @Override
        public String toString() {
            return "CertifiedKey[" + certificate.getSubjectX500Principal() + "]";
        }
    }

    /** The private key, in PKCS#8, PKCS#1 or SEC1, with the first of the certificates that it belongs to; empty if none. */
    public static Optional<CertifiedKey> keyOf(String text, List<X509Certificate> certificates) {
        PemBlock block = keyBlock(text);
        byte[] bytes = block.bytes();
        boolean isReadable = false;
        for (X509Certificate certificate : certificates) {
            PublicKey publicKey = certificate.getPublicKey();
            try {
                PrivateKey key = KeyFactory.getInstance(publicKey.getAlgorithm())
                        .generatePrivate(new PKCS8EncodedKeySpec(
                                block.label().equals(PKCS8) ? bytes : toPkcs8(bytes, publicKey)));
                isReadable = true;
                if (isKeyPair(key, publicKey)) {
                    return Optional.of(new CertifiedKey(certificate, key));
                }
            } catch (GeneralSecurityException otherAlgorithm) {
                // Try the next certificate.
            }
        }
        if (!isReadable) {
            throw new IllegalArgumentException("is not a key for the certificate, whose algorithm is "
                    + certificates.stream()
                            .map(each -> each.getPublicKey().getAlgorithm())
                            .distinct()
                            .collect(Collectors.joining(" or ")));
        }
        return Optional.empty();
    }

    private static PemBlock keyBlock(String text) {
        String remedy = "convert it to PKCS#8 without a password: `openssl pkcs8 -topk8 -nocrypt -in FILE -out NEW`";
        List<PemBlock> keys = PemBlock.all(text).stream()
                .filter(block -> block.label().endsWith(PKCS8))
                .toList();
        return keys.stream()
                .filter(block -> KEY_LABELS.contains(block.label()) && !block.isEncrypted())
                .min(Comparator.comparingInt(block -> KEY_LABELS.indexOf(block.label())))
                .orElseThrow(() -> {
                    if (keys.stream().anyMatch(PemBlock::isEncrypted)) {
                        return new IllegalArgumentException(
                                "is encrypted, and there is no way to give its password; " + remedy);
                    }
                    return new IllegalArgumentException(
                            keys.isEmpty()
                                    ? "contains no key; it must be PEM, PKCS#8, PKCS#1 or SEC1, such as -----BEGIN PRIVATE KEY-----"
                                    : "is a key in the format \""
                                            + keys.getFirst().label() + "\", which is not supported; " + remedy);
                });
    }

    /**
     * Wraps a PKCS#1 or SEC1 key for Java, which reads only PKCS#8 (RFC 5208): a version, the algorithm, and that key.
     * The encoding of the public key begins with the same algorithm.
     */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] encoded = publicKey.getEncoded();
        int start = (encoded[1] & LONG_LENGTH) == 0 ? 2 : 2 + (encoded[1] & (LONG_LENGTH - 1));
        byte[] algorithm = Arrays.copyOfRange(encoded, start, start + 2 + Byte.toUnsignedInt(encoded[start + 1]));
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length | 1) + Byte.SIZE - 1) / Byte.SIZE;
        if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH | lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >>> (i * Byte.SIZE));
        }
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** Name of the signature algorithm for a key, as {@link Signature} knows it. */
    public static String signatureAlgorithm(PublicKey key) {
        return Map.of("EC", "SHA256withECDSA", "RSA", "SHA256withRSA")
                .getOrDefault(key.getAlgorithm(), key.getAlgorithm());
    }

    private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        byte[] words = "one pair?".getBytes(StandardCharsets.US_ASCII);
        Signature signature = Signature.getInstance(signatureAlgorithm(publicKey));
        signature.initSign(key);
        signature.update(words);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(words);
        return signature.verify(signed);
    }
}
