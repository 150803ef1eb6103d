package dev.coordinator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/**
 * Help texts that the build has written. Picocli would first have to build all commands by reflection.
 *
 * <p>Each text in the resource has colours, and follows the {@linkplain #heading heading} of its command.
 */
final class StoredHelp {

    static final String RESOURCE = "help.txt";

    private static final String SEPARATOR = "\f";

    private StoredHelp() {}

    /** @param words name a command, such as {@code pool set}; none for coordctl itself */
    static String heading(List<String> words) {
        return SEPARATOR + words.size() + " " + String.join(" ", words) + "\n";
    }

    /** Returns the text if the arguments only ask for the help of a command, as {@code help pool} and {@code pool -h} do. */
    static Optional<String> askedFor(List<String> arguments, boolean hasColours) throws IOException {
        if (arguments.isEmpty()) {
            return Optional.empty();
        }
        if (List.of("-h", "--help").contains(arguments.getLast())) {
            return of(arguments.subList(0, arguments.size() - 1), hasColours);
        }
        return arguments.getFirst().equals("help")
                ? of(arguments.subList(1, arguments.size()), hasColours)
                : Optional.empty();
    }

    private static Optional<String> of(List<String> words, boolean hasColours) throws IOException {
        String all = readAll() + SEPARATOR;
        String heading = heading(words);
        int found = all.indexOf(heading);
        if (found < 0) {
            return Optional.empty();
        }
        int start = found + heading.length();
        String text = all.substring(start, all.indexOf(SEPARATOR, start)).replace("\n", System.lineSeparator());
        return Optional.of(hasColours ? text : text.replaceAll("\\e\\[\\d+m", ""));
    }

    private static String readAll() throws IOException {
        try (InputStream in = requireNonNull(StoredHelp.class.getResourceAsStream(RESOURCE), RESOURCE)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
