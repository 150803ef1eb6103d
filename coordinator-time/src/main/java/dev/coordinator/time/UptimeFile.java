package dev.coordinator.time;

import java.io.IOException;
import java.io.RandomAccessFile;
import org.jspecify.annotations.Nullable;

/**
 * Reader of {@code /proc/uptime}, which shows Linux's CLOCK_BOOTTIME. Java has no call for that clock.
 *
 * <p>The file shows seconds with two decimals, truncated, so the true time is up to 10 ms later. Reading takes about a
 * microsecond. The file stays open, so that the clock works when the process runs out of file descriptors. It isn't
 * read through a channel, because interrupting the reading thread would close the channel, and it is interrupted
 * threads that ask whether they are still primary.
 */
final class UptimeFile {

    private final String path;
    private final byte[] buffer = new byte[64];
    private @Nullable RandomAccessFile file;

    /** The file is opened on first use. */
    UptimeFile(String path) {
        this.path = path;
    }

    boolean isReadable() {
        try {
            hundredths();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    synchronized long hundredths() throws IOException {
        if (file == null) {
            file = new RandomAccessFile(path, "r");
        }
        file.seek(0);
        return parse(buffer, file.read(buffer));
    }

    /** Parses the first number of {@code 1145.83 2189.58}. */
    static long parse(byte[] text, int length) throws IOException {
        long value = 0;
        int point = -1;
        for (int i = 0; i < length; i++) {
            byte c = text[i];
            if (c >= '0' && c <= '9') {
                value = value * 10 + (c - '0');
            } else if (c == '.' && point < 0 && i > 0) {
                point = i;
            } else if (c == ' ' && point >= 0 && i == point + 3) {
                return value;
            } else {
                break;
            }
        }
        throw new IOException("this is not the format of /proc/uptime");
    }
}
