package dev.coordinator.cli.bundle;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Files of a node on its host, if it was installed with the systemd unit: its configuration and the end of its log.
 */
final class NodeHostFiles {

    private static final Path CONFIGURATION = Path.of("etc/coordinator/coordinator.yaml");
    private static final String UNIT = "coordinator-server";
    private static final int MAX_JOURNAL_LINES = 10_000;

    private static final int MAX_TAIL_BYTES = 2 * 1024 * 1024;
    private static final int MAX_SECONDS = 20;

    private final Path root;
    private final String path;

    /**
     * Reads nothing yet.
     *
     * @param root root of the file system
     * @param path search path for programs, as in {@code PATH}
     */
    NodeHostFiles(Path root, String path) {
        this.root = root;
        this.path = path;
    }

    Path configuration() {
        return root.resolve(CONFIGURATION);
    }

    static String readConfiguration(Path file) throws IOException {
        if (Files.size(file) > BundleContents.MAX_BYTES_OF_ONE) {
            throw new IOException("it is too large for a configuration");
        }
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    /** Reads at most the last two megabytes, from the beginning of a line. */
    static String tail(Path file) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "r")) {
            long from = Math.max(0, bytes.length() - MAX_TAIL_BYTES);
            byte[] tail = new byte[(int) (bytes.length() - from)];
            bytes.seek(from);
            bytes.readFully(tail);
            String text = new String(tail, StandardCharsets.UTF_8);
            return from == 0 ? text : text.substring(text.indexOf('\n') + 1);
        }
    }

    /** Reads the end of the journal of the unit, limited like {@link #tail}. */
    String journal() throws IOException {
        Path lines = Files.createTempFile("coordctl-journal", ".txt");
        try {
            Process process = new ProcessBuilder(
                            journalctl().toString(),
                            "-q",
                            "--no-pager",
                            "-u",
                            UNIT,
                            "-n",
                            Integer.toString(MAX_JOURNAL_LINES))
                    .redirectOutput(lines.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            process.getOutputStream().close();
            await(process);
            if (Files.size(lines) == 0) {
                throw new IOException("the journal has no entries of " + UNIT + " that this user may read");
            }
            return tail(lines);
        } finally {
            Files.delete(lines);
        }
    }

    private Path journalctl() throws IOException {
        return Arrays.stream(path.split(File.pathSeparator, -1))
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, "journalctl"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException("journalctl was not found"));
    }

    private static void await(Process process) throws IOException {
        try {
            if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("journalctl took longer than " + MAX_SECONDS + "s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("journalctl was interrupted", e);
        } finally {
            process.destroyForcibly();
        }
    }
}
