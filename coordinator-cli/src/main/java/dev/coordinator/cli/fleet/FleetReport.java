package dev.coordinator.cli.fleet;

import static dev.coordinator.cli.fleet.FleetCommand.only;

import com.google.common.collect.Sets;
import com.google.protobuf.Struct;
import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.v1.Instance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Output of a {@link FleetCommand}: its steps, the primaries of each host, and the exit status. */
record FleetReport(CommandContext context, String label, Optional<String> instancesHeading, List<PoolMembers> before) {

    /** Prints a dry run, and returns the status that the real run would have. */
    ExitStatus printPlan(List<PoolStep> plan) {
        print(plan, primaries(before, only(StepResult.PLANNED, plan)), true);
        context.printNotice("Nothing was changed.");
        return status(plan);
    }

    /** Prints a run that has ended early. */
    void printPart(Collection<PoolStep> steps) {
        print(steps, primaries(before, only(StepResult.DONE, steps)), false);
    }

    ExitStatus printResult(Collection<PoolStep> steps, List<PoolMembers> after) {
        print(steps, primaries(after, List.of()), false);
        return status(steps);
    }

    private static ExitStatus status(Collection<PoolStep> steps) {
        return only(StepResult.LEFT, steps).isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }

    /** The plan for the confirmation prompt, which is plain text. */
    List<String> preview(List<PoolStep> plan) {
        TextLayout plain = context.layout().plain();
        List<String> lines = tables(plan, primaries(before, only(StepResult.PLANNED, plan)), plain);
        lines.addAll(notes(plan));
        lines.add(summary(plan));
        return lines;
    }

    static String progress(PoolStep step) {
        return step.result() == StepResult.LEFT ? "left" : step.to().isEmpty() ? "done" : step.to() + " is primary";
    }

    private void print(Collection<PoolStep> steps, Map<String, Integer> after, boolean dryRun) {
        context.printResult(() -> json(steps, after, dryRun), () -> {
            context.print(tables(steps, after, context.layout()));
            context.printWrapped(summary(steps));
        });
        notes(steps).forEach(context::printError);
    }

    private List<String> tables(Collection<PoolStep> steps, Map<String, Integer> after, TextLayout layout) {
        List<String> lines = new ArrayList<>();
        if (!steps.isEmpty()) {
            boolean moves = steps.stream().anyMatch(step -> !step.to().isEmpty());
            lines.addAll(new Table.Columns<PoolStep>()
                    .add("POOL", PoolStep::pool)
                    .addIf(moves, "FROM", PoolStep::from)
                    .addIf(moves, "TO", PoolStep::to)
                    .addIf(
                            instancesHeading.isPresent(),
                            instancesHeading.orElse(""),
                            step -> String.join(",", step.instances()))
                    .add("RESULT", step -> Formats.fromEnum(step.result()))
                    .of(steps)
                    .lines(layout));
            lines.add("");
        }
        Map<String, Integer> old = primaries(before, List.of());
        lines.addAll(new Table.Columns<String>()
                .add(SanitizedText.of(label.toUpperCase(Locale.ROOT)), host -> host)
                .add("PRIMARIES BEFORE", host -> old.getOrDefault(host, 0))
                .add("AFTER", host -> after.getOrDefault(host, 0))
                .of(Sets.union(old.keySet(), after.keySet()))
                .lines(layout));
        lines.add("");
        return lines;
    }

    private static List<String> notes(Collection<PoolStep> steps) {
        return steps.stream()
                .filter(step -> !step.note().isEmpty())
                .map(step -> step.pool() + (step.result() == StepResult.LEFT ? " is left: " : ": ") + step.note() + ".")
                .toList();
    }

    private String summary(Collection<PoolStep> steps) {
        String counts = Stream.of(StepResult.DONE, StepResult.PLANNED, StepResult.LEFT)
                .filter(result -> !only(result, steps).isEmpty())
                .map(result -> only(result, steps).size() + " " + Formats.fromEnum(result))
                .collect(Collectors.joining(", "));
        return Formats.count(before.size(), "pool") + ": " + (counts.isEmpty() ? "nothing to do" : counts) + ".";
    }

    private Struct json(Collection<PoolStep> steps, Map<String, Integer> after, boolean dryRun) {
        Map<String, Integer> old = primaries(before, List.of());
        List<Struct> hosts = Sets.union(old.keySet(), after.keySet()).stream()
                .map(host -> new JsonObjectBuilder()
                        .with("value", host)
                        .with("before", old.getOrDefault(host, 0))
                        .with("after", after.getOrDefault(host, 0))
                        .build())
                .toList();
        return new JsonObjectBuilder()
                .with("dryRun", dryRun)
                .with("label", label)
                .with("pools", steps.stream().map(PoolStep::json).toList())
                .with("primaries", hosts)
                .build();
    }

    /** Number of primaries on each host with a live instance, after these steps. */
    private Map<String, Integer> primaries(List<PoolMembers> pools, List<PoolStep> steps) {
        Map<String, String> moved = new HashMap<>();
        steps.stream().filter(step -> !step.to().isEmpty()).forEach(step -> moved.put(step.pool(), step.host()));
        Map<String, Integer> counts = new TreeMap<>();
        for (PoolMembers pool : pools) {
            pool.instances().stream()
                    .filter(Instance::getLive)
                    .forEach(each -> counts.putIfAbsent(PoolMembers.host(each, label), 0));
            Optional.ofNullable(moved.get(pool.name()))
                    .or(() -> pool.primary().map(primary -> PoolMembers.host(primary, label)))
                    .ifPresent(host -> counts.merge(host, 1, Integer::sum));
        }
        counts.remove("");
        return counts;
    }
}
