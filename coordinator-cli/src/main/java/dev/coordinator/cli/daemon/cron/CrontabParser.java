package dev.coordinator.cli.daemon.cron;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedMap;
import dev.coordinator.cli.command.TzVariable;
import dev.coordinator.cli.daemon.run.CronLine;
import dev.coordinator.client.internal.job.JobDefinition;
import dev.coordinator.client.internal.job.JobSchedule;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parser of the text of a crontab, in the syntax of cronie. */
final class CrontabParser {

    /** Each job needs a thread and a pool. */
    static final int MAX_JOBS = 1_000;

    /** Linux passes no longer argument than 128 KiB, and a character needs up to three bytes. */
    private static final int MAX_LINE_LENGTH = 32_000;

    private static final int MAX_ERRORS = 10;

    private static final Pattern NAME_COMMENT = Pattern.compile("#\\h*(?i:name):\\h*(\\S+)\\h*");
    private static final Pattern VARIABLE = Pattern.compile("(?s)([A-Za-z_][^\\h=]*)\\h*=\\h*(.*)");
    private static final Pattern BLANKS = Pattern.compile("\\h+");

    /** A word that is a field of a schedule rather than the start of a command. */
    private static final Pattern FIELD = Pattern.compile(
            "(?i)[*?0-9][-,/*0-9]*|(sun|mon|tue|wed|thu|fri|sat)([-,](sun|mon|tue|wed|thu|fri|sat)){1,7}");

    /**
     * Form of the file.
     *
     * @param zone of the lines above the first {@code CRON_TZ}
     */
    record Dialect(boolean hasSeconds, boolean hasUserColumn, ZoneId zone) {}

    private final Dialect dialect;
    private final List<CrontabEntry> entries = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> variables = new TreeMap<>();
    private final Map<String, Integer> linesOfNames = new HashMap<>();
    private Optional<String> nextName = Optional.empty();
    private int lineOfNextName;
    private ZoneId zone;
    private int number;

    private CrontabParser(Dialect dialect) {
        this.dialect = dialect;
        this.zone = dialect.zone();
    }

    /** @throws IllegalArgumentException if the text is invalid. The message names the wrong lines */
    static Crontab parse(String text, Dialect dialect) {
        // A failed copy leaves an empty file, which must not delete the records of all jobs.
        require(!text.isBlank(), "the file is empty. If it should have no jobs, write a comment into it");
        CrontabParser parser = new CrontabParser(dialect);
        List<String> errors = new ArrayList<>();
        for (String line : text.lines().toList()) {
            parser.number++;
            try {
                // Joined files have a byte-order mark in their middle.
                parser.read(line.replaceFirst("^[\\h\\f\\uFEFF]+", ""));
            } catch (IllegalArgumentException e) {
                errors.add("line " + parser.number + ": " + e.getMessage());
            }
            if (errors.size() == MAX_ERRORS) {
                break;
            }
        }
        if (!errors.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", errors));
        }
        parser.dropName("no job follows it");
        return Crontab.of(parser.entries, parser.warnings);
    }

    private void read(String line) {
        if (line.isEmpty()) {
            dropName("a blank line follows it");
            return;
        }
        if (line.startsWith("#")) {
            readComment(line);
            return;
        }
        requireText(line);
        Matcher variable = VARIABLE.matcher(line);
        if (variable.matches()) {
            readVariable(variable.group(1), unquoted(variable.group(2).stripTrailing()));
            return;
        }
        Optional<String> name = nextName;
        nextName = Optional.empty();
        try {
            // In cronie, a minus before the line keeps the job out of the log.
            readJob(line.replaceFirst("^-", "").stripTrailing(), name);
        } catch (CronLine.NeverDueException e) {
            warn("this line is skipped: " + e.getMessage());
        }
    }

    private static void requireText(String line) {
        require(line.length() <= MAX_LINE_LENGTH, "it is longer than " + MAX_LINE_LENGTH + " characters");
        require(line.indexOf('\uFFFD') < 0 && line.indexOf('\0') < 0, "it is not UTF-8 text. Save the file as UTF-8");
    }

    /** A name applies to the next job. It must not pass to another one when that job is turned into a comment. */
    private void readComment(String line) {
        Matcher comment = NAME_COMMENT.matcher(line);
        if (comment.matches()) {
            dropName("another name follows it");
            nextName = Optional.of(JobDefinition.checkName(comment.group(1)));
            lineOfNextName = number;
        } else if (line.matches("#\\h*(?i:name):.*")) {
            dropName("another name follows it");
            warn("this comment names no job, because a name is one word");
        } else if (nextName.isPresent() && isJob(line.replaceFirst("^[#\\h]+-?", ""))) {
            dropName("a job in a comment follows it");
        }
    }

    /** Whether the text begins with a schedule. Prose may begin with a date or an {@code @} too. */
    private boolean isJob(String text) {
        int fields = scheduleFieldsOf(text);
        List<String> words = Splitter.on(BLANKS).limit(fields + 1).splitToList(text);
        if (words.size() <= fields) {
            return false;
        }
        try {
            CronLine.parse(String.join(" ", words.subList(0, fields)), zone);
            return true;
        } catch (CronLine.NeverDueException validButSkipped) {
            return true;
        } catch (IllegalArgumentException invalid) {
            // People turn the very line into a comment that was rejected.
            return fields > 1 && words.subList(0, 3).stream().allMatch(word -> word.matches("[-,/*?~0-9]+"));
        }
    }

    private int scheduleFieldsOf(String line) {
        return line.startsWith("@") ? 1 : dialect.hasSeconds() ? 6 : 5;
    }

    /** A name that remains of a deleted job would give that job's record and pause to the next one. */
    private void dropName(String reason) {
        nextName.ifPresent(name ->
                warnings.add("line " + lineOfNextName + ": the name '" + name + "' is not used, because " + reason));
        nextName = Optional.empty();
    }

    private void readVariable(String name, String value) {
        variables.put(name, value);
        switch (name) {
            case "CRON_TZ" ->
                zone = value.isEmpty()
                        ? dialect.zone()
                        : new TzVariable(value)
                                .zone()
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "CRON_TZ '" + value + "' is unknown. Use a name such as Europe/Berlin or UTC"));
            case "SHELL" -> require(!value.isEmpty(), "SHELL is empty. Name a shell, such as /bin/sh");
            case "MAILTO", "MAILFROM" -> warn(name + " has no effect: the output of jobs goes to the log");
            case "RANDOM_DELAY" -> warn("RANDOM_DELAY has no effect: jobs start at their due time");
            case "TZ" ->
                warnIf(
                        !variables.containsKey("CRON_TZ"),
                        "TZ applies to the commands only. For the schedules, set CRON_TZ");
            case "PATH" -> warnIf(value.contains("$"), "as in cron, variables in the value of PATH are not expanded");
            default -> {}
        }
    }

    private static String unquoted(String value) {
        boolean isQuoted = value.matches("(?s)\".*\"|'.*'");
        require(
                isQuoted || !value.matches("(?s)[\"'].*"),
                "a value that begins with a quote must end with it, and no comment may follow");
        return isQuoted ? value.substring(1, value.length() - 1) : value;
    }

    private void readJob(String line, Optional<String> name) {
        require(!line.startsWith("export "), "write a variable as NAME=VALUE, without 'export'");
        int fields = scheduleFieldsOf(line);
        int columns = fields + (dialect.hasUserColumn() ? 2 : 1);
        List<String> words = Splitter.on(BLANKS).limit(columns).splitToList(line);
        require(
                words.size() == columns,
                "expected a variable, or " + (fields == 1 ? "a schedule" : fields + " fields of a schedule")
                        + (dialect.hasUserColumn() ? ", a user" : "") + " and a command");
        String scheduleText = String.join(" ", words.subList(0, fields));
        JobSchedule schedule = CronLine.parse(scheduleText, zone);
        requireNoExtraColumn(Splitter.on(BLANKS).splitToList(words.get(fields)).get(0));
        List<String> parts = splitAtPercentSigns(withoutMailOption(words.get(columns - 1)));
        require(!parts.get(0).isBlank(), "the command is empty");
        warnIf(
                parts.size() > 1 && parts.get(0).matches(".*\\+[\"']?"),
                "as in cron, % ends the command and begins its input. For a percent sign, write \\%");
        require(entries.size() < MAX_JOBS, "a crontab may have at most " + MAX_JOBS + " jobs");
        name.ifPresent(this::claim);
        entries.add(new CrontabEntry(
                number,
                name,
                scheduleText,
                zone,
                schedule,
                dialect.hasUserColumn() ? Optional.of(words.get(fields)) : Optional.empty(),
                parts.get(0),
                input(parts.subList(1, parts.size())),
                ImmutableSortedMap.copyOf(variables)));
    }

    /** A file of another form would be accepted, and then each of its runs would fail. */
    private void requireNoExtraColumn(String wordAfterSchedule) {
        require(
                !FIELD.matcher(wordAfterSchedule).matches(),
                "the schedule has one field too many, '" + wordAfterSchedule + "'"
                        + (dialect.hasSeconds() ? "" : ". If the first field is the second, give --seconds"));
        require(
                dialect.hasUserColumn() || !wordAfterSchedule.matches("root|www-data|nobody"),
                "the command begins with the user " + wordAfterSchedule + ". For such a file, give --user-column");
    }

    private String withoutMailOption(String command) {
        String rest = command.replaceFirst("^-n\\h+", "");
        warnIf(!rest.equals(command), "-n has no effect: the output of jobs goes to the log");
        return rest;
    }

    private void claim(String name) {
        Integer earlier = linesOfNames.putIfAbsent(name, number);
        require(earlier == null, "the job in line " + earlier + " is also named '" + name + "'");
    }

    /** Returns the command, and then the lines of its input. A backslash is removed only before a percent sign. */
    private static List<String> splitAtPercentSigns(String text) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        boolean escaped = false;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next != '%') {
                part.append(next);
            } else if (escaped) {
                part.setCharAt(part.length() - 1, '%');
            } else {
                parts.add(part.toString());
                part.setLength(0);
            }
            escaped = !escaped && next == '\\';
        }
        parts.add(part.toString());
        return parts;
    }

    private static String input(List<String> lines) {
        String text = String.join("\n", lines);
        return text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
    }

    private void warn(String text) {
        warnings.add("line " + number + ": " + text);
    }

    private void warnIf(boolean condition, String text) {
        if (condition) {
            warn(text);
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
