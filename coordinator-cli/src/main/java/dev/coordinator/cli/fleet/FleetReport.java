package dev.coordinator.cli.fleet;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.Struct;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.v1.HostPrimaries;
import dev.coordinator.v1.MovePlan;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.MovePrimariesRequest.GoalCase;
import dev.coordinator.v1.MovePrimariesResponse;
import dev.coordinator.v1.MoveState;
import dev.coordinator.v1.MoveSummary;
import dev.coordinator.v1.PoolMove;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Output of a {@link FleetCommand}: its progress, the result of each pool, the primaries of each host, and the exit status. */
final class FleetReport {

    private final CommandContext context;
    private final GoalCase goal;
    private final SortedMap<String, PoolMove> moves = new TreeMap<>();
    private final Set<String> warnings = new HashSet<>();
    private MoveSummary summary = MoveSummary.getDefaultInstance();

    /** Primaries by host when the first node began. */
    private final Map<String, Integer> before = new HashMap<>();

    /** Pools that are planned, and have no result yet. */
    private final Set<String> open = new HashSet<>();

    private boolean isDryRun;
    private boolean isNewAttempt;
    private boolean isFinished;
    private int begunAttempts;
    private int ended;

    FleetReport(CommandContext context, GoalCase goal) {
        this.context = context;
        this.goal = goal;
    }

    /** Prepares for the messages of another call, and returns its request: what is done needs no confirmation any more. */
    MovePrimariesRequest beginAttempt(MovePrimariesRequest request) {
        isDryRun = request.getDryRun();
        isNewAttempt = true;
        isFinished = false;
        if (!request.hasConfirmed()) {
            return request;
        }
        Set<String> done =
                only(MoveState.MOVE_STATE_DONE).map(PoolMove::getPool).collect(Collectors.toSet());
        List<PoolMove> rest = request.getConfirmed().getPoolsList().stream()
                .filter(move -> !done.contains(move.getPool()))
                .toList();
        return request.toBuilder()
                .setConfirmed(MovePlan.newBuilder().addAllPools(rest))
                .build();
    }

    void add(MovePrimariesResponse message) {
        if (isNewAttempt && (message.getPoolsCount() > 0 || message.hasSummary())) {
            isNewAttempt = false;
            begunAttempts += isDryRun ? 0 : 1;
            moves.values().removeIf(move -> move.getState() != MoveState.MOVE_STATE_DONE);
            open.clear();
        }
        message.getPoolsList().forEach(this::add);
        if (message.hasSummary()) {
            summary = message.getSummary();
            if (ended == 0) {
                summary.getHostsList().forEach(host -> before.put(host.getValue(), host.getBefore()));
            }
            summary.getWarningsList().stream().filter(warnings::add).forEach(context::printError);
        }
        isFinished = message.getFinished();
    }

    private void add(PoolMove move) {
        moves.put(move.getPool(), move);
        if (move.getState() == MoveState.MOVE_STATE_PLANNED) {
            open.add(move.getPool());
            if (!isDryRun && !move.getJob().isEmpty()) {
                context.printNotice(move.getPool() + ": " + noteOf(move));
            }
        } else if (open.remove(move.getPool())) {
            boolean hasMoved = move.getState() == MoveState.MOVE_STATE_DONE
                    && !move.getTo().isEmpty();
            ended++;
            context.printNotice("[" + ended + "/" + (ended + open.size()) + "] " + move.getPool() + ": "
                    + (hasMoved ? move.getTo() + " is primary" : word(move.getState())));
        }
    }

    /** Number of calls in which a node has begun to change pools. */
    int begunAttempts() {
        return begunAttempts;
    }

    /** The planned pools, with only the fields that confirm them. */
    List<PoolMove> planned() {
        return only(MoveState.MOVE_STATE_PLANNED)
                .map(move -> move.toBuilder()
                        .clearState()
                        .clearInstanceIds()
                        .clearNote()
                        .clearJob()
                        .clearLosesLastStandby()
                        .build())
                .toList();
    }

    /** The plan for the confirmation prompt, which is plain text. */
    List<String> preview() {
        List<String> lines = tables(context.layout().plain());
        lines.addAll(notes());
        lines.add(counts());
        return lines;
    }

    /** Prints what the node has reported. The status of a dry run is the one that the real run would have. */
    @CanIgnoreReturnValue
    ExitStatus print() {
        context.printResult(this::json, () -> {
            context.print(tables(context.layout()));
            context.printWrapped(counts());
        });
        notes().forEach(context::printError);
        return only(MoveState.MOVE_STATE_LEFT).findAny().isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }

    private List<String> tables(TextLayout layout) {
        List<String> lines = new ArrayList<>();
        if (!moves.isEmpty()) {
            boolean hasSwitchovers =
                    moves.values().stream().anyMatch(move -> !move.getTo().isEmpty());
            lines.addAll(new Table.Columns<PoolMove>()
                    .add("POOL", PoolMove::getPool)
                    .addIf(hasSwitchovers, "FROM", PoolMove::getFrom)
                    .addIf(hasSwitchovers, "TO", PoolMove::getTo)
                    .addIf(
                            goal == GoalCase.DRAIN || goal == GoalCase.UNDO_DRAIN,
                            goal == GoalCase.DRAIN ? "CORDON" : "UNCORDON",
                            move -> String.join(",", move.getInstanceIdsList()))
                    .add("RESULT", move -> word(move.getState()))
                    .of(moves.values())
                    .lines(layout));
            lines.add("");
        }
        if (isFinished) {
            lines.addAll(new Table.Columns<HostPrimaries>()
                    .add(SanitizedText.of(summary.getLabel().toUpperCase(Locale.ROOT)), HostPrimaries::getValue)
                    .add("PRIMARIES BEFORE", this::before)
                    .add("AFTER", HostPrimaries::getAfter)
                    .of(summary.getHostsList())
                    .lines(layout));
            lines.add("");
        }
        return lines;
    }

    private int before(HostPrimaries host) {
        return before.getOrDefault(host.getValue(), host.getBefore());
    }

    private List<String> notes() {
        return moves.values().stream()
                .filter(move -> !noteOf(move).isEmpty())
                .map(move -> move.getPool() + (move.getState() == MoveState.MOVE_STATE_LEFT ? " is left: " : ": ")
                        + noteOf(move) + ".")
                .toList();
    }

    private static String noteOf(PoolMove move) {
        return move.getJob().isEmpty() ? move.getNote() : "it waits for the end of the job " + move.getJob();
    }

    private String counts() {
        String counts = Stream.of(MoveState.MOVE_STATE_DONE, MoveState.MOVE_STATE_PLANNED, MoveState.MOVE_STATE_LEFT)
                .filter(state -> only(state).findAny().isPresent())
                .map(state -> only(state).count() + " " + word(state))
                .collect(Collectors.joining(", "));
        return Formats.count(summary.getPools(), "pool") + (summary.getSeesAllPools() ? "" : " that you may read")
                + ": " + (counts.isEmpty() ? "nothing to do" : counts) + ".";
    }

    private Stream<PoolMove> only(MoveState state) {
        return moves.values().stream().filter(move -> move.getState() == state);
    }

    private static String word(MoveState state) {
        return state.name().replace("MOVE_STATE_", "").toLowerCase(Locale.ROOT);
    }

    private Struct json() {
        List<Struct> hosts = summary.getHostsList().stream()
                .map(host -> new JsonObjectBuilder()
                        .with("value", host.getValue())
                        .with("before", before(host))
                        .with("after", host.getAfter())
                        .build())
                .toList();
        return new JsonObjectBuilder()
                .with("dryRun", isDryRun)
                .with("label", summary.getLabel())
                .with("seesAllPools", summary.getSeesAllPools())
                .with("pools", moves.values().stream().map(FleetReport::json).toList())
                .with("primaries", isFinished ? hosts : List.of())
                .build();
    }

    private static Struct json(PoolMove move) {
        return new JsonObjectBuilder()
                .with("pool", move.getPool())
                .with("result", word(move.getState()).toUpperCase(Locale.ROOT))
                .with("from", move.getFrom())
                .with("to", move.getTo())
                .withTexts("instances", move.getInstanceIdsList())
                .with("note", noteOf(move))
                .build();
    }
}
