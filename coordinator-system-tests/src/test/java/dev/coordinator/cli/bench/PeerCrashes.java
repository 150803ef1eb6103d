package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Times from the kill of a holder until the waiting process reports that it holds, with etcd and PostgreSQL. */
final class PeerCrashes {

    /** etcd's client renews its lease of 60 s after a third of that. */
    private static final Duration ETCD_RENEWAL = Duration.ofSeconds(20);

    private PeerCrashes() {}

    /**
     * Runs all elections of {@code etcdctl elect} at the same time, on three nodes without TLS. The leaders are killed
     * at ages that are spread over one period of renewal.
     */
    static List<Duration> etcdElections(int kills, Path folder) throws IOException, InterruptedException {
        try (EtcdNodes etcd = new EtcdNodes(folder, Optional.empty(), Map.of());
                TimedProcess.Group processes = new TimedProcess.Group()) {
            String endpoints = "--endpoints=" + String.join(",", etcd.addresses());
            List<TimedProcess> leaders = new ArrayList<>();
            List<TimedProcess> successors = new ArrayList<>();
            List<Long> dueNanos = new ArrayList<>();
            for (int i = 0; i < kills; i++) {
                leaders.add(processes.start(List.of("etcdctl", endpoints, "elect", "e" + i, "leader")));
                long electedNanos = leaders.get(i).awaitLine("leader").arrivalNanos();
                dueNanos.add(electedNanos + ETCD_RENEWAL.toNanos() * (2L * i + 1) / (2L * kills));
                successors.add(processes.start(List.of("etcdctl", endpoints, "elect", "e" + i, "successor")));
            }
            // A leader whose age has passed meanwhile is killed at the same point of a later period.
            long now = System.nanoTime();
            dueNanos.replaceAll(due -> now + Math.floorMod(due - now, ETCD_RENEWAL.toNanos()));
            long[] killedNanos = new long[kills];
            for (int i : IntStream.range(0, kills)
                    .boxed()
                    .sorted(Comparator.comparing(dueNanos::get))
                    .toList()) {
                TimeUnit.NANOSECONDS.sleep(dueNanos.get(i) - System.nanoTime());
                killedNanos[i] = leaders.get(i).kill();
            }
            List<Duration> times = new ArrayList<>();
            for (int i = 0; i < kills; i++) {
                times.add(awaitTakeover(successors.get(i), "successor", killedNanos[i]));
            }
            return times;
        }
    }

    /** Each holder is a {@code psql} with TLS, which has waited in {@code pg_advisory_lock}. */
    static List<Duration> advisoryLocks(int kills, TestAuthority authority, Path folder)
            throws IOException, InterruptedException, SQLException {
        try (PostgresServer server = PostgresServer.start();
                Connection observer = DriverManager.getConnection(server.url());
                TimedProcess.Group processes = new TimedProcess.Group()) {
            enableTls(server, authority);
            List<String> psql = List.of(
                    server.sql("select setting from pg_config where name = 'BINDIR'") + "/psql",
                    "--no-psqlrc",
                    "--tuples-only",
                    "--no-align",
                    server.url().substring("jdbc:".length()) + "&sslmode=verify-ca&sslrootcert="
                            + authority
                                    .writeTo(folder, "postgres-ca.crt")
                                    .toString()
                                    .replace(" ", "%20"));
            TimedProcess holder = requestLock(processes.start(psql));
            holder.awaitLine("locked");
            List<Duration> times = new ArrayList<>();
            for (int i = 0; i < kills; i++) {
                TimedProcess successor = requestLock(processes.start(psql));
                await("the waiting psql").pollInterval(Duration.ofMillis(20)).until(() -> hasWaiter(observer));
                times.add(awaitTakeover(successor, "locked", holder.kill()));
                holder = successor;
            }
            return times;
        }
    }

    private static void enableTls(PostgresServer server, TestAuthority authority)
            throws IOException, InterruptedException {
        Path data = Path.of(server.sql("show data_directory"));
        authority.node("postgres").writeTo(data, "server");
        for (Path file : List.of(data.resolve("server.crt"), data.resolve("server.key"))) {
            Files.setOwner(file, Files.getOwner(data));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        server.sql("alter system set ssl = on");
        server.sql("select pg_reload_conf()");
        await("TLS of PostgreSQL").until(() -> server.sql("show ssl").equals("on"));
    }

    private static TimedProcess requestLock(TimedProcess psql) throws IOException {
        psql.send("select 'locked', pg_advisory_lock(1);\n");
        return psql;
    }

    private static boolean hasWaiter(Connection observer) throws SQLException {
        try (Statement statement = observer.createStatement();
                ResultSet waiters = statement.executeQuery("select from pg_locks where not granted")) {
            return waiters.next();
        }
    }

    private static Duration awaitTakeover(TimedProcess successor, String line, long killedNanos)
            throws InterruptedException {
        Duration time = Duration.ofNanos(successor.awaitLine(line).arrivalNanos() - killedNanos);
        assertThat(time).as("time without overlap").isPositive();
        return time;
    }
}
