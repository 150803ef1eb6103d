package dev.coordinator.system.faults;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * Program whose primary increments two counters in PostgreSQL, each by a read and a later write. It asks for its lease
 * before each increment, and fences only one of the counters.
 */
public final class CountingPrimary {

    static final String POOL = "counters";

    /** The database counts the writes that it accepts. So {@code writes - value} is the number of lost updates. */
    static final String SCHEMA = """
        CREATE TABLE counters (
            name text PRIMARY KEY, value int DEFAULT 0, writes int DEFAULT 0,
            epoch bigint DEFAULT 0, rejected int DEFAULT 0, writer text DEFAULT '');
        INSERT INTO counters (name) VALUES ('unfenced'), ('fenced');
        """;

    private final Statement database;
    private final Membership membership;

    private CountingPrimary(Statement database, Membership membership) {
        this.database = database;
        this.membership = membership;
    }

    /** Arguments: instance, node, URL of the database. */
    public static void main(String[] arguments) throws SQLException, InterruptedException {
        try (Connection connection = DriverManager.getConnection(arguments[2]);
                Coordinator coordinator = Coordinator.connect(arguments[1])) {
            Membership membership = coordinator.join(Member.of(POOL, arguments[0]));
            membership.whilePrimary(new CountingPrimary(connection.createStatement(), membership)::count);
            new CountDownLatch(1).await();
        }
    }

    private void count(Epoch epoch) throws SQLException {
        String instance = membership.member().instanceId();
        database.execute("UPDATE counters SET epoch = %s, writer = '%s' WHERE name = 'fenced' AND epoch <= %1$s"
                .formatted(epoch, instance));
        while (!Thread.currentThread().isInterrupted() && membership.isPrimary()) {
            int unfenced = read("unfenced");
            int fenced = read("fenced");
            Threads.pause(Duration.ofMillis(100)); // the work that computes the new values
            String increment = "UPDATE counters SET value = %d + 1, writes = writes + 1 WHERE name = '%s'";
            database.execute(increment.formatted(unfenced, "unfenced"));
            if (database.executeUpdate(increment.formatted(fenced, "fenced") + " AND epoch <= " + epoch) == 0) {
                database.execute("UPDATE counters SET rejected = rejected + 1 WHERE name = 'fenced'");
            }
        }
    }

    private int read(String name) throws SQLException {
        try (ResultSet row = database.executeQuery("SELECT value FROM counters WHERE name = '" + name + "'")) {
            if (!row.next()) {
                throw new SQLException("no counter " + name);
            }
            return row.getInt(1);
        }
    }
}
