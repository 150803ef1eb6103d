package dev.coordinator.system.hostile;

import java.nio.ByteBuffer;

/** Counts the SETTINGS acknowledgements in the output of an HTTP/2 server: it has read everything sent before them. */
final class SettingsAckCounter {

    private static final int HEADER_BYTES = 9;
    private static final int ACKNOWLEDGED = 1;

    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    private int toSkip;
    private int count;

    void read(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            int skipped = Math.min(toSkip, bytes.remaining());
            bytes.position(bytes.position() + skipped);
            toSkip -= skipped;
            if (toSkip == 0 && bytes.hasRemaining()) {
                header.put(bytes.get());
            }
            if (!header.hasRemaining()) {
                toSkip = header.getInt(0) >>> 8;
                count += header.get(3) == RawHttp2.SETTINGS && header.get(4) == ACKNOWLEDGED ? 1 : 0;
                header.clear();
            }
        }
    }

    int count() {
        return count;
    }
}
