package dev.coordinator.system.faults;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** Clocks of a node, which {@code skewed_clock.c} computes from a shared file. That source describes the file. */
final class SkewedClock {

    private static final int MAX_CHANGES = 4_096;

    /** A change is published before it applies, so that no thread sees the monotonic clock go back. */
    static final Duration NOTICE = Duration.ofMillis(500);

    private final Path library;
    private final Path file;
    private final LongBuffer shared;
    private int changes;
    private long since;
    private long skewNanos;
    private long partsPerMillion;
    private long jumpNanos;

    SkewedClock(Path library, Path file) throws IOException {
        this.library = library;
        this.file = file;
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            shared = channel.map(FileChannel.MapMode.READ_WRITE, 0, (1 + 4L * MAX_CHANGES) * Long.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
    }

    /** Variables of a process that uses this clock. */
    List<String> environment() {
        return List.of("LD_PRELOAD=" + library, "SKEWED_CLOCK=" + file);
    }

    /** Makes both clocks run faster or slower. */
    void drift(long newPartsPerMillion) {
        change(newPartsPerMillion, jumpNanos);
    }

    /** Sets the wall clock ahead or back by this much, instead of an earlier jump. */
    void jump(Duration offset) {
        change(partsPerMillion, offset.toNanos());
    }

    /** How far the wall clock is ahead. */
    Duration offset() {
        return Duration.ofNanos(skewAt(System.nanoTime()) + jumpNanos);
    }

    private long skewAt(long time) {
        return skewNanos + (time - since) / 1_000 * partsPerMillion / 1_000;
    }

    private void change(long newPartsPerMillion, long newJumpNanos) {
        long from = System.nanoTime() + NOTICE.toNanos();
        skewNanos = skewAt(from);
        since = from;
        partsPerMillion = newPartsPerMillion;
        jumpNanos = newJumpNanos;
        shared.put(1 + 4 * changes++, new long[] {since, skewNanos, partsPerMillion, jumpNanos});
        VarHandle.releaseFence();
        shared.put(0, changes);
    }
}
