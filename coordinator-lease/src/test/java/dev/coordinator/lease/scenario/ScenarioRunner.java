package dev.coordinator.lease.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.Recovery;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.StateSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Runner of a scenario, step by step.
 *
 * <p>Times in a scenario are true times. Cluster time is lower by the time that was lost in leader changes.
 */
final class ScenarioRunner {

    private final ScenarioCluster scenarioCluster = new ScenarioCluster();
    private final ScenarioRoles scenarioRoles = new ScenarioRoles();
    private final EntryObserver observer;
    private final Map<PoolName, String> leaseStates = new TreeMap<>();
    private StateSnapshot backup = scenarioCluster.any().snapshot();
    private boolean hasRecovered;
    private long now;
    private long forgotten;

    /** Observer of every entry, its results and the state after it. */
    interface EntryObserver {
        void onEntry(ScenarioRunner scenarioRunner, ScenarioEntry scenarioEntry, ScenarioCluster.Outcome outcome);
    }

    ScenarioRunner(EntryObserver observer) {
        this.observer = observer;
    }

    /** Whether the cluster was recovered: later entries belong to another log. */
    boolean hasRecovered() {
        return hasRecovered;
    }

    /** The scenario with its actual outcomes. */
    ScenarioFile play(ScenarioFile scenarioFile) {
        List<ScenarioFile.Line> played = new ArrayList<>();
        for (ScenarioFile.Line line : scenarioFile.lines()) {
            played.add(line.isStep() ? new ScenarioFile.Line(line.linePosition(), line.text(), outcomes(line)) : line);
        }
        return scenarioFile.with(played);
    }

    private List<String> outcomes(ScenarioFile.Line line) {
        try {
            return play(line).stream().map(outcome -> "    " + outcome).toList();
        } catch (IllegalArgumentException e) {
            ScenarioSyntaxException scenarioSyntaxException =
                    line.linePosition().complaint(String.valueOf(e.getMessage()));
            scenarioSyntaxException.initCause(e);
            throw scenarioSyntaxException;
        } catch (AssertionError e) {
            throw new AssertionError(line.linePosition() + ": " + e.getMessage(), e);
        }
    }

    private List<String> play(ScenarioFile.Line line) {
        TokenReader tokenReader = new TokenReader(line.linePosition(), line.text());
        if (tokenReader.accept("at")) {
            long time = tokenReader.span("a time");
            if (time < now) {
                throw tokenReader.complaint("the story is at " + ScenarioDuration.text(now) + " already");
            }
            now = time;
        }
        if (tokenReader.accept("a", "new", "leader", "begins")) {
            tokenReader.end();
            return newLeader(line.linePosition());
        }
        if (tokenReader.accept("a", "backup", "is", "taken")) {
            tokenReader.end();
            backup = machine().snapshot();
            return List.of(
                    "of cluster time " + ScenarioDuration.text(backup.time().millis()));
        }
        if (tokenReader.accept("the", "cluster", "is", "recovered")) {
            return recovered(tokenReader);
        }
        if (tokenReader.accept("explain")) {
            PoolName pool = new PoolName(tokenReader.take("a pool"));
            tokenReader.end();
            return machine().explain(pool).map(ScenarioOutput::explanation).orElse(List.of(pool + ": gone"));
        }
        if (tokenReader.accept("look", "at")) {
            PoolName pool = new PoolName(tokenReader.take("a pool"));
            tokenReader.end();
            return look(pool);
        }
        long stamp = tokenReader.accept("stamped") ? tokenReader.span("a stamp") : now - forgotten;
        if (tokenReader.accept("time", "passes")) {
            tokenReader.end();
            return applied(stamp, List.of());
        }
        List<ScenarioRoles.Line> commands = new ArrayList<>();
        for (String each : tokenReader.rest().split(";", -1)) {
            commands.add(scenarioRoles.line(line.linePosition(), each));
        }
        return applied(stamp, commands);
    }

    /** The first entry of a new leader is a tick with the cluster time that was applied before. */
    private List<String> newLeader(LinePosition linePosition) {
        long behind = now - forgotten - machine().time().millis();
        if (behind < 0) {
            throw linePosition.complaint("cluster time is ahead of the story");
        }
        forgotten += behind;
        List<String> lines = new ArrayList<>();
        lines.add("cluster time stood still for " + ScenarioDuration.text(behind));
        lines.addAll(applied(now - forgotten, List.of()));
        return lines;
    }

    /** Restore from the backup, or forced recovery from a surviving node. */
    private List<String> recovered(TokenReader tokenReader) {
        StateSnapshot stored =
                tokenReader.accept("from", "the", "backup") ? backup : machine().snapshot();
        long floor = tokenReader.accept("above", "epoch") ? tokenReader.number("an epoch") : 0;
        long wall = tokenReader.accept("by", "a", "clock", "at") ? tokenReader.span("a time") : now;
        boolean unsafeNow = tokenReader.accept("unsafe", "now");
        tokenReader.end();
        Requester operator = new Requester(ScenarioOperation.NAME, "");
        List<Violation> violations = scenarioCluster.recover(stored, new Recovery(wall, floor, unsafeNow, operator));
        if (!violations.isEmpty()) {
            return List.of(ScenarioOutput.refusal(violations));
        }
        hasRecovered = true;
        forgotten = now - machine().time().millis();
        List<String> lines = new ArrayList<>();
        lines.add("last epoch " + machine().snapshot().lastEpoch());
        lines.addAll(leaseStates(new ScenarioCluster.Outcome(List.of(), List.of()), true));
        return List.copyOf(lines);
    }

    private List<String> applied(long timestampMillis, List<ScenarioRoles.Line> requests) {
        ScenarioEntry scenarioEntry = new ScenarioEntry(
                new EntryTimestamp(new ClusterTime(timestampMillis), now),
                requests.stream().map(ScenarioRoles.Line::command).toList());
        ScenarioCluster.Outcome outcome = scenarioCluster.apply(scenarioEntry);
        observer.onEntry(this, scenarioEntry, outcome);
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            CommandResult commandResult = outcome.commandResults().get(i);
            if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
                requests.get(i).receiver().ifPresent(receiver -> receiver.receive(checkInResult));
            }
            lines.add(ScenarioOutput.result(requests.get(i).senderName(), commandResult));
        }
        for (Change change : outcome.changes()) {
            assertThat(change.wallMillis()).isEqualTo(now);
            lines.add("! " + ScenarioOutput.change(change));
        }
        lines.addAll(leaseStates(outcome, requests.isEmpty()));
        return lines;
    }

    /** States of the pools concerned by the commands, and of all pools that changed. */
    private List<String> leaseStates(ScenarioCluster.Outcome outcome, boolean all) {
        TreeSet<PoolName> pools = new TreeSet<>();
        outcome.changes().forEach(change -> pools.add(change.pool()));
        for (CommandResult commandResult : outcome.commandResults()) {
            if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
                pools.add(checkInResult.pool());
            }
        }
        for (PoolView view : machine().list("", Optional.empty(), 100)) {
            boolean changed = !ScenarioOutput.leaseState(view, forgotten).equals(leaseStates.get(view.name()));
            if (all || changed) {
                pools.add(view.name());
            }
        }
        List<String> lines = new ArrayList<>();
        for (PoolName pool : pools) {
            String leaseState = machine()
                    .view(pool)
                    .map(view -> ScenarioOutput.leaseState(view, forgotten))
                    .orElse("gone");
            leaseStates.put(pool, leaseState);
            lines.add(pool + ": " + leaseState);
        }
        return lines;
    }

    private List<String> look(PoolName pool) {
        List<String> lines = new ArrayList<>(machine()
                .instances(pool, Optional.empty(), 100)
                .map(instances ->
                        instances.stream().map(ScenarioOutput::instance).toList())
                .orElse(List.of(pool + ": gone")));
        machine()
                .view(pool)
                .flatMap(PoolView::failing)
                .ifPresent(failing -> lines.add(pool + ": keeps failing, " + failing.terms() + " terms in a row"));
        return lines;
    }

    LeaseStateMachine machine() {
        return scenarioCluster.any();
    }
}
