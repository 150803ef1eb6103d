package dev.coordinator.server.tls;

import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Certificates that a listener sends, in the order that TLS requires: its own, each followed by its issuer's. In files
 * the order varies, and some contain duplicates, old intermediates or roots that are not needed.
 *
 * @param leftOut the upper end of the chain in the file, from its first expired certificate
 */
record CertificateChain(List<X509Certificate> certificates, List<X509Certificate> leftOut) {

    /**
     * Builds the chain of {@code own} from the certificates of its file.
     *
     * @param authorities that the listener trusts; may be empty
     * @throws ConfigurationException if a certificate that clients need is not valid now, or doesn't belong to it
     */
    static CertificateChain build(
            ConfiguredFile file,
            X509Certificate own,
            List<X509Certificate> all,
            List<X509Certificate> authorities,
            Instant now)
            throws ConfigurationException {
        List<X509Certificate> path = new ArrayList<>(List.of(own));
        Optional<X509Certificate> issuer = issuer(own, all, now);
        while (issuer.isPresent() && !path.contains(issuer.get())) {
            path.add(issuer.get());
            issuer = issuer(issuer.get(), all, now);
        }
        requireNoStranger(file, path, all, now);
        int length = (int) path.stream().takeWhile(each -> isValid(each, now)).count();
        CertificateChain chain = new CertificateChain(
                List.copyOf(path.subList(0, length)), List.copyOf(path.subList(length, path.size())));
        if (!chain.leftOut.isEmpty() && !chain.endsAtASpare(authorities, now)) {
            requireValid(file, chain.leftOut.get(0), now);
        }
        return chain;
    }

    /**
     * Whether clients can do without the certificates that are left out. The trusted authorities decide if they have
     * issued a part of the chain. Otherwise the issuer of the own certificate is needed, and an expired one above it is
     * taken for a cross-signed copy of a root that clients have.
     */
    private boolean endsAtASpare(List<X509Certificate> authorities, Instant now) {
        List<X509Certificate> valid =
                authorities.stream().filter(each -> isValid(each, now)).toList();
        if (anchor(certificates, valid).isPresent()) {
            return true;
        }
        return certificates.size() > 1
                && hasExpired(leftOut.get(0), now)
                && anchor(leftOut, valid).isEmpty();
    }

    /** The intermediates that clients need: up to the first that a trusted authority of the same key outlasts. */
    List<X509Certificate> intermediates(List<X509Certificate> authorities) {
        return IntStream.range(1, certificates.size())
                .takeWhile(i -> anchor(List.of(certificates.get(i - 1)), authorities)
                        .filter(twin -> outlasts(twin, certificates.get(i)))
                        .isEmpty())
                .mapToObj(certificates::get)
                .filter(each -> !authorities.contains(each))
                .toList();
    }

    /** Of the authorities that have issued one of the certificates, the one that is valid longest. */
    static Optional<X509Certificate> anchor(List<X509Certificate> issued, List<X509Certificate> authorities) {
        return authorities.stream()
                .filter(authority -> issued.stream().anyMatch(each -> hasIssued(authority, each)))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    private static void requireNoStranger(
            ConfiguredFile file, List<X509Certificate> path, List<X509Certificate> all, Instant now)
            throws ConfigurationException {
        X509Certificate last = path.get(path.size() - 1);
        boolean isWhole = last.getIssuerX500Principal().equals(last.getSubjectX500Principal());
        Set<X500Principal> subjects =
                path.stream().map(X509Certificate::getSubjectX500Principal).collect(Collectors.toSet());
        for (X509Certificate each : all) {
            if (!isWhole && !subjects.contains(each.getSubjectX500Principal()) && !hasExpired(each, now)) {
                throw new ConfigurationException(
                        file,
                        "contains a certificate of " + TlsMaterial.subject(each)
                                + " that is not part of the chain; the next one after "
                                + TlsMaterial.subject(last) + " must be of "
                                + last.getIssuerX500Principal().getName());
            }
        }
    }

    /**
     * Of several certificates with the issuer's name, the first whose key signed and that is valid. If that one was
     * renewed, the latest copy.
     */
    private static Optional<X509Certificate> issuer(X509Certificate issued, List<X509Certificate> all, Instant now) {
        List<X509Certificate> named = all.stream()
                .filter(each -> each.getSubjectX500Principal().equals(issued.getIssuerX500Principal()))
                .toList();
        List<X509Certificate> signers =
                named.stream().filter(each -> hasIssued(each, issued)).toList();
        List<X509Certificate> valid =
                signers.stream().filter(each -> isValid(each, now)).toList();
        return valid.stream()
                .filter(each ->
                        each.getIssuerX500Principal().equals(valid.get(0).getIssuerX500Principal()))
                .max(Comparator.comparing(X509Certificate::getNotAfter))
                .or(() -> Stream.concat(signers.stream(), named.stream()).findFirst());
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate issued) {
        if (!issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
            return false;
        }
        try {
            issued.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    static boolean outlasts(X509Certificate one, X509Certificate other) {
        return hasExpired(other, one.getNotAfter().toInstant());
    }

    static boolean hasExpired(X509Certificate certificate, Instant now) {
        return now.isAfter(certificate.getNotAfter().toInstant());
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        return !hasExpired(certificate, now)
                && !now.isBefore(certificate.getNotBefore().toInstant());
    }

    static void requireValid(ConfiguredFile file, X509Certificate certificate, Instant now)
            throws ConfigurationException {
        String which = "the certificate of " + TlsMaterial.subject(certificate);
        if (hasExpired(certificate, now)) {
            throw new ConfigurationException(
                    file, which + " expired at " + certificate.getNotAfter().toInstant());
        }
        if (!isValid(certificate, now)) {
            throw new ConfigurationException(
                    file,
                    which + " is not valid before " + certificate.getNotBefore().toInstant() + ", and it is " + now
                            + " now; check this machine's clock");
        }
    }
}
