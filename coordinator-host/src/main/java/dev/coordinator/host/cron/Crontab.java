package dev.coordinator.host.cron;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Jobs of a crontab, by their names.
 *
 * <p>The name decides which record a job continues. So every host and every release must
 * compute the same name, wherever the line stands in the file. Where releases differ, {@link CrontabReader} chooses.
 *
 * <p>A wrong line or variable never renames another job. If a host can't tell which name a job had, it rejects that
 * job's line too, until the file is corrected.
 *
 * @param jobs in the order of the file
 * @param warnings about lines that don't do here what their author may expect
 * @param rejections the lines that define no job because they are wrong, in the order of the file
 */
record Crontab(Map<String, CrontabEntry> jobs, List<String> warnings, List<RejectedLine> rejections) {

    /**
     * A wrong line. Its text may contain passwords, so only the reason is shown.
     *
     * @param reason has any word of the line in single quotes, after a space
     */
    record RejectedLine(int line, String text, String reason) {

        /** It reaches to the last quote that is no apostrophe, because the word may contain quotes itself. */
        private static final Pattern QUOTATION = Pattern.compile("(?s) '(.*)'(?!\\p{L})");

        private static final Pattern SCHEDULE_FIELDS = Pattern.compile("(?!.*[0-9]{3})[-,/*?~0-9 ]*");

        /** A schedule and a user, even if they are wrong. */
        private static final Pattern COLUMNS = Pattern.compile("\\s*(\\S+\\s+){1,7}");

        boolean hasCommand(String command) {
            int start = text.endsWith(command) ? text.length() - command.length() : text.indexOf(command + "%");
            return start > 0 && COLUMNS.matcher(text.substring(0, start)).matches();
        }

        boolean isVariable() {
            return text.matches("(?s)\\s*(export\\s+)?[A-Za-z_][^\\s=]*\\s*=.*");
        }

        /** For the cluster. If a column is missing, the quoted word is part of the command, and may be a password. */
        String withoutQuotedWords() {
            return QUOTATION
                    .matcher(toString())
                    .replaceAll(
                            quoted -> SCHEDULE_FIELDS.matcher(quoted.group(1)).matches() ? "$0" : " '...'");
        }

        /** For the log of this host. */
        @Override
        public String toString() {
            return "line " + line + ": " + reason;
        }
    }

    private static final int DIGEST_LENGTH = 8;
    private static final int MAX_DESCRIBED = 10;
    private static final int MAX_HINT_LENGTH = 24;

    /** With these characters, a value can contain several words. */
    private static final CharMatcher QUOTING = CharMatcher.anyOf("'\"`\\({");

    private static final Pattern HINT = Pattern.compile("[A-Za-z][A-Za-z0-9._-]*");

    /** Words of a command that say little about its job. */
    private static final Set<String> COMMON_WORDS = Set.of(
            "cd", "test", "command", "env", "exec", "nice", "ionice", "flock", "timeout", "sudo", "sh", "bash", "php",
            "python", "python3", "perl", "ruby", "node");

    /**
     * Names the entries. Given names must be unique.
     *
     * @param isKnown whether this host has had a job of that name
     */
    static Crontab of(
            List<CrontabEntry> entries,
            List<String> warningsOfLines,
            List<RejectedLine> wrongLines,
            Predicate<String> isKnown) {
        List<RejectedLine> rejections = new ArrayList<>(wrongLines);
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
            Predicate<String> isLineKnown = name -> isKnown.test(name) || isKnown.test(formerName(name, entry));
            String base =
                    hint(entry.command()) + "-" + digest(isRepeated ? identityAmong(alike, entry) : entry.action());
            Optional<RejectedLine> twin = wrongLines.stream()
                    .filter(wrong -> wrong.hasCommand(entry.command()))
                    .findFirst();
            if (twin.isPresent() && !isRepeated) {
                // The name depends on whether that line counts. Under a new name, the job would lose its record.
                Optional<String> known = Stream.of(
                                base, hint(entry.command()) + "-" + digest(identityAmong(alike, entry)))
                        .filter(isLineKnown)
                        .findFirst();
                if (known.isEmpty()) {
                    rejections.add(new RejectedLine(
                            entry.line(),
                            "",
                            "its name depends on the wrong line " + twin.get().line()
                                    + ", which has the same command"));
                    continue;
                }
                base = known.get();
            }
            String name = base;
            for (int copy = 2; jobs.containsKey(name) || given.contains(name); copy++) {
                name = base + "-" + copy;
            }
            // Only variables or the order tell such lines apart, so a wrong line may have changed the name.
            Optional<RejectedLine> cause = wrongLines.stream()
                    .filter(wrong -> wrong.isVariable() || wrong.hasCommand(entry.command()))
                    .findFirst();
            if (cause.isPresent() && withSameSchedule(alike, entry).size() > 1 && !isLineKnown.test(name)) {
                rejections.add(new RejectedLine(
                        entry.line(),
                        "",
                        "its name depends on the wrong line " + cause.get().line()));
                continue;
            }
            jobs.put(name, entry);
        }
        return new Crontab(Collections.unmodifiableMap(jobs), List.copyOf(warnings), sorted(rejections));
    }

    /** Returns this crontab without the jobs that can't run on this host, for these reasons by name. */
    Crontab without(Map<String, String> reasons) {
        Map<String, CrontabEntry> remaining = new LinkedHashMap<>(jobs);
        List<RejectedLine> all = new ArrayList<>(rejections);
        reasons.forEach((name, reason) -> all.add(
                new RejectedLine(Objects.requireNonNull(remaining.remove(name)).line(), "", reason)));
        return new Crontab(Collections.unmodifiableMap(remaining), warnings, sorted(all));
    }

    /** Returns the jobs of several files as one crontab, each named FILE/NAME. An empty FILE leaves the names as they are. */
    static Crontab merge(SortedMap<String, Crontab> byFile) {
        Map<String, CrontabEntry> all = new LinkedHashMap<>();
        byFile.forEach((file, crontab) ->
                crontab.jobs.forEach((name, entry) -> all.put(file.isEmpty() ? name : file + "/" + name, entry)));
        return new Crontab(Collections.unmodifiableMap(all), List.of(), List.of());
    }

    private static List<RejectedLine> sorted(List<RejectedLine> lines) {
        return lines.stream()
                .sorted(Comparator.comparingInt(RejectedLine::line))
                .toList();
    }

    /** The first few wrong lines, for people. */
    String describeRejections() {
        return describe(rejections);
    }

    /** The lines that the two usual crons run differently. A check refuses them. One that is there anyway runs as in cronie. */
    List<RejectedLine> ambiguousLines() {
        return jobs.values().stream()
                .filter(entry -> entry.command().contains("\\\\"))
                .map(entry -> new RejectedLine(
                        entry.line(),
                        "",
                        "the command has two backslashes in a row. The cron of Debian and Ubuntu passes one to the shell,"
                                + " but cronie and coordctl pass both. If one is meant, write one. Otherwise move the"
                                + " command into a script"))
                .toList();
    }

    static String describe(List<RejectedLine> lines) {
        return lines.stream().limit(MAX_DESCRIBED).map(RejectedLine::toString).collect(Collectors.joining("; "));
    }

    /**
     * Tells an entry from others with the same action: by its schedule, and by those variables in which it differs from
     * an entry that has the same schedule too.
     */
    private static String identityAmong(List<CrontabEntry> alike, CrontabEntry entry) {
        List<CrontabEntry> twins = withSameSchedule(alike, entry);
        Map<String, String> differing = new TreeMap<>(entry.variables());
        differing
                .entrySet()
                .removeIf(variable -> twins.stream()
                        .allMatch(twin ->
                                variable.getValue().equals(twin.variables().get(variable.getKey()))));
        return String.join("\0", entry.action(), entry.scheduleText(), differing.toString());
    }

    private static List<CrontabEntry> withSameSchedule(List<CrontabEntry> entries, CrontabEntry entry) {
        return entries.stream()
                .filter(other -> other.scheduleText().equals(entry.scheduleText()))
                .toList();
    }

    /** Digest by which hosts compare their files. Comments, line ends and the order of jobs don't change it. */
    String fingerprint() {
        return digest(jobs.entrySet().stream()
                .map(job -> job.getKey() + "\0" + job.getValue().content())
                .sorted()
                .collect(Collectors.joining("\0\0")));
    }

    /**
     * Returns the name that earlier releases give to the job with this name. It differs if they take it from a redirection, or may take it
     * from the value of a variable.
     */
    static String formerName(String name, CrontabEntry entry) {
        return entry.givenName().isPresent()
                ? name
                : firstPlainWord(entry.command()).text()
                        + name.substring(hint(entry.command()).length());
    }

    /** Returns the name of the program that the command probably runs, so that people recognize the job. */
    private static String hint(String command) {
        PlainWord word = firstPlainWord(command);
        if (!mayNameValue(command) && !isOutput(word, command)) {
            return word.text();
        }
        // The title reads quotes and redirections as the shell does.
        String program = Splitter.on(' ').splitToList(CommandTitle.of(command)).getFirst();
        return HINT.matcher(program).matches() ? shortened(program) : "job";
    }

    /** Whether the first plain word may be part of a value, and so a password. */
    static boolean mayNameValue(String command) {
        String before = command.substring(0, firstPlainWord(command).start());
        return before.contains("=") && QUOTING.matchesAnyOf(before);
    }

    /** As the word "null" of {@code >/dev/null} is. */
    private static boolean isOutput(PlainWord word, String command) {
        return command.substring(0, word.start()).stripTrailing().endsWith(">")
                || command.substring(word.start()).matches("(?s)[^\\s;&|]*>[^\\s;&|]*/.*");
    }

    /** @param start its position in the command */
    private record PlainWord(String text, int start) {}

    /** Ignores quotes. Names depend on its result, so it must never change. */
    private static PlainWord firstPlainWord(String command) {
        int stepEnd = 0;
        for (String step : Splitter.onPattern("[;&|]+").trimResults().split(command)) {
            int position = command.indexOf(step, stepEnd);
            stepEnd = position + step.length();
            if (step.matches("(?s)(cd|test|command|source|\\.|\\[)\\s.*")) {
                continue; // It only prepares the next step.
            }
            for (String word : Splitter.onPattern("[\\s'\"(){}]+").split(step)) {
                int start = command.indexOf(word, position);
                position = start + word.length();
                String file = word.substring(word.lastIndexOf('/') + 1);
                if (!word.contains("=")
                        && HINT.matcher(file).matches()
                        && !file.endsWith(".lock")
                        && !COMMON_WORDS.contains(file)) {
                    return new PlainWord(shortened(file), start);
                }
            }
        }
        return new PlainWord("job", 0);
    }

    private static String shortened(String hint) {
        return hint.substring(0, Math.min(hint.length(), MAX_HINT_LENGTH));
    }

    static String digest(String text) {
        return Hashing.sha256()
                .hashString(text, StandardCharsets.UTF_8)
                .toString()
                .substring(0, DIGEST_LENGTH);
    }
}
