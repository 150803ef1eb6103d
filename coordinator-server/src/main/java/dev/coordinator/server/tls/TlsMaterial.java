package dev.coordinator.server.tls;

import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.common.text.PemBlock;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/**
 * Certificates and key of a listener and the authorities that it trusts, validated when they were read.
 *
 * @param chain the listener's own certificate first
 * @param authorities may be empty
 */
record TlsMaterial(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    /** @throws ConfigurationException if any of it can't be used; reports the first reason */
    static TlsMaterial parse(TlsFiles sources, FileReader files, Instant now) throws ConfigurationException {
        ConfiguredFile file = sources.certificate();
        List<X509Certificate> certificates = PemParser.parseCertificates(file, read(file, files));
        PrivateKey key = PemParser.parsePrivateKey(
                sources.key(),
                read(sources.key(), files),
                certificates.stream()
                        .map(each -> each.getPublicKey().getAlgorithm())
                        .collect(Collectors.toSet()));
        X509Certificate own = certificates.stream()
                .filter(each -> isKeyPair(key, each.getPublicKey()))
                .findFirst()
                .orElseThrow(() -> new ConfigurationException(
                        sources.key(), "is not the key of the certificate in " + file.path()));
        List<X509Certificate> chain = chain(file, own, certificates);
        for (X509Certificate each : chain) {
            requireValid(file, each, now);
        }
        requireUsable(sources, own);
        if (sources.authorities().isEmpty()) {
            return new TlsMaterial(chain, key, List.of());
        }
        ConfiguredFile trusted = sources.authorities().get();
        List<X509Certificate> authorities = PemParser.parseCertificates(trusted, read(trusted, files));
        if (authorities.stream().allMatch(each -> each.getNotAfter().toInstant().isBefore(now))) {
            requireValid(trusted, authorities.get(0), now);
        }
        return new TlsMaterial(chain, key, authorities);
    }

    private static String read(ConfiguredFile file, FileReader files) throws ConfigurationException {
        try {
            return files.read(file.path(), StandardCharsets.ISO_8859_1);
        } catch (BoundedTextFile.UnreadableException e) {
            throw new ConfigurationException(file, e.why());
        }
    }

    /**
     * The certificates in the order that TLS requires, each followed by its issuer's. In files the order varies, and
     * some contain duplicates or roots that are not needed.
     */
    private static List<X509Certificate> chain(ConfiguredFile file, X509Certificate own, List<X509Certificate> all)
            throws ConfigurationException {
        List<X509Certificate> chain = new ArrayList<>(List.of(own));
        Optional<X509Certificate> issuer = issuer(own, all);
        while (issuer.isPresent() && !chain.contains(issuer.get())) {
            chain.add(issuer.get());
            issuer = issuer(issuer.get(), all);
        }
        X509Certificate last = chain.get(chain.size() - 1);
        boolean isWhole = last.getIssuerX500Principal().equals(last.getSubjectX500Principal());
        Set<X500Principal> subjects =
                chain.stream().map(X509Certificate::getSubjectX500Principal).collect(Collectors.toSet());
        for (X509Certificate each : all) {
            if (!isWhole && !subjects.contains(each.getSubjectX500Principal())) {
                throw new ConfigurationException(
                        file,
                        "contains a certificate of " + subject(each)
                                + " that is not part of the chain; the next one after "
                                + subject(last) + " must be of "
                                + last.getIssuerX500Principal().getName());
            }
        }
        return chain;
    }

    /** If several certificates have the issuer's name, the one whose key signed. */
    private static Optional<X509Certificate> issuer(X509Certificate issued, List<X509Certificate> all) {
        List<X509Certificate> named = all.stream()
                .filter(each -> each.getSubjectX500Principal().equals(issued.getIssuerX500Principal()))
                .toList();
        return named.stream()
                .filter(each -> hasSigned(each, issued))
                .findFirst()
                .or(() -> named.stream().findFirst());
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate issued) {
        try {
            issued.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    private static void requireUsable(TlsFiles sources, X509Certificate own) throws ConfigurationException {
        ConfiguredFile file = sources.certificate();
        if (!SubjectAlternativeNames.hasHost(own)) {
            throw new ConfigurationException(
                    file,
                    "has no host or address in its subject alternative names, which clients compare with the one that"
                            + " they connect to; they ignore the subject");
        }
        requireUse(file, own, SERVER_AUTH, "TLS servers");
        if (sources.role().isPresent()) {
            String role = sources.role().get();
            if (!SubjectAlternativeNames.hasUri(own, role)) {
                throw new ConfigurationException(
                        file, "is not the certificate of a node: URI:" + role + " is missing in its alternative names");
            }
            requireUse(file, own, CLIENT_AUTH, "TLS clients, which a node is too");
        }
    }

    private static void requireUse(ConfiguredFile file, X509Certificate own, String use, String whose)
            throws ConfigurationException {
        try {
            List<String> uses = own.getExtendedKeyUsage();
            if (uses != null && !uses.contains(use)) {
                throw new ConfigurationException(file, "has an extended key usage that excludes " + whose);
            }
        } catch (CertificateParsingException e) {
            throw new ConfigurationException(file, "its extended key usage can't be read: " + e.getMessage());
        }
    }

    private static void requireValid(ConfiguredFile file, X509Certificate certificate, Instant now)
            throws ConfigurationException {
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        if (now.isAfter(to)) {
            throw new ConfigurationException(file, "the certificate of " + subject(certificate) + " expired at " + to);
        }
        if (now.isBefore(from)) {
            throw new ConfigurationException(
                    file,
                    "the certificate of " + subject(certificate) + " is not valid before " + from + ", and it is " + now
                            + " now; check this machine's clock");
        }
    }

    static String subject(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }

    private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) {
        byte[] words = "one pair?".getBytes(StandardCharsets.US_ASCII);
        try {
            Signature signature = Signature.getInstance(algorithm(publicKey));
            signature.initSign(key);
            signature.update(words);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(words);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static String algorithm(PublicKey key) {
        return switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> key.getAlgorithm();
        };
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "Material[" + subject(certificate()) + "]";
    }

    /** Parser of certificates and private keys in PEM. Ignores text between the blocks. */
    static final class PemParser {

        private static final String CERTIFICATE = "CERTIFICATE";
        private static final String KEY = "PRIVATE KEY";
        private static final String REMEDY =
                "convert it to PKCS#8 without a password: `openssl pkcs8 -topk8 -nocrypt -in FILE -out NEW`";

        private PemParser() {}

        /** The certificates in their order; at least one. */
        static List<X509Certificate> parseCertificates(ConfiguredFile file, String text) throws ConfigurationException {
            List<X509Certificate> certificates = new ArrayList<>();
            for (PemBlock block : blocks(file, text)) {
                if (block.label().equals(CERTIFICATE)) {
                    certificates.add(certificate(file, bytes(file, block), certificates.size() + 1));
                }
            }
            if (certificates.isEmpty()) {
                throw new ConfigurationException(
                        file, "contains no certificate; it must be PEM, with -----BEGIN CERTIFICATE-----");
            }
            return List.copyOf(certificates);
        }

        /** @param algorithms of the public keys that the private key may belong to */
        static PrivateKey parsePrivateKey(ConfiguredFile file, String text, Set<String> algorithms)
                throws ConfigurationException {
            List<PemBlock> keys = blocks(file, text).stream()
                    .filter(block -> block.label().endsWith(KEY))
                    .toList();
            for (PemBlock block : keys) {
                if (block.label().equals(KEY)) {
                    return parsePrivateKey(file, algorithms, bytes(file, block));
                }
            }
            if (keys.stream().anyMatch(PemBlock::isEncrypted)) {
                throw new ConfigurationException(
                        file, "is encrypted, and a server can't ask for its password; " + REMEDY);
            }
            if (!keys.isEmpty()) {
                throw new ConfigurationException(
                        file, "is a key in the older format \"" + keys.get(0).label() + "\"; " + REMEDY);
            }
            throw new ConfigurationException(
                    file, "contains no key; it must be PEM, PKCS#8, with -----BEGIN PRIVATE KEY-----");
        }

        private static PrivateKey parsePrivateKey(ConfiguredFile file, Set<String> algorithms, byte[] bytes)
                throws ConfigurationException {
            for (String algorithm : algorithms) {
                try {
                    return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(bytes));
                } catch (GeneralSecurityException otherAlgorithm) {
                    // Try the next algorithm.
                }
            }
            throw new ConfigurationException(
                    file, "is not a key for the certificate, whose algorithm is " + String.join(" or ", algorithms));
        }

        private static X509Certificate certificate(ConfiguredFile file, byte[] bytes, int number)
                throws ConfigurationException {
            try {
                return (X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes));
            } catch (CertificateException e) {
                throw new ConfigurationException(
                        file, "its certificate number " + number + " can't be read: " + e.getMessage());
            }
        }

        private static byte[] bytes(ConfiguredFile file, PemBlock block) throws ConfigurationException {
            try {
                return block.bytes();
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException(file, String.valueOf(e.getMessage()));
            }
        }

        private static List<PemBlock> blocks(ConfiguredFile file, String text) throws ConfigurationException {
            try {
                return PemBlock.all(text);
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException(file, String.valueOf(e.getMessage()));
            }
        }
    }
}
