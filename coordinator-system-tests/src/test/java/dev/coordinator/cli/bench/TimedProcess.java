package dev.coordinator.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ClusterFixture;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Process whose lines of output are recorded with the time of their arrival. Times are those of System.nanoTime. */
final class TimedProcess {

    /** Longer than etcd's lease, and shorter than ours: a lease of ours that runs out fails the benchmark. */
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    record Line(String text, long arrivalNanos) {}

    private final Process process;
    private final List<Line> lines = new CopyOnWriteArrayList<>();
    private boolean hasEnded;

    private TimedProcess(Process process) {
        this.process = process;
    }

    /** Processes that are killed together. Thread-safe. */
    static final class Group implements AutoCloseable {

        private final List<TimedProcess> started = new CopyOnWriteArrayList<>();
        private boolean isClosed;

        synchronized TimedProcess start(List<String> command) throws IOException {
            if (isClosed) {
                throw new IOException("the benchmark has ended");
            }
            ProcessBuilder builder = ClusterFixture.withCleanEnvironment(Map.of(), command.toArray(String[]::new));
            TimedProcess timed =
                    new TimedProcess(builder.redirectErrorStream(true).start());
            started.add(timed);
            new Thread(timed::record, "output-" + timed.process.pid()).start();
            return timed;
        }

        @Override
        public synchronized void close() {
            started.forEach(timed -> timed.process.toHandle().destroyForcibly());
            started.forEach(TimedProcess::awaitExit);
        }
    }

    private void record() {
        try (BufferedReader output = process.inputReader(UTF_8)) {
            for (String text = output.readLine(); text != null; text = output.readLine()) {
                Line line = new Line(text, System.nanoTime());
                synchronized (this) {
                    lines.add(line);
                    notifyAll();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            synchronized (this) {
                hasEnded = true;
                notifyAll();
            }
        }
    }

    /** Waits for the first line with this beginning. */
    synchronized Line awaitLine(String beginning) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (line(beginning).isEmpty() && !hasEnded && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        return line(beginning).orElseThrow(() -> new AssertionError("no line \"" + beginning + "\" from " + this));
    }

    Optional<Line> line(String beginning) {
        return lines.stream().filter(line -> line.text().startsWith(beginning)).findFirst();
    }

    void send(String input) throws IOException {
        process.getOutputStream().write(input.getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    void closeInput() throws IOException {
        process.getOutputStream().close();
    }

    /** Sends SIGKILL, and returns the time just before that. */
    long kill() {
        assertThat(process.isAlive()).as("%s is alive", this).isTrue();
        long nanos = System.nanoTime();
        process.toHandle().destroyForcibly();
        return nanos;
    }

    void awaitExit() {
        process.onExit().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public String toString() {
        return "process " + process.pid() + " with the output:\n"
                + String.join("\n", lines.stream().map(Line::text).toList());
    }
}
