package dev.coordinator.cli.pool;

import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommonOptions;
import dev.coordinator.cli.command.ReadOptions;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.cli.text.ParsedTime;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = {
            "Show who was primary of a pool, when and why; oldest first.",
            "The history contains the last 64 grants and other recent changes of the pool. With -o wide it also shows",
            "the candidates' ranking for changes that are not grants.",
        },
        footer = {
            "",
            "  coordctl history orders --since 2h",
            "  coordctl history orders --since 14:30",
            "  coordctl history orders -n 5 -o json",
        })
public final class HistoryCommand extends CliCommand {

    private static final int MAX_CHANGES = 1000;
    private static final int MAX_GRANTS_KEPT = 64;
    private static final int MAX_CHANGES_KEPT = 128;

    @Parameters(paramLabel = "POOL", description = "The pool.")
    private String pool = "";

    @Option(
            names = "--since",
            paramLabel = "DURATION|TIME",
            description =
                    "Only changes since then: 2h, 14:30 (the last one, local time), 2026-03-01T14:30 (local time) or"
                            + " 2026-03-01T14:30:00Z. Compares the wall clocks of the nodes and of this machine.")
    private String since = "";

    @Option(names = "-n", paramLabel = "N", description = "Only the latest N changes; 1 to 1000.")
    @Nullable
    private Integer latest;

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Override
    public Integer call() {
        if (latest != null) {
            CommonOptions.requireRange("-n", latest, 1, MAX_CHANGES);
        }
        Instant from = from();
        GetHistoryResponse response = context.read(
                PoolServiceGrpc.getGetHistoryMethod(),
                GetHistoryRequest.newBuilder()
                        .setPool(pool)
                        .setLimit(latest == null ? 0 : latest)
                        .setConsistency(read.consistency())
                        .build());
        List<Change> changes = response.getChangesList().stream()
                .filter(change -> isSince(change, from))
                .toList();
        if (!since.isEmpty()) {
            completeSince(response.getChangesList())
                    .filter(change -> isSince(change, from))
                    .ifPresent(change -> context.printNotice("coordctl: The history before "
                            + Formats.timestamp(change.getTime(), context.zone())
                            + " is incomplete, because old changes are deleted."));
        }
        context.printResult(response.toBuilder().clearChanges().addAllChanges(changes), () -> {
            if (changes.isEmpty()) {
                context.printNotice(
                        response.getChangesCount() == 0
                                ? "The pool '" + pool + "' has no history yet."
                                : "The pool '" + pool + "' had no changes in that time.");
            } else {
                changes.forEach(change ->
                        context.print(PoolText.historyLines(change, context.layout(), context.zone(), context.wide())));
            }
        });
        return 0;
    }

    private static boolean isSince(Change change, Instant time) {
        return !Instant.ofEpochSecond(change.getTime().getSeconds()).isBefore(time);
    }

    /**
     * The first change since which the history is complete; empty if nothing was deleted yet. A new grant replaces the
     * oldest grant; when the history is full, the oldest change that is not a grant is deleted.
     */
    private static Optional<Change> completeSince(List<Change> kept) {
        List<Change> grants = kept.stream().filter(HistoryCommand::isGrant).toList();
        List<Change> others = kept.stream().filter(change -> !isGrant(change)).toList();
        Stream<Change> oldestGrant = grants.stream().limit(grants.size() < MAX_GRANTS_KEPT ? 0 : 1);
        Stream<Change> oldestOther = others.stream().limit(kept.size() < MAX_CHANGES_KEPT ? 0 : 1);
        return Stream.concat(oldestGrant, oldestOther).max(Comparator.comparingLong(Change::getLogIndex));
    }

    private static boolean isGrant(Change change) {
        return change.getKind() == ChangeKind.CHANGE_KIND_GRANTED;
    }

    private Instant from() {
        if (since.isEmpty()) {
            return Instant.MIN;
        }
        try {
            return ParsedTime.past(since, context.time().instant(), context.zone());
        } catch (IllegalArgumentException e) {
            throw new UsageException("--since: " + e.getMessage() + ".");
        }
    }
}
