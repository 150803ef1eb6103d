package dev.coordinator.server.cluster;

import dev.coordinator.lease.Requester;

/**
 * Change of one node in the roster.
 *
 * @param member the node after the change; for a node that has left, before it
 * @param requester the operator that requested the change; {@link Requester#NONE} for the automatic steps that follow
 */
public record NodeChange(Kind kind, ClusterMember member, Requester requester) {

    /** Kind of a change. The order is part of the log format: append only. */
    public enum Kind {
        /** The node was added and starts to join. */
        ADDED,
        /** The node has caught up with the log and votes. */
        JOINED,
        /** The node has new addresses. */
        MOVED,
        /** The node was removed and starts to leave. */
        REMOVED,
        /** The node no longer votes and is not in the roster any more. */
        LEFT
    }

    public NodeChange {
        requireShort(requester.name(), "name");
        requireShort(requester.comment(), "comment");
    }

    private static void requireShort(String text, String what) {
        int characters = text.codePointCount(0, text.length());
        if (characters > Requester.MAX_CHARACTERS) {
            throw new IllegalArgumentException("a requester's " + what + " must have at most "
                    + Requester.MAX_CHARACTERS + " characters, not " + characters);
        }
    }
}
