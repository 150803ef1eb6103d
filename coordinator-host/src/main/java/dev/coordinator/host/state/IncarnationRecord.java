package dev.coordinator.host.state;

import com.google.common.base.Strings;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Content of the file {@code .state} in a {@link StateDirectory}.
 *
 * <p>Releases up to 1.1.0 read the first six lines by position. They trust a record from another boot if its line {@code
 * host} names their machine. So that line names no machine: after a rollback, they ignore this record.
 *
 * @param incarnations the last one that the cluster has registered, and all later ones
 * @param lock boot id, and device and inode of the lock file under which this was written; empty up to release 1.0.0
 * @param programLock device and inode of the file that their programs have locked; empty up to release 1.1.0
 */
record IncarnationRecord(String pool, String instance, List<Long> incarnations, String lock, String programLock) {

    private static final String HEADER = "coordctl run, state 1\n";

    private static final Pattern FORMAT = Pattern.compile("(?<body>" + HEADER
            + "pool (?<pool>.*)\ninstance (?<instance>.*)\nhost .*\nruns(?<incarnations>(?: [0-9]{1,20}){0,17})\n"
            + "(?:lock (?<lock>.*)\n)?(?:program (?<program>.*)\n)?)sum (?<sum>.*)\n");

    IncarnationRecord {
        incarnations = List.copyOf(incarnations);
    }

    /** Returns the record; empty if the text is damaged, or is something else. */
    static Optional<IncarnationRecord> parse(String text) {
        Matcher match = FORMAT.matcher(text);
        if (!match.matches() || !match.group("sum").equals(checksum(match.group("body")))) {
            return Optional.empty();
        }
        return Optional.of(new IncarnationRecord(
                match.group("pool"),
                match.group("instance"),
                Stream.of(match.group("incarnations").split(" ", -1))
                        .skip(1)
                        .map(Long::parseUnsignedLong)
                        .toList(),
                Strings.nullToEmpty(match.group("lock")),
                Strings.nullToEmpty(match.group("program"))));
    }

    /**
     * Returns the incarnations that are dead if the recorded locks are free. Release 1.1.0 took earlier ones over from
     * other boots, so of its records only the writer's own counts.
     */
    List<Long> provenByLock() {
        return programLock.isEmpty() && incarnations.size() > 1 ? List.of(incarnations.getLast()) : incarnations;
    }

    /** Formats the record with a checksum, by which {@link #parse} detects any change. */
    String text() {
        String numbers = incarnations.stream()
                .map(number -> " " + Long.toUnsignedString(number))
                .collect(Collectors.joining());
        String body = HEADER + "pool " + pool + "\ninstance " + instance + "\nhost not recorded\nruns" + numbers
                + "\nlock " + lock + "\nprogram " + programLock + "\n";
        return body + "sum " + checksum(body) + "\n";
    }

    private static String checksum(String body) {
        return Long.toHexString(
                Hashing.crc32().hashString(body, StandardCharsets.UTF_8).padToLong());
    }
}
