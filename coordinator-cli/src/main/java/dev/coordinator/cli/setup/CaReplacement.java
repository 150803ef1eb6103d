package dev.coordinator.cli.setup;

import static dev.coordinator.cli.certs.CertificateDirectory.AUTHORITY;

import dev.coordinator.cli.certs.CertificateAuthority;
import dev.coordinator.cli.certs.CertificateDirectory;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.PrivateFiles;
import dev.coordinator.command.UsageException;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.text.internal.PemBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Replacement of the CA in {@code pki}, in three steps. Each may be repeated, also after it was interrupted.
 *
 * <p>{@code ca.crt} has all trusted CAs, first the one that issues. {@code next-ca} has the new one until it issues, and
 * {@code previous-ca} marks the time in which the old one is only trusted.
 */
final class CaReplacement {

    /** The time of its creation follows. */
    private static final String SUCCESSOR_NAME = "Coordinator CA ";

    private final CertificateDirectory pki;
    private final Path nextFolder;
    private final CertificateDirectory next;
    private final Path previous;

    enum CaStep {
        /** Everything trusts both CAs. */
        PREPARE,
        /** The nodes get certificates of the new CA. */
        SWITCH,
        /** Nothing trusts the old CA. */
        FINISH;

        static CaStep parse(String text) {
            return Arrays.stream(values())
                    .filter(step -> step.toString().equals(text))
                    .findFirst()
                    .orElseThrow(() ->
                            new UsageException("--replace-ca must be prepare, switch or finish, not '" + text + "'."));
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    CaReplacement(Path pkiFolder) {
        this.pki = new CertificateDirectory(pkiFolder);
        this.nextFolder = pkiFolder.resolve("next-ca");
        this.next = new CertificateDirectory(nextFolder);
        this.previous = pkiFolder.resolve("previous-ca");
    }

    /** The new CA, before it issues certificates. */
    Optional<CertificateDirectory> prepared() {
        return Files.exists(next.certificate(AUTHORITY)) ? Optional.of(next) : Optional.empty();
    }

    private boolean hasSwitched() {
        return Files.exists(previous) && prepared().isEmpty();
    }

    /** Whether {@code switch} was interrupted. */
    boolean isSwitching() {
        return Files.exists(previous) && prepared().isPresent();
    }

    /** Whether the CA that issues is one that {@code prepare} has created. */
    private boolean wasEverReplaced() throws IOException {
        return pki.subjectOf(AUTHORITY).contains(SUCCESSOR_NAME);
    }

    /** Whether this step is still to be done. */
    boolean isDue(CaStep step) {
        return switch (step) {
            case PREPARE -> prepared().isEmpty();
            case SWITCH -> prepared().isPresent();
            case FINISH -> hasSwitched();
        };
    }

    /** @throws UsageException if the step before this one is missing, or a later one was done */
    void requireInOrder(CaStep step) throws IOException {
        String missing = switch (step) {
            case PREPARE -> Files.exists(previous) ? (hasSwitched() ? "finish" : "switch") : "";
            case SWITCH -> prepared().isEmpty() && !hasSwitched() ? "prepare" : "";
            case FINISH -> prepared().isPresent() ? "switch" : hasSwitched() || wasEverReplaced() ? "" : "prepare";
        };
        if (!missing.isEmpty()) {
            throw new UsageException("--replace-ca " + step + ": the next step is --replace-ca " + missing + ".");
        }
    }

    void prepare(Instant now, Duration lifetime) throws IOException, GeneralSecurityException {
        if (prepared().isEmpty()) {
            next.create();
            // Another name than the old one, because some TLS libraries try only the first CA with a name.
            CertificateAuthority created =
                    CertificateAuthority.create(SUCCESSOR_NAME + now.truncatedTo(ChronoUnit.MILLIS), now, lifetime);
            next.write(AUTHORITY, created.certificate(), created.key(), true);
        }
        trust(certificates(pki) + certificates(next));
    }

    /** Lets the new CA issue. Call {@link #endSwitch} when all nodes have its certificates. */
    void beginSwitch() throws IOException {
        Files.createDirectories(previous);
        trust(certificates(next) + certificates(pki));
        PrivateFiles.replace(pki.key(AUTHORITY), TextFiles.read(next.key(AUTHORITY)));
    }

    void endSwitch() throws IOException {
        Files.delete(next.certificate(AUTHORITY));
        DurableFiles.deleteRecursively(nextFolder);
    }

    void finish() throws IOException {
        if (hasSwitched()) {
            PemBlock issuer = PemBlock.all(certificates(pki)).getFirst();
            trust(PemBlock.write(issuer.label(), issuer.bytes()));
            DurableFiles.deleteRecursively(previous);
        }
    }

    private static String certificates(CertificateDirectory directory) throws IOException {
        return TextFiles.read(directory.certificate(AUTHORITY)) + "\n";
    }

    private void trust(String certificates) throws IOException {
        String distinct = PemBlock.all(certificates).stream()
                .map(block -> PemBlock.write(block.label(), block.bytes()))
                .distinct()
                .collect(Collectors.joining());
        PrivateFiles.replaceCertificate(pki.certificate(AUTHORITY), distinct);
    }
}
