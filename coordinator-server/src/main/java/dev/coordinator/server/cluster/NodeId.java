package dev.coordinator.server.cluster;

import com.google.common.base.CharMatcher;

/**
 * Name of a node, which stays the same when its address changes.
 *
 * @param value 1 to 64 characters of {@code [A-Za-z0-9._-]}
 */
public record NodeId(String value) implements Comparable<NodeId> {

    private static final int MAX_LENGTH = 64;

    /** Faster than a pattern. Each message between nodes and each check-in at a follower makes an id. */
    private static final CharMatcher ALLOWED = CharMatcher.inRange('a', 'z')
            .or(CharMatcher.inRange('0', '9'))
            .or(CharMatcher.inRange('A', 'Z'))
            .or(CharMatcher.anyOf("._-"));

    public NodeId {
        if (value.isEmpty() || value.length() > MAX_LENGTH || !ALLOWED.matchesAllOf(value)) {
            throw new IllegalArgumentException(
                    "a node id has 1 to 64 characters of [A-Za-z0-9._-], not \"" + value + "\"");
        }
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
