package dev.coordinator.server.api;

import dev.coordinator.lease.Command;

/**
 * Lease that a development node gives to pools whose instances state none, in milliseconds; 0: the usual default.
 *
 * @param bareMillis for clients without incarnation, such as curl
 */
public record DefaultLease(long millis, long bareMillis) {

    /** For every node of a real cluster. */
    public static final DefaultLease NONE = new DefaultLease(0, 0);

    long millisFor(Command.CheckIn checkIn) {
        return checkIn.incarnation().isBare() ? bareMillis : millis;
    }
}
