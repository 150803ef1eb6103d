package dev.coordinator.system.compatibility;

import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One way to run work, with a cell for each rule: its trials, or the reason why the rule doesn't apply.
 *
 * @param way the first argument of the program
 */
record WorkColumn(String title, Program program, String way, List<WorkTrial> trials, Map<WorkRule, String> exemptions) {

    /** Program that one or more columns use. Equal ones are built once. */
    interface Program {

        Launcher build(Path folder) throws IOException, InterruptedException;

        boolean usesHttp();
    }

    static WorkColumn of(String title, Program program, String way) {
        return new WorkColumn(title, program, way, List.of(), Map.of());
    }

    WorkColumn with(WorkTrial... more) {
        return new WorkColumn(
                title,
                program,
                way,
                Stream.concat(trials.stream(), Stream.of(more)).toList(),
                exemptions);
    }

    /** Moves the trials so far to the stage "integration". */
    WorkColumn slow() {
        return new WorkColumn(
                title, program, way, trials.stream().map(WorkTrial::slow).toList(), exemptions);
    }

    WorkColumn exempt(WorkRule rule, String reason) {
        Map<WorkRule, String> more = new EnumMap<>(Map.of(rule, reason));
        more.putAll(exemptions);
        return new WorkColumn(title, program, way, trials, more);
    }

    boolean tests(WorkRule rule) {
        return trials.stream().anyMatch(trial -> trial.rules().contains(rule));
    }
}
