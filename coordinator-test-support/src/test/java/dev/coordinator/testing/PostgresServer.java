package dev.coordinator.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** PostgreSQL server on loopback with an empty database in a temporary folder. Without PostgreSQL, the test is skipped. */
public final class PostgresServer implements AutoCloseable {

    /** Debian installs the programs of each version there, outside of PATH. */
    private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");

    /** PostgreSQL refuses to run as root. */
    private static final String USER_INSTEAD_OF_ROOT = "nobody";

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path programs;
    private final Path folder;
    private final boolean isRoot;
    private final int port = FreePorts.draw();
    private final String password = UUID.randomUUID().toString();
    private final List<Process> processes = new ArrayList<>();

    private PostgresServer(Path programs, Path folder) throws IOException {
        this.programs = programs;
        this.folder = folder;
        isRoot = Files.getAttribute(folder, "unix:uid").equals(0);
    }

    /** Returns when the server accepts connections. */
    public static PostgresServer start() throws IOException, InterruptedException {
        PostgresServer server = new PostgresServer(findPrograms(), Files.createTempDirectory("coordinator-postgres-"));
        try {
            server.createAndStart();
            return server;
        } catch (IOException | InterruptedException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /** URL for JDBC, with user and password. */
    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres&password=" + password;
    }

    /** Runs statements with psql. Returns a line for each row, with "|" between the values. */
    public String sql(String statements) throws IOException, InterruptedException {
        return run("psql", "--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "--command", statements);
    }

    /** Stops the server and deletes its data. */
    @Override
    public void close() throws IOException {
        try {
            if (Files.exists(folder.resolve("data/postmaster.pid"))) {
                var _ = run("pg_ctl", "stop", "--mode=immediate");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            processes.forEach(process -> process.destroyForcibly().onExit().join());
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static Path findPrograms() throws IOException {
        try (Stream<Path> versions = Files.isDirectory(DEBIAN_VERSIONS) ? Files.list(DEBIAN_VERSIONS) : Stream.of()) {
            Path initdb = versions.map(version -> version.resolve("bin/initdb"))
                    .filter(Files::isExecutable)
                    .max(Comparator.naturalOrder())
                    .orElseGet(() -> InstalledTools.require("initdb"));
            return initdb.toRealPath().resolveSibling("");
        }
    }

    private void createAndStart() throws IOException, InterruptedException {
        Path passwordFile = Files.writeString(folder.resolve("password"), password);
        if (isRoot) {
            var user =
                    folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER_INSTEAD_OF_ROOT);
            Files.setOwner(passwordFile, user);
            Files.setOwner(folder, user);
        }
        var _ = run(
                "initdb",
                "--username=postgres",
                "--pwfile=password",
                "--auth=scram-sha-256",
                "--no-locale",
                "--no-sync");
        Path log = folder.resolve("server.log");
        Process server = launch(
                log,
                "postgres",
                "--listen_addresses=127.0.0.1",
                "--unix_socket_directories=",
                "--shared_buffers=16MB",
                "--dynamic_shared_memory_type=mmap",
                "--fsync=off");
        long began = System.nanoTime();
        while (!Files.readString(log).contains("ready to accept connections")) {
            if (server.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() - began > PATIENCE.toNanos()) {
                throw new IOException("PostgreSQL did not start: " + Files.readString(log));
            }
        }
    }

    private String run(String program, String... arguments) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, program, ".log");
        Process process = launch(output, program, arguments);
        if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException(program + " failed: " + Files.readString(output));
        }
        return Files.readString(output).strip();
    }

    private synchronized Process launch(Path output, String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (isRoot) {
            command.addAll(List.of("setpriv", "--reuid=" + USER_INSTEAD_OF_ROOT, "--regid=65534", "--clear-groups"));
        }
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        var environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.put("HOME", folder.toString());
        environment.put("PGDATA", folder.resolve("data").toString());
        environment.put("PGHOST", "127.0.0.1");
        environment.put("PGPORT", Integer.toString(port));
        environment.put("PGUSER", "postgres");
        environment.put("PGPASSWORD", password);
        Process process = builder.start();
        processes.add(process);
        return process;
    }
}
