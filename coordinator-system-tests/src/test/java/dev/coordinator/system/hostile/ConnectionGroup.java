package dev.coordinator.system.hostile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A group of connections that are opened with the same first bytes and stay open until all are closed. */
final class ConnectionGroup implements AutoCloseable {

    private final List<RawSocket> members = new ArrayList<>();

    ConnectionGroup(int number, int port, byte[] first) throws IOException {
        for (int i = 0; i < number; i++) {
            RawSocket member = RawSocket.nonReading(port);
            members.add(member);
            member.offer(first);
        }
    }

    /** Sends more bytes on each connection, as many as it accepts without waiting. */
    void send(byte[] more) {
        members.forEach(member -> member.offer(more));
    }

    @Override
    public void close() throws IOException {
        for (RawSocket member : members) {
            member.close();
        }
    }
}
