package dev.coordinator.lease.scenario;

import java.util.ArrayList;
import java.util.List;

/** Readable difference between the written and the actual outcomes; empty if there is none. */
final class ScenarioDifference {

    private ScenarioDifference() {}

    static String between(ScenarioFile written, ScenarioFile played) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < written.lines().size(); i++) {
            ScenarioFile.Line line = written.lines().get(i);
            List<String> now = played.lines().get(i).outcomes();
            if (!line.outcomes().equals(now)) {
                lines.add(line.linePosition() + ": " + line.text());
                marked(lines, line.outcomes(), now);
            }
        }
        return String.join("\n", lines);
    }

    /** Common lines appear once; of the others, the written ones come first. */
    private static void marked(List<String> lines, List<String> written, List<String> now) {
        int same = 0;
        while (same < Math.min(written.size(), now.size()) && written.get(same).equals(now.get(same))) {
            lines.add(" " + now.get(same++));
        }
        int tail = 0;
        while (tail < Math.min(written.size(), now.size()) - same
                && written.get(written.size() - 1 - tail).equals(now.get(now.size() - 1 - tail))) {
            tail++;
        }
        written.subList(same, written.size() - tail).forEach(line -> lines.add("-" + line));
        now.subList(same, now.size() - tail).forEach(line -> lines.add("+" + line));
        now.subList(now.size() - tail, now.size()).forEach(line -> lines.add(" " + line));
    }
}
