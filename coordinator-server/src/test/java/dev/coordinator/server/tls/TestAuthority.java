package dev.coordinator.server.tls;

import dev.coordinator.common.text.RevisionSignature;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Certificate authority of a test. */
public final class TestAuthority {

    /** Start of the default validity, which covers both the clock of a test and that of the machine. */
    public static final Instant VALID_FROM = Instant.parse("2020-01-01T00:00:00Z");

    public static final Instant VALID_TO = Instant.parse("2120-01-01T00:00:00Z");

    private static final AtomicLong SERIAL = new AtomicLong(1);

    private final X500Name name;
    private final KeyPair keys = newKeys();
    private final String certificate;

    public TestAuthority(String name) {
        this.name = new X500Name("CN=" + name);

        certificate = pem("CERTIFICATE", signed(builder(this.name, keys, VALID_FROM, VALID_TO), true, List.of()));
    }

    private TestAuthority(String name, TestAuthority issuer) {
        this.name = new X500Name("CN=" + name);

        certificate = pem(
                "CERTIFICATE", issuer.signed(issuer.builder(this.name, keys, VALID_FROM, VALID_TO), true, List.of()));
    }

    /** Intermediate authority with a certificate from this one. */
    TestAuthority intermediate(String common) {
        return new TestAuthority(common, this);
    }

    /** Another certificate for the name and key of this authority, which may be its own issuer. */
    public String certifiedBy(TestAuthority issuer, Instant from, Instant to) {
        return pem("CERTIFICATE", issuer.signed(issuer.builder(name, keys, from, to), true, List.of()));
    }

    /** Writes its own certificate to a file. */
    public Path writeTo(Path folder, String file) {
        return write(folder.resolve(file), certificate);
    }

    public String certificate() {
        return certificate;
    }

    /** Signs as the folder of {@code coordctl setup} does. */
    public byte[] signRevision(byte[] revision) {
        try {
            return RevisionSignature.sign(
                    revision, PemFile.certificates(certificate).get(0), keys.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Certificate for a node on this machine, with its host name and address. */
    public Leaf node(String common) {
        return leaf(common)
                .names(GeneralName.dNSName, "localhost")
                .names(GeneralName.iPAddress, "127.0.0.1")
                .names(GeneralName.uniformResourceIdentifier, CertificateRoles.RAFT_PEER);
    }

    /** Certificate without names or roles yet. */
    public Leaf leaf(String common) {
        return new Leaf(common);
    }

    /** Certificate to be issued. */
    public final class Leaf {

        private final String common;
        private final List<GeneralName> names = new ArrayList<>();
        private KeyPair own = newKeys();
        private Instant from = VALID_FROM;
        private Instant to = VALID_TO;
        private KeyPurposeId[] uses = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};

        private Leaf(String common) {
            this.common = common;
        }

        /** Adds names. The constants of {@link GeneralName} define {@code kind}. */
        public Leaf names(int kind, String... more) {
            for (String each : more) {
                names.add(new GeneralName(kind, each));
            }
            return this;
        }

        public Leaf valid(Instant first, Instant last) {
            from = first;
            to = last;
            return this;
        }

        Leaf rsa() {
            own = newKeys("RSA", new RSAKeyGenParameterSpec(2048, RSAKeyGenParameterSpec.F4));
            return this;
        }

        /** BoringSSL rejects such a key when it parses it. */
        public Leaf rsaWithLargeExponent() {
            own = newKeys(
                    "RSA",
                    new RSAKeyGenParameterSpec(
                            2048, BigInteger.ONE.shiftLeft(40).nextProbablePrime()));
            return this;
        }

        public Leaf p521() {
            own = newKeys("EC", new ECGenParameterSpec("secp521r1"));
            return this;
        }

        public Leaf ed25519() {
            own = newKeys("Ed25519", NamedParameterSpec.ED25519);
            return this;
        }

        public Leaf onlyFor(KeyPurposeId use) {
            uses = new KeyPurposeId[] {use};
            return this;
        }

        String certificate() {
            List<Extended> more = new ArrayList<>();
            if (!names.isEmpty()) {
                more.add(new Extended(
                        Extension.subjectAlternativeName, new GeneralNames(names.toArray(GeneralName[]::new))));
            }
            more.add(new Extended(Extension.extendedKeyUsage, new ExtendedKeyUsage(uses)));
            return pem("CERTIFICATE", signed(builder(new X500Name("CN=" + common), own, from, to), false, more));
        }

        String key() {
            return pem("PRIVATE KEY", own.getPrivate().getEncoded());
        }

        /** The key in PKCS#1 or SEC1. */
        String traditionalKey() throws IOException {
            byte[] bare = PrivateKeyInfo.getInstance(own.getPrivate().getEncoded())
                    .parsePrivateKey()
                    .toASN1Primitive()
                    .getEncoded();
            return pem(own.getPrivate().getAlgorithm() + " PRIVATE KEY", bare);
        }

        /** Writes {@code file.crt} and {@code file.key}. */
        public Leaf writeTo(Path folder, String file) {
            write(folder.resolve(file + ".crt"), certificate());
            write(folder.resolve(file + ".key"), key());
            return this;
        }
    }

    private record Extended(org.bouncycastle.asn1.ASN1ObjectIdentifier id, org.bouncycastle.asn1.ASN1Encodable value) {}

    private JcaX509v3CertificateBuilder builder(X500Name subject, KeyPair own, Instant from, Instant to) {
        return new JcaX509v3CertificateBuilder(
                name,
                BigInteger.valueOf(SERIAL.getAndIncrement()),
                Date.from(from),
                Date.from(to),
                subject,
                own.getPublic());
    }

    private byte[] signed(X509v3CertificateBuilder builder, boolean authority, List<Extended> more) {
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(authority));
            for (Extended each : more) {
                builder.addExtension(each.id(), false, each.value());
            }
            return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                    .getEncoded();
        } catch (IOException | OperatorCreationException e) {
            throw new AssertionError(e);
        }
    }

    private static KeyPair newKeys() {
        return newKeys("EC", new ECGenParameterSpec("secp256r1"));
    }

    private static KeyPair newKeys(String algorithm, AlgorithmParameterSpec parameters) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(parameters);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    static String pem(String label, byte[] bytes) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes) + "\n-----END " + label
                + "-----\n";
    }

    private static Path write(Path file, String text) {
        try {
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
