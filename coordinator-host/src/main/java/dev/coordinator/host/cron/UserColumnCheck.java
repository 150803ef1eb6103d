package dev.coordinator.host.cron;

import com.google.common.base.Splitter;
import java.io.File;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Check whether a crontab that is read without {@code --user-column} has such a column. Each of its runs would fail.
 *
 * @param defaultPath where commands are found unless the crontab sets PATH
 */
record UserColumnCheck(Predicate<String> isUser, String defaultPath) {

    private static final Pattern USER_THEN_COMMAND = Pattern.compile("(?s)([a-z_][a-z0-9_.-]{0,31})\\h+(\\S+).*");

    /** What a command begins with, and an argument rarely does. */
    private static final Pattern COMMAND_START =
            Pattern.compile("cd|test|\\[|if|command|nice|flock|timeout|php[0-9.]*|python[0-9.]*|\\w+=.*|.*/s?bin/.*");

    private static final Set<String> SHELL_WORDS = Set.of(
            "cd", "test", "if", "for", "while", "until", "case", "command", "exec", "export", "set", "source", "umask",
            "ulimit", "eval", "trap", "time", "type", "echo", "printf", "read", "unset", "wait", "exit");

    /** Returns a warning about the first line that seems to name a user. */
    Optional<String> warning(Crontab crontab) {
        Map<String, Boolean> users = new HashMap<>();
        for (CrontabEntry entry : crontab.jobs().values()) {
            Matcher words = USER_THEN_COMMAND.matcher(entry.command());
            if (entry.user().isPresent() || !words.matches() || isCommand(words.group(1), entry)) {
                continue;
            }
            // The file is often checked on a host that lacks its users.
            boolean isKnownUser = users.computeIfAbsent(words.group(1), isUser::test);
            if (isKnownUser || COMMAND_START.matcher(words.group(2)).matches()) {
                return Optional.of("line " + entry.line() + ": '" + words.group(1) + "' is no command here"
                        + (isKnownUser ? ", but a user" : ", and may be a user")
                        + ". If the lines name a user before the command, give --user-column");
            }
        }
        return Optional.empty();
    }

    private boolean isCommand(String word, CrontabEntry entry) {
        return SHELL_WORDS.contains(word)
                || Splitter.on(':')
                        .splitToStream(entry.variables().getOrDefault("PATH", defaultPath + ":/usr/bin:/bin"))
                        .map(folder -> new File(folder, word))
                        .anyMatch(file -> file.isFile() && file.canExecute());
    }
}
