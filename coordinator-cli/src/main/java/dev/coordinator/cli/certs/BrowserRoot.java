package dev.coordinator.cli.certs;

import dev.coordinator.cli.certs.CertificateAuthority.CertificateSubject;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Second root certificate of a CA, for browsers. It has the CA's name and key, so the nodes' certificates lead to it. But
 * it vouches only for web servers at the nodes' hosts (RFC 5280, 4.2.1.10), whatever that key signs.
 */
final class BrowserRoot {

    private final X509CertificateHolder ca;
    private final NameConstraints constraints;

    /** @param hosts the names and addresses in the nodes' certificates */
    BrowserRoot(X509Certificate ca, Collection<String> hosts) throws CertificateEncodingException {
        this.ca = new JcaX509CertificateHolder(ca);
        this.constraints = constraints(hosts.stream()
                .map(host -> host.toLowerCase(Locale.ROOT))
                .distinct()
                .sorted()
                .toList());
    }

    /** Whether this encoded certificate already is such a root. */
    boolean matches(byte[] encoded) {
        try {
            X509CertificateHolder present = new X509CertificateHolder(encoded);
            return present.getSubjectPublicKeyInfo().equals(ca.getSubjectPublicKeyInfo())
                    && present.toASN1Structure()
                            .getEndDate()
                            .equals(ca.toASN1Structure().getEndDate())
                    && constraints.equals(NameConstraints.getInstance(
                            Extensions.getExtensionParsedValue(present.getExtensions(), Extension.nameConstraints)));
        } catch (IOException damaged) {
            return false;
        }
    }

    /** Returns the encoded certificate. Java's own parser rejects a constraint that begins with a dot. */
    byte[] signedBy(CertificateAuthority authority) throws IOException, OperatorCreationException {
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                        ca.getSubject(),
                        CertificateAuthority.serial(),
                        ca.getNotBefore(),
                        ca.getNotAfter(),
                        ca.getSubject(),
                        ca.getSubjectPublicKeyInfo())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
                .addExtension(Extension.nameConstraints, true, constraints);
        if (ca.getExtension(Extension.subjectKeyIdentifier) != null) {
            builder.copyAndAddExtension(Extension.subjectKeyIdentifier, false, ca);
        }
        return builder.build(new JcaContentSignerBuilder(PemFile.signatureAlgorithm(
                                authority.certificate().getPublicKey()))
                        .build(authority.key()))
                .getEncoded();
    }

    /**
     * A kind of name without a constraint is not limited at all, so a missing kind gets a name or address that no server
     * has. A permitted name includes all below it, which for a host called {@code app} is a top-level domain.
     */
    private static NameConstraints constraints(List<String> hosts) {
        List<String> addresses =
                hosts.stream().filter(CertificateSubject::isAddress).toList();
        List<String> names =
                hosts.stream().filter(host -> !addresses.contains(host)).toList();
        Stream<GeneralName> permitted = Stream.concat(
                (names.isEmpty() ? List.of("invalid") : names)
                        .stream().map(name -> dns(name.replaceFirst("^\\*[^.]*\\.", ""))),
                (addresses.isEmpty() ? List.of("0.0.0.0") : addresses).stream().map(BrowserRoot::onlyAddress));
        GeneralSubtree[] excluded = subtrees(names.stream()
                .filter(name -> !name.startsWith("*"))
                .map(name -> "." + name)
                .filter(below -> names.stream().noneMatch(other -> other.endsWith(below)))
                .map(BrowserRoot::dns));
        return new NameConstraints(subtrees(permitted), excluded.length == 0 ? null : excluded);
    }

    private static GeneralName dns(String name) {
        return new GeneralName(GeneralName.dNSName, name);
    }

    private static GeneralName onlyAddress(String address) {
        return new GeneralName(
                GeneralName.iPAddress, address + (CertificateSubject.isIpv6Address(address) ? "/128" : "/32"));
    }

    private static GeneralSubtree[] subtrees(Stream<GeneralName> names) {
        return names.map(GeneralSubtree::new).toArray(GeneralSubtree[]::new);
    }
}
