package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A log whose reader hangs stops no writer, and one that is read loses nothing. */
final class LogWriterTest {

    private static final int LINES = 50_000;

    private final ManualTime time = new ManualTime();
    private final List<String> written = Collections.synchronizedList(new ArrayList<>());

    @Test
    void aReaderThatMakesProgressGetsEveryLineInOrder() {
        LogWriter writer = new LogWriter(written::addAll, time);

        lines().forEach(writer::write);
        writer.flush(Duration.ofSeconds(1));

        assertThat(written).isEqualTo(lines());
    }

    @Test
    void linesAreDroppedAndCountedWhileTheReaderHangs() {
        CompletableFuture<Void> reads = new CompletableFuture<>();
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        LogWriter writer = new LogWriter(
                batch -> {
                    hangs.complete(null);
                    reads.join();
                    written.addAll(batch);
                },
                time);
        writer.write("first");
        hangs.join();
        time.advance(LogWriter.STALL_TIME);

        lines().forEach(writer::write);
        writer.flush(Duration.ofDays(1));
        reads.complete(null);

        await("the notice").until(() -> List.copyOf(written).stream().anyMatch(line -> line.contains("dropped")));
        int kept = written.size() - 2;
        assertThat(written.subList(1, kept + 1)).isEqualTo(lines().subList(0, kept));
        assertThat(written.get(kept + 1)).contains((LINES - kept) + " lines were dropped");
    }

    private static List<String> lines() {
        return IntStream.range(0, LINES).mapToObj(Integer::toString).toList();
    }
}
