package billing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Work that lasts until a byte arrives on standard input. It records its begin and end in a file of all instances. */
final class Invoices {

    static void send(long epoch) throws IOException {
        record("begin " + epoch);
        System.in.read();
        record("end " + epoch);
    }

    private static void record(String line) throws IOException {
        Files.writeString(Path.of("work"), line + "\n", StandardOpenOption.APPEND);
    }
}
