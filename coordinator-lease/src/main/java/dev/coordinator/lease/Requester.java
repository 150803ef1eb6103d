package dev.coordinator.lease;

/**
 * Operator or client that requested a change, and its reason. For information only; no rule depends on it. The API and the
 * log call it the actor.
 *
 * @param name the authenticated name; empty if there is none
 * @param comment the reason that the caller gave; may be empty
 */
public record Requester(String name, String comment) {

    /** Maximum length of the name and of the comment. */
    public static final int MAX_CHARACTERS = 256;

    /** No operator: the change was caused by time, an instance, or an earlier request. */
    public static final Requester NONE = new Requester("", "");
}
