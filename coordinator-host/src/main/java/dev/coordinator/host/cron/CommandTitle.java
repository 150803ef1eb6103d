package dev.coordinator.host.cron;

import com.google.common.base.Splitter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Short title of a shell command, by which people recognize its job: {@code manage.py clearsessions}.
 *
 * <p>Everyone who may read the pool sees it, and a command may contain passwords. So a title has only the name of the
 * program, and the task if the program is known to take one. It never has options, variables or other arguments.
 *
 * <p>The program of the title also names a job whose line begins with a quoted value. A change for such lines renames
 * their jobs.
 */
final class CommandTitle {

    private static final int MAX_DEPTH = 4;

    /** A word of the shell with its quotes, or an operator. Possessive, so that a long line needs no deep stack. */
    private static final Pattern TOKEN = Pattern.compile(
            "[0-9]*+(?:&>>?+|[<>]++&?+)|[;&|()]++|(?:\\$'(?:[^'\\\\]++|\\\\.)*+'|\\$\\([^)]*+\\)|`[^`]*+`|'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|\\\\.|[^\\s;&|()<>'\"`\\\\$]++|\\$)++");

    /** Steps that only prepare the next one. */
    private static final Set<String> PREPARATIONS = words(
            "cd test [ [[ command which type source . export set unset umask ulimit sleep if for while until mkdir echo date pgrep pidof true : exit fi done");

    private static final Set<String> KEYWORDS = words("then else do ! { }");

    /** Commands that run their arguments, each with those of its options that take a value. */
    private static final Map<String, Set<String>> WRAPPERS = Map.ofEntries(
            Map.entry("env", words("-u -C")),
            Map.entry("exec", words("-a")),
            Map.entry("nice", words("-n")),
            Map.entry("ionice", words("-c -n")),
            Map.entry("nohup", words("")),
            Map.entry("setsid", words("")),
            Map.entry("time", words("-o -f")),
            Map.entry("chronic", words("")),
            Map.entry("cronic", words("")),
            Map.entry("run-one", words("")),
            Map.entry("flock", words("-w -E --timeout --wait")),
            Map.entry("timeout", words("-k -s --kill-after --signal")),
            Map.entry("sudo", words("-u -g -p --user --group")),
            Map.entry("runuser", words("-u -g -s")),
            Map.entry("su", words("-s -g --shell")),
            Map.entry("sh", words("-o")),
            Map.entry("bash", words("-o")),
            Map.entry("dash", words("-o")),
            Map.entry("zsh", words("-o")),
            Map.entry("php", words("-d -c")),
            Map.entry("python", words("-W -X")),
            Map.entry("perl", words("-I")),
            Map.entry("ruby", words("-I -r")),
            Map.entry("node", words("-r")));

    /** Wrappers whose first argument is a lock file, a time or a user. */
    private static final Set<String> WITH_OPERAND = words("flock timeout su runuser");

    /** Wrappers whose option {@code -c} takes a command for the shell. */
    private static final Set<String> SHELLS = words("sh bash dash zsh su runuser flock");

    /** Commands that run another one after this word. */
    private static final Map<String, String> LAUNCHERS =
            Map.of("bundle", "exec", "poetry", "run", "pipenv", "run", "uv", "run");

    /** Programs whose first argument names a task. */
    private static final Set<String> TASK_RUNNERS =
            words("manage.py django-admin artisan rake rails console magento occ drush"
                    + " yii cake flask celery composer make git docker podman systemctl certbot borg borgmatic restic rclone"
                    + " apt-get dnf yum zpool btrfs wp npm yarn pnpm run-parts");

    private static final Pattern TASK = Pattern.compile("[a-z][a-z0-9_:.-]{0,39}");
    private static final Pattern PROGRAM = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}._+-]*");

    private CommandTitle() {}

    /** Returns the title; empty if the command names no program that can be shown. */
    static String of(String command) {
        return of(command, 0);
    }

    private static String of(String command, int depth) {
        String firstPreparation = "";
        for (List<String> step : steps(command)) {
            String title = ofStep(new ArrayDeque<>(step), depth);
            if (!title.isEmpty() && !PREPARATIONS.contains(title)) {
                return title;
            }
            firstPreparation = firstPreparation.isEmpty() || firstPreparation.equals("cd") ? title : firstPreparation;
        }
        return depth == 0 && PROGRAM.matcher(firstPreparation).matches() ? firstPreparation : "";
    }

    /** Splits a command into its simple commands, without quotes, redirections and a comment. */
    private static List<List<String>> steps(String command) {
        List<List<String>> steps = new ArrayList<>(List.of(new ArrayList<>()));
        Matcher token = TOKEN.matcher(command);
        int end = 0;
        while (token.find() && !token.group().startsWith("#")) {
            if (!command.substring(end, token.start()).isBlank()) {
                break; // A quote is not closed, as when a % has cut a password off. What follows is its content.
            }
            String word = token.group();
            end = token.end();
            if (word.matches("[0-9]*(&>>?|[<>]+&?)")) {
                end = token.find() ? token.end() : end; // Its file.
            } else if (word.matches("[;&|()]+")) {
                steps.add(new ArrayList<>());
            } else {
                steps.getLast().add(unquoted(word));
            }
        }
        return steps;
    }

    /** The word may be a command for another shell, whose own quotes must count again. */
    private static String unquoted(String word) {
        if (word.length() < 2 || "'\"".indexOf(word.charAt(0)) < 0 || !word.endsWith(word.substring(0, 1))) {
            return word;
        }
        String content = word.substring(1, word.length() - 1);
        return word.startsWith("'") ? content : content.replaceAll("\\\\([\"\\\\$`])", "$1");
    }

    private static String ofStep(Deque<String> words, int depth) {
        String wrapper = "";
        while (!words.isEmpty()) {
            String word = words.remove();
            if (KEYWORDS.contains(word) || word.matches("(?s)\\w+=.*")) {
                continue;
            }
            String program = fileName(word);
            String family = program.replaceFirst("^(php|python|ruby|node)(js|-cli)?[0-9.]*$", "$1");
            if (PREPARATIONS.contains(program)) {
                return program;
            }
            if (WRAPPERS.containsKey(family)) {
                wrapper = program;
                Optional<String> inline = skipOptions(family, words, depth);
                if (inline.isPresent()) {
                    return inline.get();
                }
            } else if (LAUNCHERS.containsKey(program) && LAUNCHERS.get(program).equals(words.peek())) {
                words.remove();
            } else {
                return PROGRAM.matcher(program).matches() ? program + task(program, words) : wrapper;
            }
        }
        return wrapper;
    }

    /** Removes what belongs to a wrapper. Returns the title if the wrapper has its program in an option. */
    private static Optional<String> skipOptions(String wrapper, Deque<String> words, int depth) {
        boolean awaitsOperand = WITH_OPERAND.contains(wrapper);
        while (!words.isEmpty() && (words.peek().startsWith("-") || awaitsOperand)) {
            String word = words.remove();
            if (SHELLS.contains(wrapper) && word.matches("-[a-z]*c|--command")) {
                return Optional.of(depth < MAX_DEPTH && !words.isEmpty() ? of(words.remove(), depth + 1) : "");
            }
            if (word.equals("--")) {
                break;
            }
            if (WRAPPERS.getOrDefault(wrapper, Set.of()).contains(word)) {
                awaitsOperand &= !word.equals("-u");
                words.poll();
            } else if (!word.startsWith("-")) {
                awaitsOperand = false;
            } else if ((wrapper + " " + word).matches("python -c|php -r|(perl|ruby|node) -[a-z]*[eE]")) {
                return Optional.of(words.stream().anyMatch(code -> code.contains("sleep")) ? "sleep" : wrapper);
            }
        }
        return Optional.empty();
    }

    private static String task(String program, Deque<String> arguments) {
        if (!TASK_RUNNERS.contains(program)) {
            return "";
        }
        if (program.equals("run-parts")) {
            return arguments.isEmpty() ? "" : taskWord(fileName(arguments.getLast()));
        }
        // After an option without "=", the next word may be its value.
        List<String> words = arguments.stream()
                .dropWhile(word -> word.matches("(?s)--[\\w-]+=.*|-q|--quiet"))
                .toList();
        String first = words.isEmpty() ? "" : taskWord(words.get(0));
        boolean hasSecond = words.size() > 1
                && !first.isEmpty()
                && (program.equals("wp") || (program + first).matches("(npm|yarn|pnpm) run|(docker|podman) compose"));
        return hasSecond ? first + taskWord(words.get(1)) : first;
    }

    private static String taskWord(String word) {
        return TASK.matcher(word).matches() ? " " + word : "";
    }

    private static String fileName(String word) {
        return word.substring(word.lastIndexOf('/') + 1);
    }

    private static Set<String> words(String text) {
        return Set.copyOf(Splitter.on(' ').omitEmptyStrings().splitToList(text));
    }
}
