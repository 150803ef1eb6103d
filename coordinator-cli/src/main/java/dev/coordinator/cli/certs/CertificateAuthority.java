package dev.coordinator.cli.certs;

import com.google.common.base.Splitter;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** Certificate authority that issues the certificates of nodes and clients. All new keys are ECDSA on P-256. */
public record CertificateAuthority(X509Certificate certificate, PrivateKey key) {

    /** URI in the certificate of a node, which the server requires for {@code raft.tls}. */
    static final String RAFT_PEER = "urn:coordinator:raft-peer";

    /**
     * Prefix of the URI in a client certificate. The client's name follows, and the access file refers to the client by
     * this URI.
     */
    static final String CLIENT = "urn:coordinator:client:";

    /** Certificates are backdated, so that hosts whose clock is slightly behind accept a new one. */
    public static final Duration BACKDATING = Duration.ofMinutes(5);

    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    public record Issued(X509Certificate certificate, PrivateKey key) {}

    public static CertificateAuthority create(String name, Instant now, Duration valid) {
        KeyPair keys = newKeys();
        X500NameBuilder subject = new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, name);
        try {
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    subject.build(),
                    serial(),
                    Date.from(now.minus(BACKDATING)),
                    Date.from(now.plus(valid)),
                    subject.build(),
                    keys.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
            return new CertificateAuthority(signed(builder, keys), keys.getPrivate());
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("the authority could not be created", e);
        }
    }

    /** The last instant at which the authority, and so anything that it issues, is valid. */
    public Instant end() {
        return certificate.getNotAfter().toInstant();
    }

    public Issued issue(CertificateSubject certificateSubject, Instant now, Instant end) {
        return issue(certificateSubject, newKeys(), now, end);
    }

    /** Certifies a key that exists. */
    public Issued issue(CertificateSubject certificateSubject, KeyPair keys, Instant now, Instant end) {
        try {
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    certificate,
                    serial(),
                    Date.from(now.minus(BACKDATING)),
                    Date.from(end),
                    new X500NameBuilder(BCStyle.INSTANCE)
                            .addRDN(BCStyle.CN, certificateSubject.name())
                            .build(),
                    keys.getPublic());
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(uses(certificateSubject)))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            identifiers.createAuthorityKeyIdentifier(certificate))
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            identifiers.createSubjectKeyIdentifier(keys.getPublic()));
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names(certificateSubject)));
            return new Issued(signed(builder, new KeyPair(certificate.getPublicKey(), key)), keys.getPrivate());
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("the certificate could not be created", e);
        }
    }

    private static KeyPurposeId[] uses(CertificateSubject certificateSubject) {
        return certificateSubject.isNode()
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
    }

    private static GeneralName[] names(CertificateSubject certificateSubject) {
        List<GeneralName> names = new ArrayList<>();
        certificateSubject
                .hosts()
                .forEach(host -> names.add(
                        new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host)));
        names.add(new GeneralName(
                GeneralName.uniformResourceIdentifier,
                certificateSubject.isNode() ? RAFT_PEER : CLIENT + certificateSubject.name()));
        return names.toArray(GeneralName[]::new);
    }

    private static X509Certificate signed(X509v3CertificateBuilder builder, KeyPair by)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder(PemFile.signatureAlgorithm(by.getPublic()))
                        .build(by.getPrivate())));
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java does not support P-256", e);
        }
    }

    static BigInteger serial() {
        return new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
    }

    /**
     * Subject of a certificate: a node or a client.
     *
     * @param name common name of the subject, and name of its files
     * @param hosts host names and addresses of a node; empty for a client
     * @param isNode whether it may connect to the raft ports
     */
    public record CertificateSubject(String name, List<String> hosts, boolean isNode) {

        private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
        private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_*]([A-Za-z0-9._-]{0,251}[A-Za-z0-9_])?");
        private static final Pattern DIGITS = Pattern.compile("[0-9.]+");

        public CertificateSubject {
            // Clients compare a name without its last dot.
            hosts = hosts.stream()
                    .map(host -> host.replaceFirst("(?<=[^.])\\.$", ""))
                    .toList();
            if (!NAME.matcher(name).matches() || name.equals(CertificateDirectory.AUTHORITY)) {
                throw new IllegalArgumentException(
                        "'" + name + "' is not a valid certificate name: use 1 to 64 characters"
                                + " of [A-Za-z0-9._-], but not '" + CertificateDirectory.AUTHORITY + "'");
            }
            hosts.forEach(CertificateSubject::requireHost);
            if (isNode && hosts.isEmpty()) {
                throw new IllegalArgumentException(
                        "node '" + name + "' needs its host names or addresses: " + name + "=HOST,...");
            }
        }

        /** Parses {@code NAME=HOST,...}. */
        static CertificateSubject node(String text) {
            String[] parts = text.split("=", 2);
            List<String> hosts = parts.length < 2
                    ? List.of()
                    : Splitter.on(',').trimResults().splitToList(parts[1]);
            return new CertificateSubject(parts[0], hosts, true);
        }

        static CertificateSubject client(String name) {
            return new CertificateSubject(name, List.of(), false);
        }

        /** Whether a certificate would have this host as an IP address, and not as a name. */
        public static boolean isAddress(String host) {
            return IPAddress.isValid(host);
        }

        public static boolean isIpv6Address(String host) {
            return IPAddress.isValidIPv6(host);
        }

        private static void requireHost(String host) {
            boolean good = IPAddress.isValid(host)
                    || (HOST.matcher(host).matches() && !DIGITS.matcher(host).matches());
            if (!good) {
                throw new IllegalArgumentException("'" + host + "' is not a host name or address");
            }
        }
    }
}
