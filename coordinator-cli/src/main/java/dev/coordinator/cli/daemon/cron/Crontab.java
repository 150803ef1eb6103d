package dev.coordinator.cli.daemon.cron;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Jobs of a crontab, by their names.
 *
 * <p>The name decides in which pool a job runs and which record it continues. So every host and every release must
 * compute the same name, wherever the line stands in the file.
 *
 * @param jobs in the order of the file
 * @param warnings about lines that don't do here what their author may expect
 */
record Crontab(Map<String, CrontabEntry> jobs, List<String> warnings) {

    private static final int DIGEST_LENGTH = 8;
    private static final int MAX_HINT_LENGTH = 24;

    /** Words of a command that say little about its job. */
    private static final Set<String> COMMON_WORDS = Set.of(
            "cd", "test", "command", "env", "exec", "nice", "ionice", "flock", "timeout", "sudo", "sh", "bash", "php",
            "python", "python3", "perl", "ruby", "node");

    /** Names the entries. Given names must be unique. */
    static Crontab of(List<CrontabEntry> entries, List<String> warningsOfLines) {
        Map<String, List<CrontabEntry>> unnamedByAction = entries.stream()
                .filter(entry -> entry.givenName().isEmpty())
                .collect(Collectors.groupingBy(CrontabEntry::action));
        Set<String> given =
                entries.stream().flatMap(entry -> entry.givenName().stream()).collect(Collectors.toSet());
        List<String> warnings = new ArrayList<>(warningsOfLines);
        Map<String, CrontabEntry> jobs = new LinkedHashMap<>();
        for (CrontabEntry entry : entries) {
            if (entry.givenName().isPresent()) {
                jobs.put(entry.givenName().get(), entry);
                continue;
            }
            List<CrontabEntry> alike = unnamedByAction.getOrDefault(entry.action(), List.of());
            boolean isRepeated = alike.size() > 1;
            if (isRepeated) {
                warnings.add("line " + entry.line() + ": another line has the same command, so this one becomes a new"
                        + " job when what tells them apart changes. To prevent that, write '# name: NAME' above it");
            }
            String base =
                    hint(entry.command()) + "-" + digest(isRepeated ? identityAmong(alike, entry) : entry.action());
            String name = base;
            for (int copy = 2; jobs.containsKey(name) || given.contains(name); copy++) {
                name = base + "-" + copy;
            }
            jobs.put(name, entry);
        }
        return new Crontab(Collections.unmodifiableMap(jobs), List.copyOf(warnings));
    }

    /**
     * Tells an entry from others with the same action: by its schedule, and by those variables in which it differs from
     * an entry that has the same schedule too.
     */
    private static String identityAmong(List<CrontabEntry> alike, CrontabEntry entry) {
        List<CrontabEntry> twins = alike.stream()
                .filter(other -> other.scheduleText().equals(entry.scheduleText()))
                .toList();
        Map<String, String> differing = new TreeMap<>(entry.variables());
        differing
                .entrySet()
                .removeIf(variable -> twins.stream()
                        .allMatch(twin ->
                                variable.getValue().equals(twin.variables().get(variable.getKey()))));
        return String.join("\0", entry.action(), entry.scheduleText(), differing.toString());
    }

    /** Digest by which hosts compare their files. Comments, line ends and the order of jobs don't change it. */
    String fingerprint() {
        return digest(jobs.entrySet().stream()
                .map(job -> job.getKey() + "\0" + job.getValue().content())
                .sorted()
                .collect(Collectors.joining("\0\0")));
    }

    /** Returns the name of the program that the command probably runs, so that people recognize the job. */
    private static String hint(String command) {
        for (String step : Splitter.onPattern("[;&|]+").trimResults().split(command)) {
            if (step.matches("(?s)(cd|test|command|source|\\.|\\[)\\s.*")) {
                continue; // It only prepares the next step.
            }
            for (String word : Splitter.onPattern("[\\s'\"(){}]+").split(step)) {
                String file = word.substring(word.lastIndexOf('/') + 1);
                if (!word.contains("=")
                        && file.matches("[A-Za-z][A-Za-z0-9._-]*")
                        && !file.endsWith(".lock")
                        && !COMMON_WORDS.contains(file)) {
                    return file.substring(0, Math.min(file.length(), MAX_HINT_LENGTH));
                }
            }
        }
        return "job";
    }

    private static String digest(String text) {
        return Hashing.sha256()
                .hashString(text, StandardCharsets.UTF_8)
                .toString()
                .substring(0, DIGEST_LENGTH);
    }
}
