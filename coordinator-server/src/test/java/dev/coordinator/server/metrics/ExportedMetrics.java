package dev.coordinator.server.metrics;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.StateStatistics;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.metrics.MetricsRegistry.LogPosition;
import dev.coordinator.server.metrics.MetricsRegistry.NodeStatus;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics.AttemptOutcome;
import dev.coordinator.server.webhook.Webhooks.WebhookStatus;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** All metrics of a node, read from the page of one on which everything has happened once. */
final class ExportedMetrics {

    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\S+) (\\S+)$");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^([a-z_0-9]+)(?:\\{(.*)})? \\S+$");
    private static final Pattern LABEL = Pattern.compile("([a-z_]+)=\"([^\"]*)\"");

    private final String page;

    ExportedMetrics() {
        MetricsRegistry metricsRegistry = new MetricsRegistry("1.2.3");
        metricsRegistry.checkIns().recordAnswered(Role.PRIMARY, 1);
        metricsRegistry.batches().recordClosed(1, 1);
        metricsRegistry.batches().recordCommitted(1);
        metricsRegistry.batches().recordApplied(1);
        metricsRegistry.leases().recordRenewal(1, 2);
        metricsRegistry.leases().recordChanges(List.of(granted()));
        metricsRegistry.storage().recordWrite(1);
        metricsRegistry.storage().recordSnapshot(1);
        metricsRegistry.storage().setLatestSnapshot(1, 1, 1);
        metricsRegistry.access().authenticationFailed(AuthenticationFailure.CredentialProblem.NO_CREDENTIAL);
        metricsRegistry.access().permissionDenied(Permission.READ);
        metricsRegistry.access().fileChecked(true);
        metricsRegistry.access().recordLimitReached(Role.PRIMARY);
        metricsRegistry.access().recordRejectedPeer();
        metricsRegistry.access().recordLostAuditLine();
        metricsRegistry.recordTokenRequest(Role.PRIMARY);
        metricsRegistry.recordDnsQuery(Role.PRIMARY);
        metricsRegistry.state().update(statistics(), ClusterTime.ZERO);
        metricsRegistry.state().updateRequired(Map.of("p", 1));
        JobFindingCount jobs = new JobFindingCount();
        jobs.add(new PoolName("orders"), "backup", Role.PRIMARY);
        metricsRegistry.state().updateJobs(jobs);
        metricsRegistry
                .webhooks()
                .registerGauges(
                        List.of("w"),
                        () -> List.of(new WebhookStatus(new WebhookName("w"), 1, 1, true, Optional.empty())));
        metricsRegistry.webhooks().attemptEnded(new WebhookName("w"), AttemptOutcome.DELIVERED, 1);
        metricsRegistry
                .links()
                .updateLinks(
                        Duration.ofSeconds(1),
                        List.of(new LinkMetrics.MeasuredLink("n2", true, false, Optional.of(Duration.ofMillis(1)))));
        metricsRegistry.links().updateSites(List.of(new LinkMetrics.SiteFigures("fra", true, 1, 1, 1, 1)), 0);
        metricsRegistry.registerDifferingAccessRules(() -> 0);
        metricsRegistry.registerLastBackup(() -> 0, () -> 0, () -> false);
        metricsRegistry.registerUpgrade(() -> new MetricsRegistry.UpgradeFigures(1, 2, 0, false, false));
        metricsRegistry.registerStalls(() -> false, () -> 0);
        metricsRegistry.registerGauges(
                () -> new LogPosition(true, true, 1, 1, 1, 1),
                () -> new NodeStatus(
                        1,
                        1,
                        1,
                        Map.of("n2", true),
                        Map.of("api", 1L),
                        Map.of("api", 1L),
                        Map.of("api", true),
                        1,
                        1,
                        1,
                        Map.of("grpc", 1),
                        1));
        page = metricsRegistry.render("text/plain").text();
    }

    /** Our own metrics, as {@code name{label,…}} in order of name, with their types. */
    SortedMap<String, String> documented() {
        SortedMap<String, String> metrics = new TreeMap<>();
        TYPE.matcher(page)
                .results()
                .filter(type -> type.group(1).startsWith("coordinator_"))
                .forEach(type -> {
                    String name = type.group(1);
                    boolean isInfo = name.endsWith("_info");
                    metrics.put(name + labels(name), isInfo ? "info" : type.group(2));
                });
        return metrics;
    }

    /** The help text of a metric. */
    String help(String name) {
        String line = "# HELP " + name + " ";
        int begin = page.indexOf(line) + line.length();
        return page.substring(begin, page.indexOf('\n', begin));
    }

    /** Whether there is a series of that name. */
    boolean has(String series) {
        return samples().anyMatch(sample -> sample.group(1).equals(series));
    }

    /** Whether series of that name have that label. */
    boolean has(String series, String label) {
        return samples()
                .filter(sample -> sample.group(1).equals(series) && sample.group(2) != null)
                .anyMatch(sample -> LABEL.matcher(sample.group(2))
                        .results()
                        .anyMatch(each -> each.group(1).equals(label)));
    }

    private Stream<MatchResult> samples() {
        return SAMPLE.matcher(page).results();
    }

    private String labels(String name) {
        TreeSet<String> labels = new TreeSet<>();
        samples()
                .filter(sample -> sample.group(1).startsWith(name) && sample.group(2) != null)
                .filter(sample ->
                        List.of("", "_bucket").contains(sample.group(1).substring(name.length())))
                .forEach(sample -> {
                    Matcher label = LABEL.matcher(sample.group(2));
                    while (label.find()) {
                        labels.add(label.group(1));
                    }
                });
        labels.remove("le");
        return labels.isEmpty() ? "" : "{" + String.join(",", labels) + "}";
    }

    private static StateStatistics statistics() {
        LeaseStateMachine machine = new LeaseStateMachine();
        Command checkIn = new Command.CheckIn(
                new PoolName("p"),
                new InstanceId("i"),
                new IncarnationId(1),
                List.of(),
                0,
                1,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
        machine.apply(new EntryTimestamp(ClusterTime.ZERO, 0), List.of(checkIn), change -> {});
        StateStatistics stateStatistics = new StateStatistics(1, (_, _) -> {});
        machine.addStatistics(Optional.empty(), 1, stateStatistics);
        return stateStatistics;
    }

    private static Change granted() {
        return new Change(
                new PoolName("p"),
                ChangeKind.GRANTED,
                new Trigger(ChangeCause.EXPIRED, Requester.NONE, 0),
                Optional.empty(),
                Optional.of(new InstanceId("i")),
                1,
                0,
                1,
                0,
                0,
                List.of(),
                Optional.empty());
    }

    /** Whether a label's value is the name of a constant of this enum. */
    static boolean isConstantOf(Class<? extends Enum<?>> type, String text) {
        return Arrays.stream(type.getEnumConstants())
                .anyMatch(constant -> CheckInMetrics.label(constant).equals(text));
    }
}
