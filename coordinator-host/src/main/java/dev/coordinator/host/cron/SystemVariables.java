package dev.coordinator.host.cron;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The variables that cron's jobs get from {@code pam_env}: those of {@code /etc/environment}, and the system's locale. */
final class SystemVariables {

    /** A later file wins. Only Debian and its relatives have the last one. */
    private static final List<String> FILES = List.of("etc/environment", "etc/locale.conf", "etc/default/locale");

    private static final int MAX_FILE_BYTES = 64 * 1024;

    /** As in {@code pam_env}, a comment begins anywhere, nothing is expanded, and a quote that isn't closed is dropped too. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile("\\h*+(?:export )?+(\\w++)=(?:[\"']([^#\\x00]*?)[\"']?|([^#\\x00]*+))(?:#.*)?");

    /** Cron sets these itself. */
    private static final Pattern OWN = Pattern.compile("PATH|HOME|SHELL|LOGNAME|USER");

    private final Path root;
    private final Predicate<String> isGiven;
    private Map<String, String> variables;

    /** @param isGiven whether the user has started coordctl with a variable, which then stays for the jobs that inherit it */
    SystemVariables(Path root, Predicate<String> isGiven) {
        this.root = root;
        this.isGiven = isGiven;
        this.variables = read();
    }

    /** @param inherits whether the job has the environment of coordctl */
    Map<String, String> forJob(boolean inherits) {
        Map<String, String> chosen = new TreeMap<>(variables);
        chosen.keySet().removeIf(name -> inherits && isGiven.test(name));
        return chosen;
    }

    /** Reads the files again, and returns whether a variable has changed. */
    boolean refresh() {
        Map<String, String> before = variables;
        variables = read();
        return !variables.equals(before);
    }

    private Map<String, String> read() {
        Map<String, String> all = new TreeMap<>();
        FILES.stream()
                .flatMap(file -> textOf(root.resolve(file)).replace("\\\n", "").lines())
                .map(ASSIGNMENT::matcher)
                .filter(Matcher::matches)
                .forEach(line -> all.put(line.group(1), line.group(2) != null ? line.group(2) : line.group(3)));
        all.keySet().removeIf(OWN.asMatchPredicate());
        return all;
    }

    private static String textOf(Path file) {
        if (!Files.isRegularFile(file)) {
            return "";
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            return ""; // As under cron, the jobs run without it.
        }
    }
}
