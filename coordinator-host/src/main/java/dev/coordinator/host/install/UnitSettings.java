package dev.coordinator.host.install;

import dev.coordinator.host.install.Installation.PoolMember;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The variables of a unit, in the format of systemd's {@code EnvironmentFile=}. */
final class UnitSettings {

    static final String POOL = "COORDINATOR_POOL";

    static final String INSTANCE = "COORDINATOR_INSTANCE";

    static final String PREFIX_OPTION = "--pool-prefix=";

    /** The first line of a file that may be replaced and removed. */
    static final String HEADER = "# Written by coordctl install, which replaces this file when it is run again.\n";

    private static final Pattern PLAIN = Pattern.compile("[\\w./:@=,+%-]+");

    private static final Pattern VARIABLE = Pattern.compile("(?ms)^(\\w+)=(\"(?:[^\"\\\\]++|\\\\.)*+\"|\\S*)");
    private static final Pattern WORD = Pattern.compile("(?s)'(?:[^'\\\\]++|\\\\.)*+'|\\S+");

    private final Map<String, String> values = new LinkedHashMap<>();

    UnitSettings set(String name, String value) {
        values.put(name, value);
        return this;
    }

    /** For a variable that the unit writes without braces. systemd then splits it into words, and removes their quotes. */
    UnitSettings setWords(String name, List<String> words) {
        return set(
                name, words.stream().map(word -> quoted(word, '\'', "['\\\\]")).collect(Collectors.joining(" ")));
    }

    String text() {
        StringBuilder text = new StringBuilder(HEADER);
        values.forEach((name, value) -> text.append(line(name, value)).append('\n'));
        return text.toString();
    }

    static String line(String name, String value) {
        return name + "=" + quoted(value, '"', "[\"\\\\$`]");
    }

    /** The pool of a group, program or crontab; empty text for the agent. */
    static String poolOf(String text) {
        return optionIn(wordsOf(text, HostUnit.UnitKind.CRONTAB.optionsVariable()), PREFIX_OPTION)
                .orElse(valueOf(text, POOL));
    }

    private static String quoted(String text, char quote, String special) {
        return PLAIN.matcher(text).matches() ? text : quote + text.replaceAll(special, "\\\\$0") + quote;
    }

    /** Reads a value back; empty text if it is missing. */
    static String valueOf(String text, String name) {
        return VARIABLE.matcher(text)
                .results()
                .filter(variable -> variable.group(1).equals(name))
                .findFirst()
                .map(variable -> unquoted(variable.group(2), "\""))
                .orElse("");
    }

    /** The instance of a group or program. Without an id of its own, it has the name of the host. */
    static PoolMember memberOf(String text, HostCommands commands) throws IOException {
        String id = valueOf(text, INSTANCE);
        return new PoolMember(
                valueOf(text, POOL), id.isEmpty() ? commands.run("uname", "-n").strip() : id);
    }

    /** The instance of a crontab's host, in the pool that has the name of the prefix. */
    static PoolMember memberOfCrontab(String text, HostCommands commands) throws IOException {
        List<String> options = wordsOf(text, HostUnit.UnitKind.CRONTAB.optionsVariable());
        return new PoolMember(
                poolOf(text),
                optionIn(options, "--id=").orElse(memberOf(text, commands).id()));
    }

    static Optional<String> optionIn(List<String> options, String prefix) {
        return options.stream()
                .filter(word -> word.startsWith(prefix))
                .map(word -> word.substring(prefix.length()))
                .findFirst();
    }

    static List<String> wordsOf(String text, String name) {
        return WORD.matcher(valueOf(text, name))
                .results()
                .map(word -> unquoted(word.group(), "'"))
                .toList();
    }

    private static String unquoted(String text, String quote) {
        return text.length() > 1 && text.startsWith(quote)
                ? text.substring(1, text.length() - 1).replaceAll("(?s)\\\\(.)", "$1")
                : text;
    }
}
