package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.SuspendAwareClock.UptimeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clock that measures leases. */
final class LeaseClockTest {

    private static final long SECOND = 1_000_000_000;

    private long monotonic = 5 * SECOND;
    private long wall = 1_000_000 * SECOND;
    private final SuspendAwareClock stepped =
            new SuspendAwareClock(() -> monotonic, () -> wall, SuspendAwareClock.TOLERANCE_NANOS);

    @Test
    void wallClockThatJumpsAheadCountsAsSuspension() {
        ClockDeadline end = stepped.read().after(Duration.ofSeconds(100));

        monotonic += SECOND;
        wall += 99 * SECOND;
        assertThat(stepped.read().isPast(end)).isFalse();

        wall += SECOND;
        assertThat(stepped.read().isPast(end)).isTrue();
    }

    @Test
    void wallClockSetBackDoesNotLengthenALease() {
        ClockDeadline end = stepped.read().after(Duration.ofSeconds(100));
        wall -= 3600 * SECOND;
        stepped.read();

        monotonic += 10 * SECOND;
        wall += 100 * SECOND;

        assertThat(stepped.read().isPast(end)).isTrue();
    }

    @Test
    void smallJumpsOfTheWallClockAddUp() {
        ClockDeadline end = stepped.read().after(Duration.ofSeconds(1));

        for (int i = 0; i < 1_000; i++) {
            wall += 1_000_000;
            stepped.read();
        }

        assertThat(stepped.read().isPast(end)).isTrue();
    }

    @Test
    void noiseBetweenTheTwoClocksDoesNotAddUp() {
        ClockDeadline end = stepped.read().after(Duration.ofSeconds(1));

        for (int i = 0; i < 10_000; i++) {
            wall += i % 2 == 0 ? 2_000_000 : -2_000_000;
            stepped.read();
        }

        assertThat(stepped.read().isPast(end)).isFalse();
    }

    /** As in a sandbox whose /proc/uptime follows the wall clock. */
    @Test
    void uptimeSetBackDoesNotLengthenALease(@TempDir Path folder) throws IOException {
        Path uptime = folder.resolve("uptime");
        showUptime(uptime, 5_000_00);
        LeaseClock clock = LeaseClock.of(uptime, () -> monotonic);
        ClockDeadline end = clock.read().after(Duration.ofSeconds(100));

        monotonic += 99 * SECOND;
        showUptime(uptime, 1_499_00);
        assertThat(clock.read().isPast(end)).isFalse();

        monotonic += SECOND;
        showUptime(uptime, 1_500_00);
        assertThat(clock.read().isPast(end)).isTrue();
    }

    @Test
    void suspensionCountsAlsoAfterTheUptimeWasSetBack(@TempDir Path folder) throws IOException {
        Path uptime = folder.resolve("uptime");
        showUptime(uptime, 5_000_00);
        LeaseClock clock = LeaseClock.of(uptime, () -> monotonic);
        ClockDeadline end = clock.read().after(Duration.ofSeconds(100));
        showUptime(uptime, 1_400_00);
        clock.read();

        showUptime(uptime, 1_500_00);

        assertThat(clock.read().isPast(end)).isTrue();
    }

    @Test
    void roundingErrorsOfTheUptimeDoNotAddUp(@TempDir Path folder) throws IOException {
        Path uptime = folder.resolve("uptime");
        showUptime(uptime, 500);
        LeaseClock clock = LeaseClock.of(uptime, () -> monotonic);
        LeaseTime first = clock.read();

        for (int i = 0; i < 2_000; i++) {
            monotonic += 3_000_000;
            showUptime(uptime, monotonic / 10_000_000);
            clock.read();
        }

        assertThat(clock.read().earliestNanos() - first.earliestNanos()).isEqualTo(6 * SECOND);
    }

    private static void showUptime(Path file, long hundredths) throws IOException {
        Files.writeString(file, "%d.%02d 1.00\n".formatted(hundredths / 100, hundredths % 100));
    }

    @Test
    void uptimeIsReadInHundredths() throws IOException {
        assertThat(parse("1145.83 2189.58\n")).isEqualTo(114_583);
        assertThat(parse("0.07 0.00\n")).isEqualTo(7);
        for (String bad : new String[] {"", "12 1", "12.3 1", "x", "12.345 1", ".12 1", "12.34"}) {
            assertThatThrownBy(() -> parse(bad)).as(bad).isInstanceOf(IOException.class);
        }
    }

    @Test
    void clockOfThisMachineKeepsPaceWithTheMonotonicOne() {
        LeaseClock clock = LeaseClock.ofThisMachine();
        LeaseTime first = clock.read();
        long before = System.nanoTime();
        while (System.nanoTime() - before < 50_000_000) {
            Thread.onSpinWait();
        }

        LeaseTime second = clock.read();

        assertThat(second.latestNanos() - first.earliestNanos()).isGreaterThanOrEqualTo(50_000_000);
    }

    @Test
    void interruptedThreadStillReadsTheClock() {
        LeaseClock clock = LeaseClock.ofThisMachine();
        Thread.currentThread().interrupt();

        LeaseTime first = clock.read();
        LeaseTime second = clock.read();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(second.earliestNanos()).isGreaterThanOrEqualTo(first.earliestNanos());
    }

    private static long parse(String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        return UptimeFile.parse(bytes, bytes.length);
    }
}
