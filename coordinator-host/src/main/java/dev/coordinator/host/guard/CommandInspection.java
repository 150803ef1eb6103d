package dev.coordinator.host.guard;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Search of a command, and of the shell scripts that it names, for work that will look exactly like a daemon.
 *
 * <p>{@code setsid -w work &} leaves the same process behind as {@code setsid daemon &}, and so can {@code su -p -c 'work
 * &'}. Only the text of the command tells them apart.
 */
public final class CommandInspection {

    /** An ampersand that starts work in the background. In sh, {@code &>} does that too. */
    private static final Pattern BACKGROUND = Pattern.compile("(?<![&<>|\\\\])&(?=[\\s>'\")]|$)|(?<=\\s)&(?!&)");

    private static final Pattern WAITING_SETSID =
            Pattern.compile("\\bsetsid(\\h+--?\\w+){0,3}\\h+(-[cf]*w[cf]*|--wait)\\b");

    /** After {@code --}, an option belongs to the command that is run. */
    private static final Pattern SU_WITH_VARIABLES = Pattern.compile(
            "\\b(su|runuser)\\h+((?!--\\h)([^\\s'\";&|]++|'[^']*+'|\"[^\"]*+\")\\h+){0,8}(-[mp]c?|--preserve-environment)\\b");

    private static final Pattern READ_BY_SHELL = Pattern.compile(
            "(?<![^\\s/;&|('\"])(?:(?:ba|da|k|z)?sh|source|\\.)\\h+(?:-\\w+\\h+){0,3}['\"]?([^\\s'\";&|)]+)");

    private static final Pattern WORD = Pattern.compile("[^\\s'\"`;&|<>(){}=:$]+");
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\h*#.*");
    private static final Pattern SHELL_SCRIPT = Pattern.compile("#!.*[/ ](ba|da|a|k|mk|z)?sh\\b");

    private static final int MAX_SCRIPTS = 16;
    private static final int MAX_SCRIPT_BYTES = 256 * 1024;
    private static final int MAX_DIRECTORIES = 50;
    private static final int MAX_NAMES = 1_000;

    /** Where a relative name is looked for. */
    private final Set<Path> directories = new LinkedHashSet<>();

    private final Set<Path> visited = new HashSet<>();
    private final Deque<String> unread = new ArrayDeque<>();
    private int scripts;
    private int names;

    private CommandInspection() {}

    /** Whether the text combines the background with {@code setsid -w} or {@code su -p}. */
    public static boolean disguisesWork(String text) {
        return BACKGROUND.matcher(text).find()
                && (WAITING_SETSID.matcher(text).find()
                        || SU_WITH_VARIABLES.matcher(text).find());
    }

    /**
     * Like {@link #disguisesWork(String)}, for the command together with its scripts. It may block on a file system.
     *
     * @param variables values that may name directories, such as those of PATH and HOME
     */
    public static boolean disguisesWork(String command, Collection<String> variables) {
        CommandInspection inspection = new CommandInspection();
        inspection.directories.add(Path.of("").toAbsolutePath());
        for (String value : variables) {
            words(value).stream()
                    .filter(word -> word.startsWith("/"))
                    .forEach(word -> toPath(word).ifPresent(inspection::addDirectory));
        }
        return inspection.search(command);
    }

    /** Only the words of the command itself may be bare names. Most such words of a script are the system's tools. */
    private boolean search(String command) {
        StringBuilder all = new StringBuilder();
        unread.add(command);
        while (!unread.isEmpty()) {
            boolean isCommand = all.isEmpty();
            String text = unread.remove();
            // Before the next lookups, which may hang.
            if (disguisesWork(all.append(text).append('\n').toString())) {
                return true;
            }
            lookUpWords(text, word -> isCommand || word.contains("/"));
        }
        return false;
    }

    private void lookUpWords(String text, Predicate<String> mayBeProgram) {
        Set<String> readByShell = READ_BY_SHELL
                .matcher(text)
                .results()
                .flatMap(match -> words(match.group(1)).stream())
                .collect(Collectors.toSet());
        for (String word : words(text)) {
            boolean isScript = readByShell.contains(word) || word.endsWith(".sh");
            if ((isScript || mayBeProgram.test(word)) && names++ < MAX_NAMES) {
                candidates(word).forEach(path -> visit(path, isScript));
            }
        }
    }

    /** A leading slash may follow a variable or a tilde, so such a name is also tried as a relative one. */
    private List<Path> candidates(String word) {
        List<Path> paths = new ArrayList<>();
        toPath(word).filter(Path::isAbsolute).ifPresent(paths::add);
        toPath(word.replaceFirst("^(~|HOME)?/", ""))
                .filter(path -> !path.isAbsolute() && !word.startsWith("-"))
                .ifPresent(path -> directories.forEach(directory -> paths.add(directory.resolve(path))));
        return paths;
    }

    private void visit(Path path, boolean isScript) {
        if (Files.isDirectory(path)) {
            addDirectory(path); // The command may change to it.
        } else if (scripts < MAX_SCRIPTS && (isScript || Files.isExecutable(path)) && visited.add(path.normalize())) {
            readScript(path).ifPresent(script -> {
                scripts++;
                unread.add(script);
                addDirectory(path.resolveSibling(""));
            });
        }
    }

    private void addDirectory(Path directory) {
        if (directories.size() < MAX_DIRECTORIES) {
            directories.add(directory.normalize());
        }
    }

    /** Returns the text without comments; empty for anything but a shell script. */
    private static Optional<String> readScript(Path file) {
        // Files of the kernel have the size 0, and a read may take data from them.
        if (!Files.isRegularFile(file) || file.toFile().length() == 0) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(128), StandardCharsets.ISO_8859_1);
            boolean isScript = start.startsWith("#!")
                    ? SHELL_SCRIPT.matcher(start).lookingAt()
                    : start.indexOf(0) < 0; // A shell runs a text file without that line.
            if (!isScript) {
                return Optional.empty();
            }
            String text = start + new String(in.readNBytes(MAX_SCRIPT_BYTES), StandardCharsets.ISO_8859_1);
            return Optional.of(COMMENT.matcher(text).replaceAll("").replace("\\\n", " "));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static List<String> words(String text) {
        return WORD.matcher(text).results().map(MatchResult::group).distinct().toList();
    }

    private static Optional<Path> toPath(String word) {
        try {
            return Optional.of(Path.of(word));
        } catch (InvalidPathException noFileName) {
            return Optional.empty();
        }
    }
}
