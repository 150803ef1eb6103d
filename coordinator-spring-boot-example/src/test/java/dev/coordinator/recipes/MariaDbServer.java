package dev.coordinator.recipes;

import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** MariaDB server on loopback with an empty database. Without MariaDB, the test is skipped. */
record MariaDbServer(Process process, String url) implements AutoCloseable {

    /** Returns when the server accepts connections. */
    static MariaDbServer start(Path folder) throws IOException, InterruptedException {
        Path server = InstalledTools.require("mariadbd");
        Path log = folder.resolve("mariadb.log");
        Process install = launch(
                InstalledTools.require("mariadb-install-db"), folder, log, "--skip-test-db", "--skip-name-resolve");
        if (!install.waitFor(2, TimeUnit.MINUTES) || install.exitValue() != 0) {
            install.destroyForcibly();
            throw new IOException("mariadb-install-db failed: " + Files.readString(log));
        }
        int port = FreePorts.draw();
        String password = UUID.randomUUID().toString();
        Path setup = Files.writeString(folder.resolve("setup.sql"), """
                CREATE DATABASE billing;
                GRANT ALL ON billing.* TO billing@'127.0.0.1' IDENTIFIED BY '%s';
                """.formatted(password));
        MariaDbServer started = new MariaDbServer(
                launch(
                        server,
                        folder,
                        log,
                        "--user=" + System.getProperty("user.name"),
                        "--bind-address=127.0.0.1",
                        "--skip-name-resolve",
                        "--port=" + port,
                        "--socket=socket",
                        "--init-file=" + setup),
                "jdbc:mariadb://127.0.0.1:" + port + "/billing?user=billing&password=" + password);
        try {
            Awaitility.await()
                    .atMost(Pause.PATIENCE)
                    .until(() -> Files.readString(log).contains("ready for connections"));
            return started;
        } catch (RuntimeException e) {
            started.close();
            throw new IOException("MariaDB did not start: " + Files.readString(log), e);
        }
    }

    private static Process launch(Path program, Path folder, Path log, String... options) throws IOException {
        List<String> command = Stream.concat(
                        Stream.of(
                                program.toString(),
                                "--no-defaults",
                                "--datadir=" + folder.resolve("data"),
                                "--innodb-log-file-size=8M"),
                        Stream.of(options))
                .toList();
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
