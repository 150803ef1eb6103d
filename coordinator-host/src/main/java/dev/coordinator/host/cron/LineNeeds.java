package dev.coordinator.host.cron;

import dev.coordinator.host.startcheck.DirectoryNeed;
import dev.coordinator.host.startcheck.FileAccess;
import dev.coordinator.host.startcheck.ProgramNeed;
import dev.coordinator.host.startcheck.StartNeed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a host needs in order to start a line of a crontab: its user, its shell, its directory and its program.
 *
 * <p>Only a shell knows what a command runs. So the program is taken only from the plain beginning of a line: an
 * optional {@code cd DIRECTORY &&}, variables, and a word without any special character.
 */
final class LineNeeds {

    private static final String WORD = "[\\w./+@,-]++";

    private static final Pattern PLAIN_BEGINNING =
            Pattern.compile("(?:cd\\h+(?<directory>/" + WORD + ")\\h*(?:&&|;)\\h*)?+"
                    + "(?:(?!PATH=)\\w++=(?:[\\w./:+@,=-]++|'[^']*+'|\"[^\"$`\\\\]*+\")*+\\h++)*+"
                    + "(?:(?<program>(?![-0-9])" + WORD + ")(?=$|[;&|<>]|\\h++(?!\\()))?");

    private static final Pattern POSIX_SHELL = Pattern.compile("(.*/)?(sh|dash|bash)");

    /** The keywords and commands of sh and bash that need no file. */
    private static final Pattern BUILT_IN =
            Pattern.compile("\\.|alias|bg|bind|break|builtin|caller|case|cd|chdir|command"
                    + "|compgen|complete|compopt|continue|coproc|declare|dirs|disown|echo|enable|eval|exec|exit|export|false|fc|fg"
                    + "|for|function|getopts|hash|help|history|if|jobs|kill|let|local|logout|mapfile|popd|printf|pushd|pwd|read"
                    + "|readarray|readonly|return|select|set|shift|shopt|source|suspend|test|time|times|trap|true|type|typeset"
                    + "|ulimit|umask|unalias|unset|until|wait|while");

    /** Where a shell searches if it has no PATH. */
    private static final String DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private final Map<String, String> variables;
    private final FileAccess access;
    private final List<StartNeed> needs = new ArrayList<>();

    private LineNeeds(Map<String, String> variables, FileAccess access) {
        this.variables = variables;
        this.access = access;
    }

    /**
     * Returns the needs in the order in which a start meets them.
     *
     * @param inherited the variables of coordctl
     */
    static List<StartNeed> of(
            CrontabEntry entry,
            Optional<Account> account,
            Function<String, Account> accounts,
            Map<String, String> inherited) {
        Optional<Account> otherUser = account.filter(Account::isOther);
        Map<String, String> variables = new HashMap<>(inherited);
        variables.putAll(entry.variables());
        LineNeeds line = new LineNeeds(variables, new FileAccess(otherUser.map(Account::uid)));
        otherUser.ifPresent(user -> line.needs.add(new UserNeed(user.name(), accounts)));
        // Unless the crontab sets HOME, a job without a home directory starts in the root directory.
        String home = entry.variables().getOrDefault("HOME", "");
        if (home.startsWith("/")) {
            line.needs.add(new DirectoryNeed(home, line.access));
        }
        String shell = entry.variables().getOrDefault("SHELL", "/bin/sh");
        line.addProgram(shell, Optional.empty());
        // After ||, the author may have provided for a program that is missing.
        if (POSIX_SHELL.matcher(shell).matches() && !entry.command().contains("||")) {
            line.addBeginningOf(entry.command());
        }
        return List.copyOf(line.needs);
    }

    private void addBeginningOf(String command) {
        Matcher beginning = PLAIN_BEGINNING.matcher(command);
        if (beginning.lookingAt()) {
            Optional<String> directory = Optional.ofNullable(beginning.group("directory"));
            directory.ifPresent(each -> needs.add(new DirectoryNeed(each, access)));
            String program = beginning.group("program");
            if (program != null && !BUILT_IN.matcher(program).matches()) {
                addProgram(program, directory);
            }
        }
    }

    /** @param directory the current one, if it is known */
    private void addProgram(String program, Optional<String> directory) {
        String path = variables.getOrDefault("PATH", DEFAULT_PATH);
        if (program.startsWith("/") || (!program.contains("/") && onlyPathDecides(path))) {
            needs.add(new ProgramNeed(program, path, access));
        } else if (program.contains("/")) {
            directory.ifPresent(
                    each -> needs.add(new ProgramNeed(each + "/" + program.replaceFirst("^\\./", ""), path, access)));
        }
    }

    /** A name may also be that of a function, or of a file in a directory that depends on the current one. */
    private boolean onlyPathDecides(String path) {
        return path.matches("/[^:]*+(:/[^:]*+)*+")
                && variables.keySet().stream()
                        .noneMatch(name -> name.equals("BASH_ENV") || name.startsWith("BASH_FUNC_"));
    }
}
