package dev.coordinator.server.watch;

import dev.coordinator.lease.ChangeId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Cursor from which a watch can be resumed on any node of the cluster. Its text is opaque to clients.
 *
 * @param position the first change that the watch has not received yet. {@link ChangeId#NONE} is older than all
 *     buffered changes: a watch that resumes there starts again with the current state
 */
public record WatchCursor(String clusterId, ChangeId position) {

    /** Maximum length of the text. */
    public static final int MAX_CHARACTERS = 256;

    private static final Pattern SHAPE = Pattern.compile("(.+)-(\\d{1,18})-(\\d{1,9})");

    /** Parses the result of {@link #text}; empty if it is not a cursor. */
    public static Optional<WatchCursor> parse(String text) {
        if (text.length() > MAX_CHARACTERS) {
            return Optional.empty();
        }
        Matcher parts = SHAPE.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        ChangeId position = new ChangeId(Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3)));
        return Optional.of(new WatchCursor(parts.group(1), position));
    }

    /** Text form, which clients store and send back. */
    public String text() {
        return clusterId + '-' + position.index() + '-' + position.ordinal();
    }
}
