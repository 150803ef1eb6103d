package dev.coordinator.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Set;

/**
 * Value of the variable TZ. Java understands it only if it names a zone. For a file, as in {@code TZ=:/etc/localtime},
 * Java takes today's offset for the whole year.
 *
 * @param value empty if the variable isn't set
 */
public record TzVariable(String value) {

    private static final Path DATABASE = Path.of("/usr/share/zoneinfo");
    private static final String IN_DATABASE = "^.*/zoneinfo/(posix/)?";

    /** A name and an offset without rules for daylight saving time, such as UTC0 or JST-9. */
    private static final String FIXED_OFFSET = "([A-Za-z]{3,}|<[^>]+>)([+-]?[0-9:]+)?";

    /** Returns the zone that the variable names or whose file it names; empty if there is none that Java knows. */
    public Optional<ZoneId> zone() {
        String name = value.replaceFirst("^:", "").replaceFirst("^posix/", "");
        Set<String> known = ZoneId.getAvailableZoneIds();
        return (namesFile() ? nameOfFile(name, known) : Optional.of(name))
                .filter(known::contains)
                .map(ZoneId::of);
    }

    private boolean namesFile() {
        return value.startsWith("/") || value.startsWith(":/");
    }

    /**
     * Returns the zone of this process.
     *
     * @param ofJava Java's default zone. It has the true offset, which the name of a file may not: a container can mount
     *     the host's zone over the file of UTC
     */
    public ZoneId correct(ZoneId ofJava, Instant now) {
        if (!namesFile()) {
            return ofJava;
        }
        ZoneOffset offset = ofJava.getRules().getOffset(now);
        return zone().filter(zone -> offset.equals(zone.getRules().getOffset(now))
                        || offset.equals(zone.getRules().getStandardOffset(now)))
                .orElse(ofJava);
    }

    /** Whether the variable may stand for a daylight saving time that the zone in use doesn't have. */
    public boolean hasUnknownRules(ZoneId inUse) {
        return !value.isEmpty()
                && !value.matches(FIXED_OFFSET)
                && zone().filter(zone -> !namesFile() || zone.equals(inUse)).isEmpty();
    }

    private static Optional<String> nameOfFile(String name, Set<String> known) {
        try {
            Path file = Path.of(name).toRealPath();
            String zone = file.toString().replaceFirst(IN_DATABASE, "");
            if (known.contains(zone)) {
                return Optional.of(zone);
            }
            return known.stream()
                    .sorted()
                    .filter(each -> isCopy(file, DATABASE.resolve(each)))
                    .findFirst();
        } catch (IOException | InvalidPathException _) {
            return Optional.empty();
        }
    }

    /** Containers often have a copy of the host's file. */
    private static boolean isCopy(Path file, Path original) {
        try {
            return Files.size(file) == Files.size(original) && Files.mismatch(file, original) < 0;
        } catch (IOException _) {
            return false;
        }
    }
}
