package dev.coordinator.host.startcheck;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The need for an executable program, and for the interpreter that its first line names.
 *
 * @param program a file, or a name without a slash that is looked for in {@code searchPath}
 * @param searchPath the value of {@code PATH} that the program gets
 */
public record ProgramNeed(String program, String searchPath, FileAccess access) implements StartNeed {

    /** Linux reads no more of the first line of a script. */
    private static final int FIRST_LINE_BYTES = 256;

    /** A carriage return is part of the name, as it is for Linux. The second group is a single plain argument. */
    private static final Pattern INTERPRETER =
            Pattern.compile("#![ \\t]*(/[!-~\\r]+)(?:[ \\t]+(\\w[\\w.+\\r-]*)[ \\t]*\\n|[ \\t\\n])");

    @Override
    public Optional<String> obstacle() {
        Optional<String> file = findExecutable(program);
        return file.isEmpty() ? Optional.of(whyNotExecutable(program)) : obstacleOfInterpreter(file.get());
    }

    @Override
    public String subject() {
        return program;
    }

    private Optional<String> obstacleOfInterpreter(String script) {
        Matcher line = INTERPRETER.matcher(beginningOf(script));
        if (!line.lookingAt()) {
            return Optional.empty();
        }
        boolean isLookedUp = line.group(1).endsWith("/env") && line.group(2) != null;
        return (isLookedUp ? List.of(line.group(1), line.group(2)) : List.of(line.group(1)))
                .stream()
                        .filter(interpreter -> findExecutable(interpreter).isEmpty())
                        .findFirst()
                        .map(interpreter -> script + " needs an interpreter, but "
                                + whyNotExecutable(interpreter).replace("\r", "\\r"));
    }

    private Optional<String> findExecutable(String name) {
        return candidates(name).stream()
                .filter(file -> access.obstacleToExecute(file).isEmpty())
                .findFirst();
    }

    private String whyNotExecutable(String name) {
        return candidates(name).stream()
                .flatMap(file -> access
                        .obstacleToExecute(file)
                        .filter(reason -> name.contains("/") || !reason.equals(FileAccess.MISSING))
                        .map(reason -> file + " " + reason)
                        .stream())
                .findFirst()
                .orElse(name + " is not found in PATH");
    }

    private List<String> candidates(String name) {
        return name.contains("/")
                ? List.of(name)
                : Splitter.on(':')
                        .splitToStream(searchPath)
                        .map(folder -> (folder.isEmpty() ? "." : folder) + "/" + name)
                        .toList();
    }

    private static String beginningOf(String file) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return new String(in.readNBytes(FIRST_LINE_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException | InvalidPathException unreadable) {
            return ""; // A binary file needs no permission to read.
        }
    }
}
