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
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Certificates that a listener sends, in the order that TLS requires: its own, each followed by its issuer's. In files
 * the order varies, and some contain duplicates, old intermediates or roots that are not needed.
 *
 * <p>Of two copies of an intermediate, the one that is valid for longer is sent. An expired certificate above the
 * listener's issuer is left out, unless the trusted CAs show that it is needed.
 *
 * @param alternatives sent after them, for clients of other roots: copies of an issuer that another authority has signed
 * @param leftOut the upper end of the chain in the file, from its first expired certificate
 */
record CertificateChain(
        List<X509Certificate> certificates, List<X509Certificate> alternatives, List<X509Certificate> leftOut) {

    /** Limits the signatures that are verified for one peer. The JDK accepts no longer chain. */
    private static final int MAX_PRESENTED = 10;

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
        Optional<X509Certificate> issuer = nextIssuer(path, all, now);
        while (issuer.isPresent()) {
            path.add(issuer.get());
            issuer = nextIssuer(path, all, now);
        }
        int length = (int) path.stream().takeWhile(each -> isValid(each, now)).count();
        List<X509Certificate> valid = List.copyOf(path.subList(0, length));
        CertificateChain chain = new CertificateChain(
                valid, alternatives(valid, all, now), List.copyOf(path.subList(length, path.size())));
        requireNoStranger(file, path, chain.alternatives, all, now);
        if (!chain.leftOut.isEmpty() && !chain.endsAtASpare(authorities, now)) {
            requireValid(file, chain.leftOut.getFirst(), now);
        }
        return chain;
    }

    /** All that the listener sends. TLS 1.3 lets a client choose its path among them. */
    List<X509Certificate> sent() {
        return Stream.concat(certificates.stream(), alternatives.stream()).toList();
    }

    /**
     * Whether clients can do without the certificates that are left out. The trusted authorities decide if they have
     * issued a part of the chain. Otherwise the issuer of the own certificate is needed, and an expired one above it is
     * taken for a cross-signed copy of a root that clients have.
     */
    private boolean endsAtASpare(List<X509Certificate> authorities, Instant now) {
        List<X509Certificate> valid =
                authorities.stream().filter(each -> isValid(each, now)).toList();
        if (anchor(sent(), valid).isPresent()) {
            return true;
        }
        return certificates.size() > 1
                && hasExpired(leftOut.getFirst(), now)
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

    /**
     * The last instant at which the chain of a peer leads to one of the authorities. Certificates that it doesn't need
     * don't count. Verifies no signature if its own certificate is the first to expire.
     *
     * @param presented the peer's own certificate first
     */
    static Instant end(List<X509Certificate> presented, List<X509Certificate> authorities) {
        X509Certificate own = presented.getFirst();
        Instant earliest = presented.stream()
                .map(CertificateChain::end)
                .min(Instant::compareTo)
                .orElseThrow();
        if (earliest.equals(end(own)) || authorities.contains(own)) {
            return end(own);
        }
        List<X509Certificate> unreached =
                new ArrayList<>(presented.subList(1, Math.min(presented.size(), MAX_PRESENTED)));
        PriorityQueue<X509Certificate> latestFirst = new PriorityQueue<>(
                Comparator.comparing(X509Certificate::getNotAfter).reversed());
        latestFirst.add(own);
        Instant end = end(own);
        while (!latestFirst.isEmpty()) {
            X509Certificate issued = latestFirst.remove();
            end = end(issued).isBefore(end) ? end(issued) : end;
            if (anchor(List.of(issued), authorities).isPresent()) {
                return end;
            }
            List<X509Certificate> issuers = unreached.stream()
                    .filter(each -> each.getBasicConstraints() >= 0 && hasIssued(each, issued))
                    .toList();
            unreached.removeAll(issuers);
            latestFirst.addAll(issuers);
        }
        return earliest;
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static void requireNoStranger(
            ConfiguredFile file,
            List<X509Certificate> path,
            List<X509Certificate> alternatives,
            List<X509Certificate> all,
            Instant now)
            throws ConfigurationException {
        X509Certificate last = path.getLast();
        Set<X500Principal> subjects = Stream.concat(path.stream(), alternatives.stream())
                .map(X509Certificate::getSubjectX500Principal)
                .collect(Collectors.toSet());
        Set<X500Principal> issuers = Stream.concat(path.stream(), alternatives.stream())
                .map(X509Certificate::getIssuerX500Principal)
                .collect(Collectors.toSet());
        boolean isWhole = all.stream()
                .anyMatch(each -> each.getIssuerX500Principal().equals(each.getSubjectX500Principal())
                        && issuers.contains(each.getSubjectX500Principal()));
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
     * The certificate that continues a path. Of several with the issuer's name, it is the first whose key signed and that
     * is valid. If that one was renewed, it is the latest copy. A cross-signed root precedes the self-signed one, which
     * is of no use to a client that doesn't have it.
     */
    private static Optional<X509Certificate> nextIssuer(
            List<X509Certificate> path, List<X509Certificate> all, Instant now) {
        X509Certificate issued = path.getLast();
        if (isSelfSigned(issued)) {
            return Optional.empty();
        }
        List<X509Certificate> named = all.stream()
                .filter(each -> each.getSubjectX500Principal().equals(issued.getIssuerX500Principal()))
                .filter(each -> path.stream().noneMatch(known -> hasSameNameAndKey(each, known)))
                .toList();
        List<X509Certificate> signers =
                named.stream().filter(each -> hasIssued(each, issued)).toList();
        List<X509Certificate> valid = signers.stream()
                .filter(each -> isValid(each, now))
                .sorted(Comparator.comparing(CertificateChain::isSelfSigned))
                .toList();
        return valid.stream()
                .filter(each -> isCopy(each, valid.getFirst()))
                .max(Comparator.comparing(X509Certificate::getNotAfter))
                .or(() -> Stream.concat(signers.stream(), named.stream()).findFirst());
    }

    /** The valid certificates that lead from the path to other roots, without these roots. */
    private static List<X509Certificate> alternatives(
            List<X509Certificate> path, List<X509Certificate> all, Instant now) {
        List<X509Certificate> latestFirst = all.stream()
                .filter(each -> !path.contains(each) && isValid(each, now) && !isSelfSigned(each))
                .sorted(Comparator.comparing(X509Certificate::getNotAfter).reversed())
                .toList();
        List<X509Certificate> sent = new ArrayList<>(path);
        for (int i = 0; i < sent.size(); i++) {
            for (X509Certificate each : latestFirst) {
                if (hasIssued(each, sent.get(i)) && sent.stream().noneMatch(known -> isCopy(each, known))) {
                    sent.add(each);
                }
            }
        }
        return List.copyOf(sent.subList(path.size(), sent.size()));
    }

    /** Whether the two differ at most by a renewal. */
    private static boolean isCopy(X509Certificate one, X509Certificate other) {
        return hasSameNameAndKey(one, other)
                && one.getIssuerX500Principal().equals(other.getIssuerX500Principal())
                && isSelfSigned(one) == isSelfSigned(other);
    }

    static boolean hasSameNameAndKey(X509Certificate one, X509Certificate other) {
        return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
                && one.getPublicKey().equals(other.getPublicKey());
    }

    /** The names don't tell: a new root may have the name of the old one that has signed it. */
    private static boolean isSelfSigned(X509Certificate certificate) {
        return hasIssued(certificate, certificate);
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate issued) {
        if (!issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
            return false;
        }
        try {
            issued.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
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
                    file,
                    which + " expired at " + certificate.getNotAfter().toInstant()
                            + ". In a cluster of `coordctl setup`, run `coordctl setup DIR --renew` unless it was renewed"
                            + " already, and here: sudo coordinator-server install NODE.node");
        }
        if (!isValid(certificate, now)) {
            throw new ConfigurationException(
                    file,
                    which + " is not valid before " + certificate.getNotBefore().toInstant() + ", and it is " + now
                            + " now; check this machine's clock. If the clock of `coordctl setup` was ahead instead, correct"
                            + " that, and run: coordctl setup DIR --renew --push");
        }
    }
}
