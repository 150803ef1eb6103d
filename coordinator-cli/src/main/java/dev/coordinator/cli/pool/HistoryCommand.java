package dev.coordinator.cli.pool;

import com.google.protobuf.util.Timestamps;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ReadOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.ParsedTime;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = {
            "Show what has happened in all pools, or in one; oldest first.",
            "Without POOL, it shows the last 24 hours, and groups the events that have one cause, such as the failovers",
            "of a dead host. With -o wide it also lists the events of each group.",
            "With POOL, it shows who was primary, when and why. A pool keeps its last 64 grants and other recent",
            "changes. With -o wide it also shows every step of a handover, and the candidates' ranking for each.",
        },
        footer = {
            "",
            "  coordctl history --since 22:00 --until 06:00",
            "  coordctl history --host app-04 --severity problem",
            "  coordctl history orders --since 2h",
            "  coordctl history orders -n 5 -o json",
        })
public final class HistoryCommand extends CliCommand {

    private static final int MAX_CHANGES = 1000;
    private static final int MAX_GRANTS_KEPT = 64;
    private static final int MAX_CHANGES_KEPT = 128;
    private static final Set<ChangeKind> JOB_EVENTS = Set.of(
            ChangeKind.CHANGE_KIND_JOB_FAILED,
            ChangeKind.CHANGE_KIND_JOB_INTERRUPTED,
            ChangeKind.CHANGE_KIND_JOB_MISSED);

    @Parameters(paramLabel = "POOL", arity = "0..1", description = "The pool. Default: all pools.")
    @Nullable
    private String pool;

    @Option(
            names = "--since",
            paramLabel = "DURATION|TIME",
            description =
                    "Only changes since then: 2h, 14:30 (the last one, local time), 2026-03-01T14:30 (local time) or"
                            + " 2026-03-01T14:30:00Z. Compares the wall clocks of the nodes and of this machine.")
    private String since = "";

    @Option(
            names = "--until",
            paramLabel = "DURATION|TIME",
            description = "Only changes until then, written as for --since.")
    private String until = "";

    @Option(
            names = "-n",
            paramLabel = "N",
            description =
                    "Only the latest N changes; 1 to 1000. Without POOL: the N most important lines; 1 to 500, default 100.")
    @Nullable
    private Integer latest;

    @Option(names = "--no-jobs", description = "With POOL: leave out the failed, interrupted and missed runs of jobs.")
    private boolean skipsJobs;

    @Mixin
    private final EventReport events = new EventReport();

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Override
    public Integer call() {
        Optional<Instant> from = time("--since", since);
        Optional<Instant> to = time("--until", until);
        if (from.isPresent() && to.isPresent() && to.get().isBefore(from.get())) {
            throw new UsageException("--until " + until + " is before --since " + since + ".");
        }
        if (pool == null && skipsJobs) {
            throw new UsageException("--no-jobs works only with POOL.");
        }
        if (pool == null) {
            events.print(context, from, to, Optional.ofNullable(latest), read.consistency());
        } else {
            events.requireNoFilter(pool);
            printHistory(pool, from.orElse(Instant.MIN), to);
        }
        return 0;
    }

    private void printHistory(String pool, Instant from, Optional<Instant> to) {
        if (latest != null) {
            CommonOptions.requireRange("-n", latest, 1, MAX_CHANGES);
        }
        GetHistoryResponse response = context.read(
                PoolServiceGrpc.getGetHistoryMethod(),
                GetHistoryRequest.newBuilder()
                        .setPool(pool)
                        .setLimit(latest == null || to.isPresent() || skipsJobs ? 0 : latest)
                        .setConsistency(read.consistency())
                        .build());
        List<Change> inRange = response.getChangesList().stream()
                .filter(change -> !skipsJobs || !JOB_EVENTS.contains(change.getKind()))
                .filter(change -> isSince(change, from))
                .filter(change -> to.isEmpty() || !isSince(change, to.get().plusSeconds(1)))
                .toList();
        List<Change> changes =
                inRange.subList(latest == null ? 0 : Math.max(0, inRange.size() - latest), inRange.size());
        long forgotten = response.getForgottenUntilMs();
        if (forgotten > 0 && !Instant.ofEpochMilli(forgotten).isBefore(from)) {
            context.printNotice(
                    "coordctl: The history up to " + Formats.timestamp(Timestamps.fromMillis(forgotten), context.zone())
                            + " is missing, because the cluster's state was too large.");
        } else if (!since.isEmpty()) {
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
                (context.wide() ? changes : withoutSteps(changes))
                        .forEach(change -> context.print(
                                PoolText.historyLines(change, context.layout(), context.zone(), context.wide())));
            }
        });
    }

    /** Leaves out the routine steps that led to a grant, because the grant sums them up. A failure stays. */
    private static List<Change> withoutSteps(List<Change> changes) {
        List<Change> shown = new ArrayList<>();
        boolean grantFollows = false;
        for (Change change : changes.reversed()) {
            if (isGrant(change) || change.getKind() == ChangeKind.CHANGE_KIND_DRAIN_CALLED_OFF) {
                grantFollows = isGrant(change);
            } else if (grantFollows && (change.getPlanned() || change.getKind() == ChangeKind.CHANGE_KIND_DESIGNATED)) {
                continue;
            }
            shown.addFirst(change);
        }
        return shown;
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

    private Optional<Instant> time(String option, String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(CommonOptions.requireValid(
                option, () -> ParsedTime.past(text, context.time().instant(), context.zone())));
    }
}
