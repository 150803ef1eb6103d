package dev.coordinator.host.cron;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedMap;
import dev.coordinator.command.TzVariable;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.cron.Crontab.RejectedLine;
import dev.coordinator.host.guard.CommandInspection;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.job.internal.CronLine;
import dev.coordinator.job.internal.JobSchedule;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parser of the text of a crontab, in the syntax of cronie. */
final class CrontabParser {

    /** Each job needs an open file and a pool. */
    static final int MAX_JOBS = 1_000;

    /** Linux passes no longer argument than 128 KiB, and a character needs up to three bytes. */
    private static final int MAX_LINE_LENGTH = 32_000;

    private static final Map<String, Integer> FIXED_ZONES = Map.of("EST", -5, "MST", -7, "HST", -10);
    private static final Pattern POSIX_OFFSET =
            Pattern.compile("(?:[A-Za-z]{3,}|<[^>]+>)([+-]?)(0?[0-9]|1[0-4])(?::([0-5][0-9]))?");
    private static final Pattern TIME_LIMIT_COMMENT = Pattern.compile("(?s)#\\h*(?i:time[- _]?limit):(.*)");
    private static final Pattern DAEMONS_COMMENT = Pattern.compile("(?s)#\\h*(?i:daemons)\\h*:(.*)");
    private static final Pattern VARIABLE = Pattern.compile("(?s)([A-Za-z_][^\\h=]*)\\h*=\\h*(.*)");
    private static final Pattern NAME_CHARACTERS = Pattern.compile("[A-Za-z0-9._:-]+");
    /** A command in which each quote has its end. */
    private static final Pattern CLOSED_QUOTES =
            Pattern.compile("(?:[^'\"\\\\]++|\\\\.?|'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\")*+");

    private static final Pattern BLANKS = Pattern.compile("\\h+");

    /** A word that is a field of a schedule rather than the start of a command. */
    private static final Pattern FIELD = Pattern.compile(
            "(?i)[*?0-9][-,/*0-9]*|(sun|mon|tue|wed|thu|fri|sat)([-,](sun|mon|tue|wed|thu|fri|sat)){1,7}");

    /**
     * Form of the file.
     *
     * @param zone of the lines above the first {@code CRON_TZ}
     * @param usesToolNames whether the comments of Ansible, Puppet and Chef name jobs
     */
    record Dialect(boolean hasSeconds, boolean hasUserColumn, ZoneId zone, boolean usesToolNames) {

        Dialect(boolean hasSeconds, boolean hasUserColumn, ZoneId zone) {
            this(hasSeconds, hasUserColumn, zone, true);
        }

        Dialect withToolNames(boolean uses) {
            return new Dialect(hasSeconds, hasUserColumn, zone, uses);
        }
    }

    private final Dialect dialect;
    private final List<CrontabEntry> entries = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> variables = new TreeMap<>();
    private final Map<String, Integer> linesOfNames = new HashMap<>();

    /** By line, the first word of each comment that names no job. */
    private final Map<Integer, String> invalidNames = new TreeMap<>();

    private Optional<String> nextName = Optional.empty();
    private int lineOfNextName;
    private boolean isNameOfTool;
    private Optional<Duration> nextTimeLimit = Optional.empty();
    private int lineOfNextTimeLimit;
    private Optional<Daemons> nextDaemons = Optional.empty();
    private int lineOfNextDaemons;

    /** 0 unless the latest CRON_TZ was rejected. */
    private int lineOfWrongZone;

    private ZoneId zone;
    private int number;

    private CrontabParser(Dialect dialect) {
        this.dialect = dialect;
        this.zone = dialect.zone();
    }

    /** @throws IllegalArgumentException if the text is invalid. The message names the wrong lines */
    static Crontab parse(String text, Dialect dialect) {
        Crontab crontab = parseValidLines(text, dialect);
        require(crontab.rejections().isEmpty(), crontab.describeRejections());
        return crontab;
    }

    /** For a check without a state directory. It reports no line whose derived name is only in doubt. */
    static Crontab parseValidLines(String text, Dialect dialect) {
        return parseValidLines(text, dialect, name -> name.matches(".*-[0-9a-f]{8}(-[0-9]+)?"));
    }

    /**
     * Returns the jobs of the valid lines, and the other lines as rejections.
     *
     * @param isKnown whether this host has had a job of that name
     * @throws IllegalArgumentException if the text is empty
     */
    static Crontab parseValidLines(String text, Dialect dialect, Predicate<String> isKnown) {
        // A failed copy leaves an empty file, which must not delete the records of all jobs.
        require(!text.isBlank(), "the file is empty. If it should have no jobs, write a comment into it");
        CrontabParser parser = new CrontabParser(dialect);
        List<RejectedLine> rejections = new ArrayList<>();
        for (String line : text.lines().toList()) {
            parser.number++;
            try {
                parser.read(line.replaceFirst("^[\\h\\f]+", ""));
            } catch (IllegalArgumentException e) {
                if (rejections.size() < MAX_JOBS) {
                    rejections.add(
                            new RejectedLine(parser.number, line.stripTrailing(), String.valueOf(e.getMessage())));
                }
            }
        }
        parser.dropName("no job follows it");
        rejections.addAll(parser.removeJobsWithDamagedNames(isKnown));
        return Crontab.of(parser.entries, parser.warnings, rejections, isKnown);
    }

    /**
     * A comment with an invalid name is usually prose. But if it begins with the name of a job that would otherwise leave
     * the file, it has a typo: the job would lose its record and its pause, and run under a derived name.
     */
    private List<RejectedLine> removeJobsWithDamagedNames(Predicate<String> isKnown) {
        List<RejectedLine> rejections = new ArrayList<>();
        invalidNames.forEach((line, name) -> {
            if (isKnown.test(name) && !linesOfNames.containsKey(name)) {
                rejections.add(
                        new RejectedLine(line, "", "a name is one word of up to 64 characters of A-Za-z0-9._:-"));
                entries.stream()
                        .filter(entry -> entry.line() > line)
                        .findFirst()
                        .filter(entry -> entry.givenName().isEmpty())
                        .ifPresent(entries::remove);
            }
        });
        return rejections;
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
        Matcher variable = VARIABLE.matcher(line);
        if (variable.matches()) {
            readVariable(line, variable.group(1), variable.group(2));
            return;
        }
        // A wrong line uses up its comments too.
        Optional<String> name = claimableName();
        Optional<Duration> timeLimit = nextTimeLimit;
        Optional<Daemons> daemons = nextDaemons;
        nextName = Optional.empty();
        nextTimeLimit = Optional.empty();
        nextDaemons = Optional.empty();
        requireText(line);
        try {
            // In cronie, a minus before the line keeps the job out of the log.
            readJob(line.replaceFirst("^-", "").stripTrailing(), name, timeLimit, daemons);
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
        Optional<NameComment> name =
                NameComment.parse(line).filter(comment -> dialect.usesToolNames() || !comment.isOfTool());
        Matcher timeLimit = TIME_LIMIT_COMMENT.matcher(line);
        Matcher daemons = DAEMONS_COMMENT.matcher(line);
        if (name.isPresent()) {
            readName(name.get());
        } else if (timeLimit.matches()) {
            readTimeLimit(timeLimit.group(1).strip());
        } else if (daemons.matches()) {
            readDaemons(daemons.group(1).strip());
        } else if ((nextName.isPresent() || nextTimeLimit.isPresent() || nextDaemons.isPresent())
                && isJob(line.replaceFirst("^[#\\h]+-?", ""))) {
            dropName("a job in a comment follows it");
        }
    }

    /** A name of the user's own wins over that of a tool, in either order. */
    private void readName(NameComment comment) {
        Optional<String> name = comment.jobName();
        boolean isOtherKind = nextName.isPresent() && isNameOfTool != comment.isOfTool();
        if (isOtherKind && comment.isOfTool()) {
            return;
        }
        if (!isOtherKind) {
            dropOnlyName("another name follows it");
        }
        if (name.isEmpty()) {
            warn("this comment names no job, because a name is one word of up to 64 characters of A-Za-z0-9._:-");
            NAME_CHARACTERS
                    .matcher(comment.text())
                    .results()
                    .findFirst()
                    .ifPresent(word -> invalidNames.put(number, word.group()));
            return;
        }
        nextName = name;
        isNameOfTool = comment.isOfTool();
        lineOfNextName = number;
    }

    /** A tool may give two jobs names that become the same here. The file is valid all the same. */
    private Optional<String> claimableName() {
        if (isNameOfTool && nextName.filter(linesOfNames::containsKey).isPresent()) {
            dropOnlyName("another job has it");
        }
        return nextName;
    }

    private void readTimeLimit(String text) {
        nextTimeLimit = DurationText.parse(text)
                .filter(limit -> limit.compareTo(JobOptions.MIN_TIME_LIMIT) >= 0
                        && limit.compareTo(JobOptions.MAX_TIME_LIMIT) <= 0);
        lineOfNextTimeLimit = number;
        warnIf(nextTimeLimit.isEmpty(), "this comment sets no time limit. Write a time from 1s to 365d, such as 30m");
    }

    private void readDaemons(String text) {
        nextDaemons = Daemons.parse(text);
        lineOfNextDaemons = number;
        warnIf(nextDaemons.isEmpty(), "this comment declares nothing. Write '# daemons: stop' or '# daemons: keep'");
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
        dropOnlyName(reason);
        if (nextTimeLimit.isPresent()) {
            warnings.add("line " + lineOfNextTimeLimit + ": the time limit is not used, because " + reason);
            nextTimeLimit = Optional.empty();
        }
        if (nextDaemons.isPresent()) {
            warnings.add("line " + lineOfNextDaemons + ": the declaration of daemons is not used, because " + reason);
            nextDaemons = Optional.empty();
        }
    }

    private void dropOnlyName(String reason) {
        nextName.ifPresent(name ->
                warnings.add("line " + lineOfNextName + ": the name '" + name + "' is not used, because " + reason));
        nextName = Optional.empty();
    }

    /** As in cronie, a wrong variable is skipped. But without their zone, the jobs below it would run at wrong times. */
    private void readVariable(String line, String name, String quotedValue) {
        if (name.equals("CRON_TZ")) {
            lineOfWrongZone = number;
        }
        requireText(line);
        String value = unquoted(quotedValue.stripTrailing());
        switch (name) {
            case "CRON_TZ" -> {
                zone = value.isEmpty() ? dialect.zone() : zoneOf(value);
                lineOfWrongZone = 0;
            }
            case "SHELL" -> require(!value.isEmpty(), "SHELL is empty. Name a shell, such as /bin/sh");
            case "MAILTO", "MAILFROM" ->
                warnIf(
                        !value.isEmpty(),
                        name
                                + " has no effect: the output of jobs goes to the log, and the timer for messages reports failed runs");
            case "RANDOM_DELAY" -> warn("RANDOM_DELAY has no effect: jobs start at their due time");
            case "TZ" ->
                warnIf(
                        !variables.containsKey("CRON_TZ"),
                        "TZ applies to the commands only. For the schedules, set CRON_TZ");
            case "PATH" -> warnIf(value.contains("$"), "as in cron, variables in the value of PATH are not expanded");
            default -> {}
        }
        variables.put(name, value);
    }

    /** Also knows what the C library knows: names with a fixed offset, and offsets in the form of POSIX. */
    private ZoneId zoneOf(String value) {
        Optional<ZoneId> named = new TzVariable(value).zone();
        if (named.isPresent()) {
            return named.get();
        }
        if (FIXED_ZONES.containsKey(value)) {
            warn("CRON_TZ " + value + " has no daylight saving time. For that, name a place, such as America/New_York");
            return ZoneOffset.ofHours(FIXED_ZONES.get(value));
        }
        Matcher posix = POSIX_OFFSET.matcher(value);
        require(posix.matches(), "CRON_TZ '" + value + "' is unknown. Use a name such as Europe/Berlin or UTC");
        int minutes = 60 * Integer.parseInt(posix.group(2))
                + Integer.parseInt(Objects.requireNonNullElse(posix.group(3), "0"));
        ZoneOffset offset = ZoneOffset.ofTotalSeconds((posix.group(1).equals("-") ? 60 : -60) * minutes);
        warnIf(minutes != 0, "as in cron, CRON_TZ " + value + " counts hours west of Greenwich: it is UTC" + offset);
        return offset;
    }

    private static String unquoted(String value) {
        boolean isQuoted = value.matches("(?s)\".*\"|'.*'");
        require(
                isQuoted || !value.matches("(?s)[\"'].*"),
                "a value that begins with a quote must end with it, and no comment may follow");
        return isQuoted ? value.substring(1, value.length() - 1) : value;
    }

    private void readJob(String line, Optional<String> name, Optional<Duration> timeLimit, Optional<Daemons> daemons) {
        require(lineOfWrongZone == 0, "its time zone in line " + lineOfWrongZone + " is wrong");
        require(!line.startsWith("export "), "write a variable as NAME=VALUE, without the word export");
        int fields = scheduleFieldsOf(line);
        int columns = fields + (dialect.hasUserColumn() ? 2 : 1);
        List<String> words = Splitter.on(BLANKS).limit(columns).splitToList(line);
        require(
                words.size() == columns,
                "expected a variable, or " + (fields == 1 ? "a schedule" : fields + " fields of a schedule")
                        + (dialect.hasUserColumn() ? ", a user" : "") + " and a command");
        String scheduleText = String.join(" ", words.subList(0, fields));
        JobSchedule schedule = CronLine.parse(scheduleText, zone);
        requireNoExtraColumn(Splitter.on(BLANKS).splitToList(words.get(fields)).getFirst());
        List<String> parts = splitAtPercentSigns(withoutMailOption(words.get(columns - 1)));
        require(!parts.getFirst().isBlank(), "the command is empty");
        warnIf(
                parts.size() > 1
                        && (parts.getFirst().endsWith("+")
                                || !CLOSED_QUOTES.matcher(parts.getFirst()).matches()),
                "as in cron, % ends the command and begins its input. For a percent sign, write \\%");
        warnIf(
                daemons.isEmpty() && CommandInspection.disguisesWork(parts.getFirst()),
                "work that & or &> starts with setsid -w or su -p looks like a daemon. So a daemon that this line starts"
                        + " is taken for work, and is stopped with the lease");
        require(entries.size() < MAX_JOBS, "a crontab may have at most " + MAX_JOBS + " jobs");
        name.ifPresent(this::claim);
        entries.add(new CrontabEntry(
                number,
                name,
                scheduleText,
                zone,
                schedule,
                dialect.hasUserColumn() ? Optional.of(words.get(fields)) : Optional.empty(),
                parts.getFirst(),
                input(parts.subList(1, parts.size())),
                ImmutableSortedMap.copyOf(variables),
                timeLimit,
                daemons));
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
