package dev.coordinator.common.text;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A revision of the folder of {@code coordctl setup} and its ancestors, the oldest first. Two copies of a folder count
 * their revisions alike, so only this list shows whether one revision descends from another.
 *
 * @param entries empty for a folder or a node file of release 1.1.0
 */
public record RevisionHistory(List<RevisionEntry> entries) {

    public static final RevisionHistory NONE = new RevisionHistory(List.of());

    /** Older entries are dropped. */
    private static final int MAX_ENTRIES = 1_000;

    private static final Pattern ENTRY = Pattern.compile("([1-9][0-9]{0,8}) ([0-9a-f]{16}) ([0-9a-f]{1,8})");

    /**
     * One revision.
     *
     * @param id 16 hexadecimal digits, which depend on its content and on its parent
     * @param rulesChecksum of its access rules. Release 1.1.0 has recorded only this and the number on a node
     */
    public record RevisionEntry(int number, String id, String rulesChecksum) {}

    public RevisionHistory {
        entries = List.copyOf(entries);
    }

    /**
     * Reads the form of {@link #text}.
     *
     * @throws IllegalArgumentException if it is damaged; the message quotes nothing of it
     */
    public static RevisionHistory parse(String text) {
        List<RevisionEntry> entries = new ArrayList<>();
        int previous = 0;
        for (String line : text.strip().lines().toList()) {
            Matcher entry = ENTRY.matcher(line.strip());
            if (!entry.matches() || Integer.parseInt(entry.group(1)) <= previous || entries.size() == MAX_ENTRIES) {
                throw new IllegalArgumentException("is damaged at revision entry " + (entries.size() + 1));
            }
            previous = Integer.parseInt(entry.group(1));
            entries.add(new RevisionEntry(previous, entry.group(2), entry.group(3)));
        }
        return new RevisionHistory(entries);
    }

    /** The checksum of a text, as an installed access file has it. */
    public static String checksum(String text) {
        return Long.toHexString(
                Hashing.crc32().hashString(text, StandardCharsets.UTF_8).padToLong());
    }

    /** One line for each revision. */
    public String text() {
        return entries.stream()
                .map(entry -> entry.number() + " " + entry.id() + " " + entry.rulesChecksum() + "\n")
                .collect(Collectors.joining());
    }

    public Optional<RevisionEntry> last() {
        return entries.isEmpty() ? Optional.empty() : Optional.of(entries.getLast());
    }

    /** Number of the last revision; 0 if there is none. */
    public int number() {
        return last().map(RevisionEntry::number).orElse(0);
    }

    /** Whether the last revision of another history is missing here. False if this one doesn't reach back so far. */
    public boolean hasMissed(RevisionHistory other) {
        return !entries.isEmpty()
                && other.number() >= entries.getFirst().number()
                && !entries.contains(other.last().orElseThrow());
    }

    public RevisionHistory followedBy(RevisionEntry next) {
        List<RevisionEntry> all = new ArrayList<>(entries);
        all.add(next);
        return new RevisionHistory(all.subList(Math.max(0, all.size() - MAX_ENTRIES), all.size()));
    }
}
