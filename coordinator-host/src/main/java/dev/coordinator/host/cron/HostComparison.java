package dev.coordinator.host.cron;

import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Member;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.job.internal.JobLabels;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Comparison of this host's crontab and time zone with those of the other hosts.
 *
 * <p>Each host states both as labels in the pool of the hosts. Every check-in shows the labels of that pool's primary, so
 * the comparison needs no permission to read. The nodes compare the same labels for their findings.
 */
final class HostComparison {

    private static final int MAX_LABELS = 16;

    private final Consumer<String> reporter;
    private List<String> reported = List.of();

    HostComparison(Consumer<String> reporter) {
        this.reporter = reporter;
    }

    /** Whether the host has room for {@link JobLabels#TOOL_NAMES}, beside its own labels and the two that are compared. */
    static boolean canStateToolNames(Member host) {
        return host.labels().size() + 2 < MAX_LABELS;
    }

    /** Returns the member with the labels that other hosts read. The zone doesn't matter if CRON_TZ covers all jobs. */
    static Member describe(Member host, Crontab crontab, ZoneId zone, boolean usesToolNames) {
        boolean usesZone = crontab.jobs().values().stream()
                .anyMatch(job -> job.variables().getOrDefault("CRON_TZ", "").isEmpty());
        String zoneName = zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
        Member named = usesToolNames && canStateToolNames(host) ? host.label(JobLabels.TOOL_NAMES, "true") : host;
        return named.label(JobLabels.FILE, crontab.fingerprint())
                .label(JobLabels.ZONE, usesZone ? zoneName : "CRON_TZ");
    }

    /** Reports each difference once, and its end. */
    void observe(Member own, Optional<KnownPrimary> primary) {
        if (!own.labels().containsKey(JobLabels.FILE)
                || primary.isEmpty()
                || primary.get().instanceId().equals(own.instanceId())) {
            return;
        }
        String other = SanitizedText.of(primary.get().instanceId());
        Map<String, String> labels = primary.get().labels();
        List<String> differences = new ArrayList<>();
        difference(JobLabels.FILE, own.labels(), labels)
                .ifPresent(values ->
                        differences.add("The crontab differs from that of " + other + ": its fingerprint is " + values
                                + ". Each job follows the file of the host that runs it. If an edit has renamed a job, only the line of "
                                + other + " runs."));
        difference(JobLabels.ZONE, own.labels(), labels)
                .ifPresent(values -> differences.add("The time zone differs from that of " + other + ": it is " + values
                        + ". Set CRON_TZ in the crontab, or give --time-zone."));
        differences.stream().filter(text -> !reported.contains(text)).forEach(reporter);
        if (differences.isEmpty() && !reported.isEmpty()) {
            reporter.accept("The crontab and the time zone agree with those of " + other + " again.");
        }
        reported = differences;
    }

    private static Optional<String> difference(String label, Map<String, String> here, Map<String, String> there) {
        return Optional.ofNullable(there.get(label))
                .filter(value -> !value.equals(here.get(label)))
                .map(value -> here.get(label) + " here and " + SanitizedText.of(value) + " there");
    }
}
