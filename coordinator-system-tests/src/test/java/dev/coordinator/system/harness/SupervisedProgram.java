package dev.coordinator.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Process of a program under {@code coordctl run}, as it recorded itself: its first and last sign of life, in seconds of the machine's uptime.
 *
 * @param process its process id
 */
public record SupervisedProgram(long process, String instance, long epoch, String reason, double first, double last) {

    /** Of lines such as {@code 1145.83 orders app-1 7 GRANTED 4711}. */
    static List<SupervisedProgram> all(List<String> lines, String pool) {
        Map<String, SupervisedProgram> programs = new LinkedHashMap<>();
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            if (words.length == 6 && words[1].equals(pool)) {
                double now = Double.parseDouble(words[0]);
                SupervisedProgram one = new SupervisedProgram(
                        Long.parseLong(words[5]), words[2], Long.parseLong(words[3]), words[4], now, now);
                programs.merge(words[5], one, (before, after) -> before.until(after.last()));
            }
        }
        return new ArrayList<>(programs.values());
    }

    private SupervisedProgram until(double later) {
        return new SupervisedProgram(process, instance, epoch, reason, first, later);
    }

    /** Whether there is such a process, and more of it than a status that its parent has not collected yet. */
    public boolean isAlive() {
        try {
            String stat = Files.readString(Path.of("/proc/" + process + "/stat"));
            return stat.charAt(stat.lastIndexOf(')') + 2) != 'Z';
        } catch (IOException e) {
            return false;
        }
    }
}
