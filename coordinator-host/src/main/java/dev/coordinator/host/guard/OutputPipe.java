package dev.coordinator.host.guard;

import com.google.common.io.Closeables;
import dev.coordinator.host.linux.OwnDescriptors;
import dev.coordinator.host.linux.SystemTool;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Pipe with the output of a job. A daemon may inherit it, and would be killed by its next line of output if the pipe had no
 * reader. So it keeps one for as long as it has a writer. Safe for use by any thread.
 */
final class OutputPipe {

    /** Opens the pipe, confirms that, waits until coordctl has ended, and then discards what arrives. */
    private static final String SPARE_READER =
            "trap '' HUP INT QUIT; exec 3<\"$1\"; echo; read -r _; exec cat <&3 >/dev/null";

    private final InputStream stream;

    /** As {@code /proc} names the pipe; empty if that is hidden. */
    private final Optional<Path> name;

    private final CountDownLatch end = new CountDownLatch(1);
    private Optional<Process> spareReader = Optional.empty();

    private OutputPipe(InputStream stream, Optional<Path> name) {
        this.stream = stream;
        this.name = name;
    }

    /** Opens an output of the guard again, because Java closes its own end when the guard exits. */
    static OutputPipe of(Process guard, int descriptor, InputStream ofJava) {
        Path link = GuardPipes.descriptor(guard, descriptor);
        try {
            Path name = Files.readSymbolicLink(link);
            InputStream own = new FileInputStream(link.toFile());
            Closeables.closeQuietly(ofJava);
            return new OutputPipe(own, Optional.of(name));
        } catch (IOException endedOrHidden) {
            return new OutputPipe(ofJava, Optional.empty());
        }
    }

    /** @param reader reads the stream to its end, and closes it */
    void readWith(Consumer<InputStream> reader) {
        reader.accept(stream);
        synchronized (this) {
            end.countDown();
            spareReader.ifPresent(Process::destroyForcibly);
        }
    }

    boolean awaitEnd(long timeout, TimeUnit unit) throws InterruptedException {
        return end.await(timeout, unit);
    }

    /** Starts a process that reads the pipe after coordctl has ended, unless the output has ended. */
    synchronized void keepReadable() {
        if (end.getCount() == 0 || spareReader.isPresent() || name.isEmpty()) {
            return;
        }
        try {
            Optional<Path> link = OwnDescriptors.to(name.get()).stream().findFirst();
            if (link.isPresent()) {
                Process reader = SystemTool.SH
                        .isolated(
                                "-c", SPARE_READER, "daemon-output", link.get().toString())
                        .directory(new File("/"))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                spareReader = Optional.of(reader);
                var _ = reader.getInputStream().read();
            }
        } catch (IOException canStartNoProcess) {
            // The pipe has a reader as long as coordctl runs.
        }
    }
}
