package dev.coordinator.server.api.call;

/**
 * Lease that a development node gives to pools whose instances state none.
 *
 * @param millis 0: the usual default
 */
public record DefaultLease(long millis) {

    /** For every node of a real cluster. */
    public static final DefaultLease NONE = new DefaultLease(0);
}
