package dev.coordinator.server.tls;

import com.google.common.base.Throwables;
import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.tls.CertificateEnd.CertificateUse;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Certificates and key of a listener and the authorities that it trusts, validated when they were read.
 *
 * @param chain the listener's own certificate first
 * @param leftOut expired certificates of the file, and those above them, that clients don't need
 * @param authorities may be empty
 * @param neededEnds of the certificates without which clients reject the listener, its own first
 * @param otherEnds of the other trusted authorities, except those that were renewed
 */
record TlsMaterial(
        List<X509Certificate> chain,
        List<X509Certificate> leftOut,
        PrivateKey key,
        List<X509Certificate> authorities,
        List<CertificateEnd> neededEnds,
        List<CertificateEnd> otherEnds) {

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    /** @throws ConfigurationException if any of it can't be used; reports the first reason */
    static TlsMaterial parse(TlsFiles sources, FileReader files, Instant now) throws ConfigurationException {
        ConfiguredFile file = sources.certificate();
        List<X509Certificate> certificates = read(file, files, PemFile::certificates);
        // A file may contain an old certificate of the same key beside the renewed one.
        List<X509Certificate> currentFirst = certificates.stream()
                .sorted(Comparator.comparing(each -> CertificateChain.hasExpired(each, now)))
                .toList();
        PemFile.CertifiedKey own = read(sources.key(), files, text -> PemFile.keyOf(text, currentFirst))
                .orElseThrow(() -> new ConfigurationException(
                        sources.key(), "is not the key of the certificate in " + file.path()));
        List<X509Certificate> authorities = sources.authorities().isPresent()
                ? read(sources.authorities().get(), files, PemFile::certificates)
                : List.of();
        CertificateChain chain = CertificateChain.build(file, own.certificate(), certificates, authorities, now);
        requireUsable(sources, own.certificate());
        if (!authorities.isEmpty() && authorities.stream().allMatch(each -> CertificateChain.hasExpired(each, now))) {
            CertificateChain.requireValid(sources.authorities().orElseThrow(), authorities.getFirst(), now);
        }
        return of(chain, own.key(), authorities);
    }

    private static TlsMaterial of(CertificateChain chain, PrivateKey key, List<X509Certificate> authorities) {
        Optional<X509Certificate> anchor = CertificateChain.anchor(chain.sent(), authorities);
        List<CertificateEnd> needed = new ArrayList<>();
        needed.add(CertificateEnd.of(CertificateUse.OWN, chain.certificates().getFirst()));
        chain.intermediates(authorities)
                .forEach(each -> needed.add(CertificateEnd.of(CertificateUse.INTERMEDIATE, each)));
        List<CertificateEnd> others = new ArrayList<>();
        for (X509Certificate each : authorities.stream().distinct().toList()) {
            if (!isRenewed(each, authorities)) {
                boolean isNeeded =
                        anchor.equals(Optional.of(each)) || chain.certificates().contains(each);
                if (isNeeded) {
                    needed.add(CertificateEnd.of(CertificateUse.OWN_AUTHORITY, each));
                } else {
                    others.add(CertificateEnd.of(CertificateUse.OTHER_AUTHORITY, each));
                }
            }
        }
        return new TlsMaterial(
                chain.sent(), chain.leftOut(), key, authorities, List.copyOf(needed), List.copyOf(others));
    }

    private static boolean isRenewed(X509Certificate authority, List<X509Certificate> all) {
        return all.stream()
                .anyMatch(other -> CertificateChain.hasSameNameAndKey(other, authority)
                        && CertificateChain.outlasts(other, authority));
    }

    private static <T> T read(ConfiguredFile file, FileReader files, Function<String, T> parser)
            throws ConfigurationException {
        try {
            return parser.apply(files.read(file.path()));
        } catch (BoundedTextFile.UnreadableException e) {
            throw new ConfigurationException(file, e.why());
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(file, String.valueOf(e.getMessage()));
        }
    }

    /** The ends that matter at this time, the own one first. An expired authority is a spare while another one is valid. */
    List<CertificateEnd> ends(Instant now) {
        boolean trustsOne = authorities.stream().anyMatch(each -> !CertificateChain.hasExpired(each, now));
        return Stream.concat(
                        neededEnds.stream(),
                        otherEnds.stream().filter(end -> !trustsOne || !now.isAfter(end.notAfter())))
                .toList();
    }

    /** Why a peer that trusts the same authorities rejects this chain; empty if it accepts it. */
    Optional<String> findDistrust(Instant now) {
        List<X509Certificate> valid = authorities.stream()
                .filter(each -> !CertificateChain.hasExpired(each, now))
                .toList();
        if (CertificateChain.anchor(chain, valid).isEmpty() && !valid.contains(certificate())) {
            X509Certificate last = chain.getLast();
            return Optional.of("no valid certificate there has the name and key of "
                    + last.getIssuerX500Principal().getName()
                    + ", the issuer of " + subject(last) + ". Use the files of one authority, and append any"
                    + " intermediate certificates to the node's");
        }
        try {
            trustManagerAt(now, valid).checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return Optional.empty();
        } catch (GeneralSecurityException | IOException rejected) {
            return Optional.of(String.valueOf(Throwables.getRootCause(rejected).getMessage()));
        }
    }

    /** The JDK's check of certificates against these authorities, at the time of the machine's clock. */
    static X509ExtendedTrustManager trustManager(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trustStore(authorities));
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** The same check at a given time. */
    private static X509ExtendedTrustManager trustManagerAt(Instant now, List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(trustStore(authorities), null);
        parameters.setDate(Date.from(now));
        // As in the JDK's default trust manager.
        parameters.setRevocationEnabled(false);
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(new CertPathTrustManagerParameters(parameters));
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore trustStore(List<X509Certificate> authorities) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate each : authorities) {
            store.setCertificateEntry(Integer.toString(store.size()), each);
        }
        return store;
    }

    X509Certificate certificate() {
        return chain.getFirst();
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

    static String subject(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "Material[" + subject(certificate()) + "]";
    }
}
