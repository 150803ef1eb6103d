package dev.coordinator.host.guard;

import dev.coordinator.command.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Search of a command for the start of a container or unit. Another daemon runs those, so no guard can stop them. */
public final class DelegatedWork {

    /** The value of {@code --accept}. */
    public static final String RISK = "delegated-work";

    /** A comment, or one word with its quotes, or an operator. */
    private static final Pattern TOKEN =
            Pattern.compile("#[^\\n]*+|(?<word>(?:[^\\s;&|()`'\"]++|'[^']*+'|\"[^\"]*+\")++)|(?<operator>[;&|()`\\n])");

    private static final Pattern QUOTED = Pattern.compile("'([^']*+)'|\"([^\"]*+)\"");

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w++)}?");

    /** A command whose output becomes part of a word in double quotes. */
    private static final Pattern SUBSTITUTION = Pattern.compile("^[^']*?\"[^\"]*?(?:\\$\\(|`)([^\"]*+)");

    /** Programs that are followed by a command. */
    private static final Pattern WRAPPER =
            Pattern.compile("sudo|doas|runuser|env|exec|nice|ionice|nohup|setsid|time|timeout"
                    + "|flock|ch?ronic|run-one|runitor|systemd-cat|xargs|find|busybox");

    /** Words that stand before the name of a program. */
    private static final Pattern PREFIX = Pattern.compile("(?s)if|then|else|do|[{!]|\\w+=.*");

    /** Programs whose option {@code -c} is followed by a script. */
    private static final Pattern SHELL = Pattern.compile("(?:a|ba|da|k|z)?sh|su|runuser|flock");

    private static final Pattern SCRIPT_OPTION = Pattern.compile("-[a-z]{0,3}c");

    /** What stands between a program and its verb, such as {@code compose -f app.yml}. */
    private static final String BEFORE_VERB = "(?: (?:compose|container|pod|-\\S++(?: (?!-|exec\\b)\\S++)??))* ";

    private static final String ENGINE = "(?:(?:docker|podman)(?:-compose)?|nerdctl)" + BEFORE_VERB;

    private static final Pattern START = Pattern.compile("(?:" + ENGINE + "(?:run|start|restart|up)"
            + "|systemctl" + BEFORE_VERB + "(?:start|restart|reload-or-restart|enable(?=.* --now))"
            + "|service \\S++ (?:start|restart)"
            + "|systemd-run) ");

    /** Its arguments are a command for another place. */
    private static final Pattern ELSEWHERE = Pattern.compile("(?:ssh|kubectl|" + ENGINE + "exec) ");

    /** How many words of a command are searched. */
    private static final int MAX_WORDS = 48;

    private DelegatedWork() {}

    /** For a program and its arguments. */
    public static Optional<Risk> riskOf(List<String> command) {
        return starterInCommand(command).map(DelegatedWork::riskOfStarter);
    }

    /** For a command of the shell, which knows these variables. */
    public static Optional<Risk> riskOf(String script, Map<String, String> variables) {
        String expanded = VARIABLE.matcher(script)
                .replaceAll(use -> Matcher.quoteReplacement(variables.getOrDefault(use.group(1), "unknown")));
        return starterInScript(expanded).map(DelegatedWork::riskOfStarter);
    }

    /** The risk quotes no argument, because that may be a password. */
    private static Risk riskOfStarter(String program) {
        return new Risk(
                RISK,
                "What " + program + " starts is not stopped with the lease, so it can run on two hosts at once",
                "Put it under a lease with coordctl install and --compose, --container or --unit. A job can then use"
                        + " docker exec");
    }

    private static Optional<String> starterInScript(String script) {
        List<String> words = new ArrayList<>();
        Optional<String> starter = Optional.empty();
        for (Matcher token = TOKEN.matcher(script + "\n"); starter.isEmpty() && token.find(); ) {
            String word = token.group("word");
            if (word != null) {
                words.add(QUOTED.matcher(word).replaceAll("$1$2"));
                Matcher inner = SUBSTITUTION.matcher(word);
                starter = inner.find() ? starterInScript(inner.group(1)) : Optional.empty();
            } else if (token.group("operator") != null) {
                starter = starterInCommand(words);
                words.clear();
            }
        }
        return starter;
    }

    /** Returns the name of the program. The options of a wrapper are unknown, so after one, each word may be that program. */
    private static Optional<String> starterInCommand(List<String> all) {
        List<String> words = all.stream()
                .dropWhile(PREFIX.asMatchPredicate())
                .limit(MAX_WORDS)
                .toList();
        List<String> names = words.stream()
                .map(word -> word.replaceAll("\\s", "_").replaceFirst("^[^-].*/|^/", ""))
                .toList();
        boolean isWrapped =
                !names.isEmpty() && WRAPPER.matcher(names.getFirst()).matches();
        boolean isInShell = false;
        for (int i = 0; i < words.size(); i++) {
            if (isInShell && SCRIPT_OPTION.matcher(words.get(i - 1)).matches()) {
                return starterInScript(words.get(i));
            }
            if (i == 0 || isWrapped) {
                String rest = String.join(" ", names.subList(i, names.size())) + " ";
                if (ELSEWHERE.matcher(rest).lookingAt()) {
                    return Optional.empty();
                }
                if (START.matcher(rest).lookingAt()) {
                    return Optional.of(names.get(i));
                }
                isInShell |= SHELL.matcher(names.get(i)).matches();
            }
        }
        return Optional.empty();
    }
}
