package dev.coordinator.cli.pool;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.Confirmation;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.RequesterOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.KeyValueList;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.TextWidth;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.UpdatePoolSettingsResponse;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "set",
        description = {
            "Change the settings of a pool. Creates the pool if it doesn't exist.",
            "Settings that are not given keep their value. A running lease is never shortened.",
            "On a terminal the command first shows the old and new values, and asks for confirmation if the change is",
            "risky. In a script it doesn't ask.",
        },
        footer = {
            "",
            "  coordctl pool set orders --lease-ttl 20s --dry-run",
            "  coordctl pool set orders --check-in-interval 5s --lease-ttl 20s",
            "  coordctl pool set orders --failback --hold-down 10m",
        })
public final class PoolSetCommand extends CliCommand {

    @Parameters(paramLabel = "POOL", description = "The pool.")
    private String pool = "";

    @Mixin
    private final SettingsOptions options = new SettingsOptions();

    @Option(
            names = "--dry-run",
            description = "Show what would change, its consequences and warnings, but change nothing.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation, even if there are warnings.")
    private boolean yes;

    @Mixin
    private final RequesterOptions requester = new RequesterOptions();

    @Override
    public Integer call() {
        PoolSettings settings = options.settings();
        if (settings.equals(PoolSettings.getDefaultInstance())) {
            throw new UsageException(
                    "No setting is given, such as --lease-ttl 2m. To see the current settings: coordctl pool " + pool);
        }
        try (ClusterClient cluster = context.clusterClient()) {
            try {
                return set(cluster, settings);
            } catch (StatusRuntimeException rejection) {
                Optional<PoolSettings> fitting =
                        FittingInterval.addTo(settings, rejection, () -> before(cluster), () -> defaults(cluster));
                return set(cluster, fitting.orElseThrow(() -> rejection));
            }
        }
    }

    private int set(ClusterClient cluster, PoolSettings settings) {
        if (dryRun) {
            return dryRun(cluster, settings);
        }
        if (context.layout().isTerminal() && !context.json() && !isConfirmed(cluster, settings)) {
            return ExitStatus.FAILED.code();
        }
        show(update(cluster, settings, false));
        return 0;
    }

    private UpdatePoolSettingsResponse update(ClusterClient cluster, PoolSettings settings, boolean validateOnly) {
        UpdatePoolSettingsRequest request = UpdatePoolSettingsRequest.newBuilder()
                .setPool(pool)
                .setSettings(settings)
                .setRequestedBy(requester.requestedBy(context))
                .setComment(PoolText.settingsComment(requester.comment(), settings))
                .setValidateOnly(validateOnly)
                .build();
        return validateOnly
                ? cluster.read(PoolServiceGrpc.getUpdatePoolSettingsMethod(), request)
                : cluster.write(PoolServiceGrpc.getUpdatePoolSettingsMethod(), request);
    }

    private PoolSettings defaults(ClusterClient cluster) {
        return update(cluster, PoolSettings.getDefaultInstance(), true).getSettings();
    }

    private int dryRun(ClusterClient cluster, PoolSettings settings) {
        UpdatePoolSettingsResponse validated = update(cluster, settings, true);
        context.printResult(validated, () -> {
            context.print(lines(preview(cluster, validated)));
            warnings(validated).forEach(context::printNotice);
        });
        context.printNotice("Nothing was changed.");
        return 0;
    }

    /** Shows the operator the changes, and asks for confirmation if there are warnings. */
    private boolean isConfirmed(ClusterClient cluster, PoolSettings settings) {
        UpdatePoolSettingsResponse validated = update(cluster, settings, true);
        if (validated.getWarningsCount() == 0 || yes) {
            lines(preview(cluster, validated)).forEach(context::printNotice);
            return true;
        }
        return Confirmation.ofUnchanged(
                context, question(cluster, validated), pool, () -> question(cluster, update(cluster, settings, true)));
    }

    private List<String> question(ClusterClient cluster, UpdatePoolSettingsResponse validated) {
        List<String> lines = new ArrayList<>(lines(preview(cluster, validated)));
        warnings(validated).forEach(warning -> lines.addAll(wrapped(warning)));
        return lines;
    }

    private SettingsPreview preview(ClusterClient cluster, UpdatePoolSettingsResponse validated) {
        Optional<Pool> before = before(cluster);
        PoolSettings now = before.map(Pool::getSettings).orElseGet(() -> defaults(cluster));
        return new SettingsPreview(before, now, validated.getSettings());
    }

    private Optional<Pool> before(ClusterClient cluster) {
        return PoolQueries.unlessMissing(() -> PoolQueries.fetch(cluster, pool));
    }

    /** Without colours, because the confirmation prompt is plain text. */
    private List<String> lines(SettingsPreview preview) {
        List<String> lines = new ArrayList<>();
        Table changes = preview.changes();
        if (changes.isEmpty()) {
            lines.add("These settings have these values already.");
        } else {
            lines.addAll(changes.lines(context.layout().plain()));
        }
        preview.consequences().forEach(sentence -> lines.addAll(wrapped(sentence)));
        return lines;
    }

    private List<String> wrapped(String sentence) {
        return TextWidth.wrap(sentence, context.layout().columns().orElse(Integer.MAX_VALUE));
    }

    private static List<String> warnings(UpdatePoolSettingsResponse response) {
        return response.getWarningsList().stream()
                .map(warning -> "coordctl: " + SanitizedText.of(warning) + ".")
                .toList();
    }

    private void show(UpdatePoolSettingsResponse response) {
        context.printResult(response, () -> {
            KeyValueList list = new KeyValueList().add("Pool", pool);
            PoolText.addSettings(list, response.getSettings());
            context.print(list.lines(context.layout()));
            warnings(response).forEach(context::printNotice);
        });
    }

    /** Options for all settings of a pool. The cluster validates the values and knows the defaults. */
    static final class SettingsOptions {

        @Option(
                names = "--check-in-interval",
                paramLabel = "DURATION",
                description = "How often instances check in; 100ms to 1h.")
        @Nullable
        private Duration checkInInterval;

        @Option(
                names = "--lease-ttl",
                paramLabel = "DURATION",
                description =
                        "How long a lease is valid after its last renewal; 3 check-in intervals to 3h. If no interval was set and the current one is too long, it becomes a quarter of this.")
        @Nullable
        private Duration leaseTtl;

        @Option(
                names = "--safety-margin",
                paramLabel = "DURATION",
                description =
                        "How long before the lease ends the primary stops: covers clock drift and the time to stop.")
        @Nullable
        private Duration safetyMargin;

        @Option(
                names = "--retention",
                paramLabel = "DURATION",
                description = "How long a lost instance is remembered; longer than the lease TTL, at most 30d.")
        @Nullable
        private Duration retention;

        @Option(
                names = "--flap-window",
                paramLabel = "DURATION",
                description = "How long a loss lowers an instance's rank; at most 24h.")
        @Nullable
        private Duration flapWindow;

        @Option(
                names = "--min-candidates",
                paramLabel = "N",
                description = "Number of electable instances needed for the pool's first grant; 1 to 100.")
        @Nullable
        private Integer minCandidates;

        @Option(
                names = "--bootstrap-wait",
                paramLabel = "DURATION",
                description = "How long to wait for --min-candidates; at most 24h, 0 for no limit.")
        @Nullable
        private Duration bootstrapWait;

        @Option(
                names = "--drain-timeout",
                paramLabel = "DURATION",
                description = "How long a primary may take to stop before a handover is cancelled; 100ms to 1h.")
        @Nullable
        private Duration drainTimeout;

        @Option(
                names = "--failback",
                negatable = true,
                converter = SwitchConverter.class,
                description = "Hand the lease over to an instance of higher priority when it is available again.")
        @Nullable
        private Boolean failback;

        @Option(
                names = "--hold-down",
                paramLabel = "DURATION",
                description = "How long an instance must be healthy before a failback to it; at most 24h.")
        @Nullable
        private Duration holdDown;

        /** The settings that were given. */
        PoolSettings settings() {
            PoolSettings.Builder settings = PoolSettings.newBuilder();
            millis(checkInInterval, settings::setCheckInIntervalMs);
            millis(leaseTtl, settings::setLeaseTtlMs);
            millis(safetyMargin, settings::setSafetyMarginMs);
            millis(retention, settings::setRetentionMs);
            millis(flapWindow, settings::setFlapWindowMs);
            millis(bootstrapWait, settings::setBootstrapWaitMs);
            millis(drainTimeout, settings::setDrainTimeoutMs);
            millis(holdDown, settings::setHoldDownMs);
            if (minCandidates != null) {
                settings.setMinCandidates(minCandidates);
            }
            if (failback != null) {
                settings.setFailback(failback);
            }
            return settings.build();
        }

        private static void millis(@Nullable Duration duration, Consumer<Long> field) {
            if (duration != null) {
                field.accept(duration.toMillis());
            }
        }
    }

    /**
     * Preview of a settings change: old and new values, and the consequences.
     *
     * @param before the current pool; empty if it doesn't exist yet
     * @param now its settings, or else the defaults
     * @param then the new settings
     */
    record SettingsPreview(Optional<Pool> before, PoolSettings now, PoolSettings then) {

        /** Table of the settings that change, including those that depend on another setting. */
        Table changes() {
            Map<String, String> old = PoolText.settingValues(now);
            Table table = new Table("SETTING", before.isPresent() ? "NOW" : "DEFAULT", "NEW");
            PoolText.settingValues(then).forEach((name, value) -> {
                if (!value.equals(old.get(name))) {
                    table.add(List.of(Cell.of(name), Cell.of(String.valueOf(old.get(name))), Cell.of(value)));
                }
            });
            return table;
        }

        /** The consequences, one sentence each. */
        List<String> consequences() {
            List<String> sentences = new ArrayList<>();
            if (before.isEmpty()) {
                sentences.add("The pool doesn't exist yet and will be created.");
            } else {
                addEffectsOnInstances(sentences);
            }
            if (then.getFailback() && !now.getFailback()) {
                sentences.add("An instance of higher priority takes the lease over when it has been healthy for "
                        + DurationText.exact(then.getHoldDownMs()) + ".");
            }
            return sentences;
        }

        private void addEffectsOnInstances(List<String> sentences) {
            if (now.getCheckInIntervalMs() != then.getCheckInIntervalMs()) {
                sentences.add("Instances receive the new interval with their next check-in, within "
                        + DurationText.atMost(now.getCheckInIntervalMs() * 11 / 10) + ".");
            }
            if (then.getLeaseTtlMs() < now.getLeaseTtlMs()) {
                sentences.add(
                        "The running lease is not shortened. The new TTL applies from the primary's next check-in.");
            } else if (then.getLeaseTtlMs() > now.getLeaseTtlMs()) {
                sentences.add("From the primary's next check-in a failed primary is detected after "
                        + DurationText.exact(then.getLeaseTtlMs()) + " instead of "
                        + DurationText.exact(now.getLeaseTtlMs()) + ".");
            }
            if (then.getLeaseTtlMs() <= now.getCheckInIntervalMs() * 3 / 2) {
                sentences.add(
                        "Instances keep the old interval of " + DurationText.exact(now.getCheckInIntervalMs())
                                + " until their next check-in. This may be longer than the new TTL, so they may count as lost.");
            }
            if (then.getRetentionMs() < now.getRetentionMs()) {
                sentences.add("Instances that have not checked in for more than "
                        + DurationText.exact(then.getRetentionMs()) + " are forgotten.");
            }
        }
    }

    /** Converter for each word with which the manual and the output show a switch. */
    static final class SwitchConverter implements ITypeConverter<Boolean> {

        @Override
        public Boolean convert(String value) {
            return switch (value.toLowerCase(Locale.ROOT)) {
                case "on", "yes", "true" -> true;
                case "off", "no", "false", "" -> false;
                default -> throw new TypeConversionException("'" + value + "' is not one of on, off");
            };
        }
    }
}
