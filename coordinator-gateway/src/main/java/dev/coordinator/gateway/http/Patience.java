package dev.coordinator.gateway.http;

/**
 * How long a check-in may wait, so that it shares a commit with others.
 *
 * <p>Only a long poll with a {@code wait} of 5 s or more may be delayed.
 */
public enum Patience {
    /** Its caller needs the response. */
    NONE,
    /** Its caller is prepared to wait for seconds, but this may be the check-in that makes it primary. */
    SHORT,
    /** It follows a long poll in which nothing has happened, and the pool's check-in interval is long. */
    ROUTINE
}
