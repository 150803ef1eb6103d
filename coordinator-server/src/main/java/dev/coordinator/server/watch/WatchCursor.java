package dev.coordinator.server.watch;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Cursor from which a watch can be resumed on any node of the cluster. Its text is opaque to clients. */
public final class WatchCursor {

    /** Maximum length of the text. */
    public static final int MAX_CHARACTERS = 256;

    private static final Pattern SHAPE = Pattern.compile("(.+)-(\\d{1,18})-(\\d{1,9})");

    private final String clusterId;
    private final StreamPosition streamPosition;

    WatchCursor(String clusterId, StreamPosition streamPosition) {
        this.clusterId = clusterId;
        this.streamPosition = streamPosition;
    }

    /** Parses the result of {@link #text}; empty if it is not a cursor. */
    public static Optional<WatchCursor> parse(String text) {
        if (text.length() > MAX_CHARACTERS) {
            return Optional.empty();
        }
        Matcher parts = SHAPE.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        StreamPosition streamPosition =
                new StreamPosition(Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3)));
        return Optional.of(new WatchCursor(parts.group(1), streamPosition));
    }

    /** Text form, which clients store and send back. */
    public String text() {
        return clusterId + '-' + streamPosition.index() + '-' + streamPosition.ordinal();
    }

    boolean isOf(String cluster) {
        return clusterId.equals(cluster);
    }

    StreamPosition position() {
        return streamPosition;
    }

    /**
     * Position in the stream of changes: the first change that a watch has not received yet.
     *
     * @param index index of the log entry
     * @param ordinal position among the changes of that entry, from 0
     */
    record StreamPosition(long index, int ordinal) implements Comparable<StreamPosition> {

        /**
         * Start of the stream, which is older than all buffered changes: a watch that resumes here starts again with the
         * current state.
         */
        static final StreamPosition NOWHERE = new StreamPosition(0, 0);

        StreamPosition {
            if (index < 0 || ordinal < 0) {
                throw new IllegalArgumentException(
                        "a stream position must not have negative parts: " + index + " " + ordinal);
            }
        }

        /** Position after all changes of a log entry. */
        static StreamPosition after(long index) {
            return new StreamPosition(index + 1, 0);
        }

        /** Position after this change. */
        StreamPosition next() {
            return new StreamPosition(index, ordinal + 1);
        }

        boolean isBefore(StreamPosition other) {
            return compareTo(other) < 0;
        }

        @Override
        public int compareTo(StreamPosition other) {
            int byIndex = Long.compare(index, other.index);
            return byIndex != 0 ? byIndex : Integer.compare(ordinal, other.ordinal);
        }
    }
}
