package dev.coordinator.server.node.runtime;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.ManualTime;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** No caller waits for a blocked output, and no line is lost without being counted. */
final class LogQueueTest {

    private final List<String> written = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> readable = new CompletableFuture<>();
    private final ManualTime time = new ManualTime();
    private final LogQueue queue = new LogQueue(this::write, 100, time);

    private void write(byte[] line) {
        readable.join();
        written.add(new String(line, StandardCharsets.UTF_8));
    }

    @Test
    void linesBeyondTheLimitAreDroppedAndTheOthersKeepTheirOrder() {
        queue.start();
        add(25);
        CompletableFuture<Void> flushed = CompletableFuture.runAsync(() -> queue.flush(Duration.ofHours(1)));
        assertThat(time.advanceToNextTimer()).as("wait for a blocked output").hasSeconds(1);
        assertThat(flushed).succeedsWithin(PATIENCE);
        assertThat(queue.dropped()).isEqualTo(15);

        readable.complete(true);

        await().untilAsserted(() -> assertThat(written).isEqualTo(lines(10)));
    }

    @Test
    void patientThreadLosesNothingAndLeavesRoomForOthers() throws InterruptedException {
        queue.start();
        Thread patient = new LogQueue.PatientThread(() -> add(1_000));
        patient.start();
        await().until(() -> patient.getState() == Thread.State.WAITING);
        queue.add("urgent".getBytes(StandardCharsets.UTF_8));

        readable.complete(true);
        patient.join(PATIENCE.toMillis());

        await().untilAsserted(() -> assertThat(written).hasSize(1_001).contains("urgent"));
        assertThat(queue.dropped()).isZero();
    }

    @Test
    void commandsWriteTheirLinesThemselves() {
        readable.complete(true);

        add(25);

        assertThat(written).isEqualTo(lines(25));
    }

    private void add(int count) {
        lines(count).forEach(line -> queue.add(line.getBytes(StandardCharsets.UTF_8)));
    }

    /** Of ten bytes each. */
    private static List<String> lines(int count) {
        return IntStream.range(0, count).mapToObj("line %04d\n"::formatted).toList();
    }
}
