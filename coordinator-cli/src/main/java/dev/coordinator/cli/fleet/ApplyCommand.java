package dev.coordinator.cli.fleet;

import com.google.common.collect.Sets;
import com.google.protobuf.Struct;
import dev.coordinator.cli.fleet.PoolsFile.PoolEntry;
import dev.coordinator.cli.pool.FittingInterval;
import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.client.internal.ErrorDetails.ViolatedRule;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.Confirmation;
import dev.coordinator.command.ErrorReporter.ViolationFormatter;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.RequesterOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Table;
import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.UpdatePoolSettingsResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "apply",
        description = {
            "Change the settings of many pools to those in a file. Creates the pools that don't exist.",
            "It never deletes: pools and settings that are not in the file stay as they are. The whole file is",
            "checked first, and one mistake changes nothing. On a terminal the command asks for confirmation if a",
            "change is risky. 'coordctl export' writes such a file.",
        },
        footer = {
            "",
            "  coordctl apply -f pools.yaml --dry-run",
            "  echo 'pools: {orders: {lease_ttl: 90s}}' | coordctl apply -f -",
        })
public final class ApplyCommand extends CliCommand {

    private static final int WRITERS = 4;

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "The file, in YAML or JSON, of at most 1 MiB; - for standard input.")
    private String file = "";

    @Option(names = "--dry-run", description = "Check the file and show the differences, but change nothing.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation, even if there are warnings.")
    private boolean yes;

    @Mixin
    private final RequesterOptions requester = new RequesterOptions();

    /** Why the cluster would reject a pool of the file. */
    private record EntryRejection(List<String> lines, ExitStatus status) {}

    /** @param now empty for a new pool */
    private record SettingChange(String pool, String key, String now, String then) {
        Struct json() {
            return new JsonObjectBuilder()
                    .with("setting", key)
                    .with("old", now)
                    .with("new", then)
                    .build();
        }
    }

    private record PoolUpdate(PoolEntry entry, List<SettingChange> changes, List<String> warnings) {
        Struct json() {
            return new JsonObjectBuilder()
                    .with("pool", entry.name())
                    .with("changes", changes.stream().map(SettingChange::json).toList())
                    .withTexts("warnings", warnings)
                    .build();
        }
    }

    private final Map<String, EntryRejection> rejections = new ConcurrentSkipListMap<>();
    private final Map<String, Set<String>> kept = new ConcurrentSkipListMap<>();

    @Override
    public Integer call() {
        PoolWorkers workers = new PoolWorkers(context);
        PoolsFile parsed = read();
        if (!parsed.mistakes().isEmpty()) {
            return reject(parsed.mistakes(), ExitStatus.USAGE);
        }
        workers.requireCluster();
        List<PoolUpdate> updates = workers.read(parsed.entries(), this::check);
        if (!rejections.isEmpty()) {
            return reject(
                    PoolsFile.shown(rejections.values().stream()
                            .flatMap(each -> each.lines().stream())
                            .toList()),
                    rejections.values().iterator().next().status());
        }
        kept.forEach((pool, keys) -> context.printNotice(
                "coordctl: " + pool + " keeps settings that are not in the file: " + String.join(", ", keys) + "."));
        if (dryRun) {
            print(updates, parsed.entries().size());
            context.printNotice("Nothing was changed.");
            return 0;
        }
        boolean isConfirmed = !asks(updates)
                || Confirmation.ofUnchanged(
                        context, question(updates), "yes", () -> question(workers.read(parsed.entries(), this::check)));
        return isConfirmed ? write(workers, updates, parsed.entries().size()) : ExitStatus.FAILED.code();
    }

    private PoolsFile read() {
        boolean isInput = file.equals("-");
        String name = isInput ? "stdin" : file;
        try {
            return PoolsFile.parse(
                    name,
                    isInput ? BoundedTextFile.read(context.standardInput()) : BoundedTextFile.read(Path.of(file)));
        } catch (IOException | InvalidPathException e) {
            throw new UsageException(name + ": " + e.getMessage() + ".");
        }
    }

    private int reject(List<String> mistakes, ExitStatus status) {
        mistakes.forEach(context::printError);
        context.printNotice("Nothing was changed.");
        return status.code();
    }

    /** Lets the cluster validate a pool. Empty if the pool is rejected, or has these settings already. */
    private Optional<PoolUpdate> check(PatientClient client, PoolEntry entry) {
        try {
            Optional<Pool> pool = client.find(entry.name());
            Map<String, String> wanted = PoolsFile.values(entry.settings());
            Map<String, String> own =
                    pool.map(each -> PoolsFile.values(each.getOwnSettings())).orElse(Map.of());
            Set<String> others = Sets.difference(own.keySet(), wanted.keySet());
            if (!others.isEmpty()) {
                kept.put(entry.name(), others);
            }
            if (own.entrySet().containsAll(wanted.entrySet())) {
                return Optional.empty();
            }
            UpdatePoolSettingsResponse validated = validate(client, entry, entry.settings());
            Map<String, String> now =
                    pool.map(each -> PoolsFile.values(each.getSettings())).orElse(Map.of());
            List<SettingChange> changes = new ArrayList<>();
            PoolsFile.values(validated.getSettings()).forEach((key, then) -> {
                // A setting that is not in the file may follow one that is.
                boolean differs = wanted.containsKey(key)
                        ? !then.equals(own.get(key))
                        : !then.equals(now.getOrDefault(key, then));
                if (differs) {
                    changes.add(new SettingChange(entry.name(), key, now.getOrDefault(key, ""), then));
                }
            });
            return Optional.of(new PoolUpdate(entry, changes, validated.getWarningsList()));
        } catch (StatusRuntimeException rejection) {
            Optional<PoolSettings> fitting = FittingInterval.addTo(
                    entry.settings(),
                    rejection,
                    () -> client.find(entry.name()),
                    () -> validate(client, entry, PoolSettings.getDefaultInstance())
                            .getSettings());
            if (fitting.isPresent()) {
                return check(client, new PoolEntry(entry.name(), entry.location(), fitting.get(), entry.locations()));
            }
            rejections.put(entry.name(), explain(entry, rejection));
            return Optional.empty();
        }
    }

    private UpdatePoolSettingsResponse validate(PatientClient client, PoolEntry entry, PoolSettings settings) {
        return client.read(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                request(entry).setSettings(settings).setValidateOnly(true).build());
    }

    /** Throws the rejection again if it doesn't concern this pool. */
    private static EntryRejection explain(PoolEntry entry, StatusRuntimeException rejection) {
        List<ViolatedRule> violations = ErrorDetails.of(rejection).violations();
        if (rejection.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
            return new EntryRejection(
                    List.of(entry.location() + ": " + entry.name() + ": "
                            + rejection.getStatus().getDescription()),
                    ExitStatus.FAILED);
        }
        if (violations.isEmpty()
                || !violations.stream().allMatch(each -> each.field().startsWith("settings."))) {
            throw rejection;
        }
        return new EntryRejection(
                violations.stream()
                        .map(each -> entry.locations()
                                        .getOrDefault(
                                                PoolsFile.key(each.field().replace("settings.", "")), entry.location())
                                + ": " + entry.name() + "." + ViolationFormatter.format(each, key -> key))
                        .toList(),
                ExitStatus.USAGE);
    }

    private UpdatePoolSettingsRequest.Builder request(PoolEntry entry) {
        return UpdatePoolSettingsRequest.newBuilder()
                .setPool(entry.name())
                .setSettings(entry.settings())
                .setRequestedBy(requester.requestedBy(context))
                .setComment(PoolText.settingsComment(requester.comment(), entry.settings()));
    }

    private boolean asks(List<PoolUpdate> updates) {
        return !yes
                && context.layout().isTerminal()
                && !context.json()
                && !warnings(updates).isEmpty();
    }

    private List<String> question(List<PoolUpdate> updates) {
        List<String> lines =
                new ArrayList<>(table(updates).lines(context.layout().plain()));
        lines.addAll(warnings(updates));
        return lines;
    }

    private int write(PoolWorkers workers, List<PoolUpdate> updates, int pools) {
        Set<String> written = ConcurrentHashMap.newKeySet();
        workers.stopOnInterrupt();
        try {
            workers.forEach(updates, WRITERS, (client, update) -> {
                client.write(
                        PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                        request(update.entry()).build());
                written.add(update.entry().name());
            });
        } catch (RuntimeException failure) {
            print(
                    updates.stream()
                            .filter(update -> written.contains(update.entry().name()))
                            .toList(),
                    pools);
            return workers.reportAbort(failure).code();
        }
        print(updates, pools);
        return 0;
    }

    private void print(List<PoolUpdate> updates, int pools) {
        context.printResult(() -> json(updates), () -> {
            if (!updates.isEmpty()) {
                context.print(table(updates));
                context.print("");
            }
            context.print(Formats.count(pools, "pool") + " in the file: " + updates.size()
                    + (dryRun ? " to change." : " changed."));
            warnings(updates).forEach(warning -> context.printNotice("coordctl: " + warning));
        });
    }

    private static Table table(List<PoolUpdate> updates) {
        return new Table.Columns<SettingChange>()
                .add("POOL", SettingChange::pool)
                .add("SETTING", SettingChange::key)
                .add("OLD", change -> change.now().equals(change.then()) ? change.now() + " (not set)" : change.now())
                .add("NEW", SettingChange::then)
                .of(updates.stream()
                        .flatMap(update -> update.changes().stream())
                        .toList());
    }

    private static List<String> warnings(List<PoolUpdate> updates) {
        return updates.stream()
                .flatMap(update -> update.warnings().stream()
                        .map(text -> update.entry().name() + ": " + SanitizedText.of(text) + "."))
                .toList();
    }

    private Struct json(List<PoolUpdate> updates) {
        return new JsonObjectBuilder()
                .with("dryRun", dryRun)
                .with("pools", updates.stream().map(PoolUpdate::json).toList())
                .build();
    }
}
