package dev.coordinator.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Row of the manual's table of releases, which is the only list of them. Scripts read it with {@code .ci/releases}. */
public record PastRelease(String version, int rulesVersion) {

    private static final Path PAGE = Path.of("..", "docs", "operate", "compatibility.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| ([0-9.]+) \\| [0-9a-f]+ \\| ([0-9]+) \\|$");

    /** The oldest first. */
    public static List<PastRelease> all() {
        try {
            return ROW.matcher(Files.readString(PAGE))
                    .results()
                    .map(row -> new PastRelease(row.group(1), Integer.parseInt(row.group(2))))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static PastRelease latest() {
        List<PastRelease> all = all();
        return all.get(all.size() - 1);
    }

    /** The released versions of the lease rules. */
    public static IntStream rulesVersions() {
        return all().stream().mapToInt(PastRelease::rulesVersion).distinct();
    }
}
