package billing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/** Slow work that records its begin and its end in a file, which all instances share. */
final class Invoices {

    static void send(long epoch) throws IOException, InterruptedException {
        record("begin " + epoch);
        TimeUnit.SECONDS.sleep(4);
        record("end " + epoch);
    }

    private static void record(String line) throws IOException {
        Files.writeString(Path.of("work"), line + "\n", StandardOpenOption.APPEND);
    }
}
