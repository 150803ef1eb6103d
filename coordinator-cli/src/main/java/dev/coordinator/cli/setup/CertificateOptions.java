package dev.coordinator.cli.setup;

import dev.coordinator.cli.certs.CertificateAuthority;
import dev.coordinator.cli.setup.CaReplacement.CaStep;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code coordctl setup} that renew certificates or replace their CA. */
final class CertificateOptions {

    private static final int MAX_DAYS = 3650;
    private static final Duration USUAL_LIFETIME = Duration.ofDays(365);
    private static final Duration SHORTEST_LIFETIME = Duration.ofMinutes(1);

    /** A renewal is due in the last third of a lifetime, which leaves months to repair one that fails. */
    private static final int PARTS_OF_LIFETIME = 3;

    @Option(names = "--renew", order = 6, description = "Issue new certificates for all nodes.")
    private boolean renews;

    @Option(
            names = "--renew-if-due",
            order = 6,
            description = "For a daily timer: renew the certificates in the last third of their lifetime, and push them"
                    + " until all nodes have them. On other days, only check that a push would work. Fails if"
                    + " the folder has another change that was not pushed.")
    private boolean renewsIfDue;

    @Option(
            names = "--days",
            paramLabel = "N",
            order = 7,
            description =
                    "Validity of new certificates in days. Default: 365, or with --renew-if-due that of the present ones.")
    private @Nullable Integer days;

    @Option(names = "--lifetime", paramLabel = "DURATION", order = 7, description = "Like --days, for example 12h.")
    private @Nullable Duration lifetime;

    @Option(
            names = "--replace-ca",
            paramLabel = "STEP",
            order = 24,
            description = "Replace the CA without downtime. The steps are prepare, switch and finish.")
    private @Nullable String caStep;

    /**
     * What is to be done with the certificates of the nodes that have one.
     *
     * @param lifetime of new certificates
     * @param obstacle why a renewal that is due would not help
     */
    record RenewalPlan(boolean renews, Duration lifetime, Optional<String> obstacle) {}

    void validate() {
        if (days != null && lifetime != null) {
            throw new UsageException("Use --days or --lifetime, not both.");
        }
        if (days != null) {
            CommonOptions.requireRange("--days", days, 1, MAX_DAYS);
        }
        if (lifetime != null) {
            CommonOptions.requireRange("--lifetime", lifetime, SHORTEST_LIFETIME, Duration.ofDays(MAX_DAYS));
        }
        if (renewsIfDue && (renews || caStep != null)) {
            throw new UsageException("--renew-if-due can't be used with --renew or --replace-ca.");
        }
    }

    boolean renewsIfDue() {
        return renewsIfDue;
    }

    Optional<CaStep> caStep() {
        return Optional.ofNullable(caStep).map(CaStep::parse);
    }

    RenewalPlan plan(SetupFolder folder, Inventory inventory, Instant now) throws IOException {
        Optional<Duration> given = days == null ? Optional.ofNullable(lifetime) : Optional.of(Duration.ofDays(days));
        if (!renewsIfDue) {
            return new RenewalPlan(renews, given.orElse(USUAL_LIFETIME), Optional.empty());
        }
        X509Certificate first = folder.firstToExpire(inventory.nodes()).orElseThrow();
        Instant end = first.getNotAfter().toInstant();
        Duration present =
                Duration.between(first.getNotBefore().toInstant(), end).minus(CertificateAuthority.BACKDATING);
        boolean isDue = !now.isBefore(end.minus(present.dividedBy(PARTS_OF_LIFETIME)));
        if (isDue && !end.isBefore(folder.caExpiry())) {
            String obstacle = "The certificates can't be renewed, because their CA expires with them, at " + end
                    + ". Replace it with --replace-ca prepare --push, and the steps that this prints.";
            return new RenewalPlan(false, given.orElse(present), Optional.of(obstacle));
        }
        return new RenewalPlan(isDue, given.orElse(present), Optional.empty());
    }
}
