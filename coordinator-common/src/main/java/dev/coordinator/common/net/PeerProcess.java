package dev.coordinator.common.net;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.OptionalInt;

/** Id of the process that has connected to a Unix domain socket, stored with the connection. */
public final class PeerProcess {

    private static final AttributeKey<Integer> PID = AttributeKey.valueOf(PeerProcess.class, "pid");

    private PeerProcess() {}

    /** Stores the id that the kernel has reported; 0 if this process can't see the peer. */
    public static void set(Channel connection, int pid) {
        connection.attr(PID).set(pid);
    }

    /** Returns the stored id; empty for TCP, and for listeners that don't ask for it. */
    public static OptionalInt of(Channel connection) {
        return connection.hasAttr(PID) ? OptionalInt.of(connection.attr(PID).get()) : OptionalInt.empty();
    }
}
