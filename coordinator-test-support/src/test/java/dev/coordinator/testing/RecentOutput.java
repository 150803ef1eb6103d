package dev.coordinator.testing;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Copy of the last bytes that were written to some streams. */
final class RecentOutput {

    /** Enough for the threads of several JVMs. */
    static final int KEPT_BYTES = 1 << 19;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** Returns a stream that writes to this one, and keeps a copy. */
    PrintStream copying(PrintStream original) {
        return original instanceof CopyingStream ? original : new CopyingStream(original, this);
    }

    synchronized String text() {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    synchronized void clear() {
        bytes.reset();
    }

    private synchronized void add(byte[] added, int offset, int length) {
        bytes.write(added, offset, length);
        if (bytes.size() > 2 * KEPT_BYTES) {
            byte[] all = bytes.toByteArray();
            bytes.reset();
            bytes.writeBytes("(The beginning is only in the report.)\n".getBytes(StandardCharsets.UTF_8));
            bytes.write(all, all.length - KEPT_BYTES, KEPT_BYTES);
        }
    }

    private static final class CopyingStream extends PrintStream {

        CopyingStream(PrintStream original, RecentOutput copy) {
            super(
                    new OutputStream() {
                        @Override
                        public void write(int single) {
                            write(new byte[] {(byte) single}, 0, 1);
                        }

                        @Override
                        public void write(byte[] written, int offset, int length) {
                            original.write(written, offset, length);
                            copy.add(written, offset, length);
                        }
                    },
                    true,
                    StandardCharsets.UTF_8);
        }
    }
}
