package dev.coordinator.host.guard;

import dev.coordinator.command.Risk;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Search of a command for the start of a container or unit. Another daemon runs those, so no guard can stop them. */
public final class DelegatedWork {

    /** The value of {@code --accept}. */
    public static final String RISK = "delegated-work";

    /** One argument of a command, with its quotes. */
    private static final String WORD = "(?:[^\\s;&|'\"]++|'[^']*+'|\"[^\"]*+\")++";

    /** Programs and keywords that are followed by a command. */
    private static final String WRAPPER =
            "\\b(?:sudo|doas|runuser|env|exec|nice|ionice|nohup|setsid|time|timeout|flock|chronic|xargs|if|then|else|do)";

    /** Where the name of a program stands: at the start, after an operator or {@code -c}, or after a wrapper and its arguments. */
    private static final String BEFORE_PROGRAM = "(?:^|[;&|({!`\\n]|\\s-[a-z]{0,3}c\\s++['\"]?|" + WRAPPER + "\\s++(?:"
            + WORD + "\\s++){0,12}?)\\s*+(?:\\w++=(?:" + WORD + ")?\\s++){0,8}(?:[\\w.-]*+/){0,12}";

    /** What stands between a program and its verb, such as {@code compose -f app.yml}. */
    private static final String BEFORE_VERB =
            "(?:\\s++(?:compose|container|pod|-" + WORD + "(?:\\s++(?!-|exec\\b)" + WORD + ")??)){0,12}\\s++";

    private static final String ENGINE = "(?:(?:docker|podman)(?:-compose)?|nerdctl)" + BEFORE_VERB;

    private static final String START = ENGINE + "(?:run|start|restart|up)"
            + "|systemctl" + BEFORE_VERB + "(?:start|restart|reload-or-restart|enable(?=[^;&|]*\\s--now))"
            + "|service\\s++" + WORD + "\\s++(?:start|restart)"
            + "|systemd-run";

    /** Its arguments are a command for another place, so the search skips them. */
    private static final String ELSEWHERE = "(?:ssh|" + ENGINE + "exec)(?:\\h++" + WORD + ")++";

    private static final Pattern COMMAND =
            Pattern.compile(BEFORE_PROGRAM + "(?:" + ELSEWHERE + "|(" + START + ")(?![\\w.-]))");

    private DelegatedWork() {}

    /** For a program and its arguments. */
    public static Optional<Risk> riskOf(List<String> command) {
        return riskOf(command.stream().map(DelegatedWork::quoted).collect(Collectors.joining(" ")));
    }

    /** For a command of the shell. The risk quotes no argument, because that may be a password. */
    public static Optional<Risk> riskOf(String command) {
        return COMMAND.matcher(command)
                .results()
                .map(match -> match.group(1))
                .filter(Objects::nonNull)
                .findFirst()
                .map(start -> new Risk(
                        RISK,
                        "What " + start.split("\\s", 2)[0]
                                + " starts is not stopped with the lease, so it can run on two" + " hosts at once",
                        "Put it under a lease with coordctl install and --compose, --container or --unit. A job can"
                                + " then use docker exec"));
    }

    private static String quoted(String word) {
        String quote = word.contains("\"") ? "'" : "\"";
        return word.matches("[^\\s;&|'\"]+") ? word : quote + word + quote;
    }
}
