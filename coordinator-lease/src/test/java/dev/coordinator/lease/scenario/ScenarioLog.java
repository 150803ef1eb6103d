package dev.coordinator.lease.scenario;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The log that a scenario writes, for the tests of other modules. */
public final class ScenarioLog {

    private ScenarioLog() {}

    public static List<ScenarioEntry> of(Path scenario) {
        List<ScenarioEntry> entries = new ArrayList<>();
        new ScenarioRunner((runner, entry, outcome) -> entries.add(entry)).play(ScenarioFile.read(scenario));
        return entries;
    }
}
