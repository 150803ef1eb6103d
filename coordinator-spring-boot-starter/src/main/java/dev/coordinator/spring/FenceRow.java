package dev.coordinator.spring;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import org.apache.commons.logging.LogFactory;

/**
 * Row of a pool in the table {@code fence}, as the primary of one epoch uses it. Only a claim updates the row. A
 * transaction locks it in shared mode, and only while it commits. So it either commits before the next primary's claim, or
 * sees that claim. No transaction waits for another one, and a long one doesn't delay the claim.
 */
record FenceRow(String pool, long epoch) {

    private static final String CREATE = "CREATE TABLE fence (pool VARCHAR(253) PRIMARY KEY, epoch BIGINT NOT NULL)";
    private static final String READ = "SELECT epoch FROM fence WHERE pool = ?";
    private static final String RAISE_ON_POSTGRESQL = "INSERT INTO fence (pool, epoch) VALUES (?, ?)"
            + " ON CONFLICT (pool) DO UPDATE SET epoch = excluded.epoch WHERE fence.epoch < excluded.epoch";
    private static final String RAISE_ON_MARIADB = "INSERT INTO fence (pool, epoch) VALUES (?, ?)"
            + " ON DUPLICATE KEY UPDATE epoch = GREATEST(epoch, VALUES(epoch))";
    private static final Set<String> STATES_OF_MISSING_TABLE = Set.of("42P01", "42S02");

    /** The database ends a session that holds the lock, and sends no commit for this long. */
    private static final int FROZEN_SECONDS = 5;

    private static final int WAIT_SECONDS = 30;

    /** Stores the epoch, unless it is stored already. The connection must have no transaction. */
    void claim(Connection connection) throws SQLException {
        String raise = isPostgresql(connection) ? RAISE_ON_POSTGRESQL : RAISE_ON_MARIADB;
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(true);
        long stored = read(connection, READ);
        if (stored < epoch) {
            try (PreparedStatement statement = connection.prepareStatement(raise)) {
                statement.setQueryTimeout(WAIT_SECONDS);
                statement.setString(1, pool);
                statement.setLong(2, epoch);
                statement.executeUpdate();
            } catch (SQLException e) {
                // Under REPEATABLE READ, the claim of another thread makes this one fail.
                if (!"40001".equals(e.getSQLState())) {
                    throw e;
                }
            }
            stored = read(connection, READ);
        }
        connection.setAutoCommit(autoCommit);
        requireOwn(stored);
    }

    /** Commits if the row has this epoch. After an exception, the caller must roll back. */
    void commit(Connection connection) throws SQLException {
        if (isPostgresql(connection)) {
            commitOnPostgresql(connection);
        } else {
            commitOnMariaDb(connection);
        }
    }

    private void commitOnPostgresql(Connection connection) throws SQLException {
        String isReadOnly = query(
                connection,
                "SELECT current_setting('transaction_read_only'), set_config('idle_in_transaction_session_timeout', '"
                        + FROZEN_SECONDS + "s', true)");
        if (isReadOnly.equals("off")) {
            requireOwn(read(connection, READ + " FOR SHARE"));
        }
        connection.commit();
    }

    /** MariaDB has no settings that end with the transaction. */
    private void commitOnMariaDb(Connection connection) throws SQLException {
        String before = query(connection, "SELECT @@idle_transaction_timeout");
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET idle_transaction_timeout = " + FROZEN_SECONDS);
            try {
                requireOwn(read(connection, READ + " LOCK IN SHARE MODE"));
                connection.commit();
            } finally {
                try {
                    statement.execute("SET idle_transaction_timeout = " + before);
                } catch (SQLException e) {
                    LogFactory.getLog(FenceRow.class).debug("the session has ended, with its settings", e);
                }
            }
        }
    }

    private void requireOwn(long stored) throws SQLException {
        if (stored != epoch) {
            throw new SQLException("the fence rejects epoch " + epoch + " of the pool " + pool
                    + ", because the table 'fence' has epoch " + stored);
        }
    }

    /** Returns 0 if the pool has no row. */
    private long read(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, pool);
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() ? rows.getLong(1) : 0;
            }
        } catch (SQLException e) {
            if (STATES_OF_MISSING_TABLE.contains(String.valueOf(e.getSQLState()))) {
                throw new SQLException("a fenced method needs the table 'fence'. Create it: " + CREATE);
            }
            throw e;
        }
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }

    /** MySQL's driver names MariaDB only in the version. */
    private static boolean isPostgresql(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName() + " "
                + connection.getMetaData().getDatabaseProductVersion();
        if (!product.startsWith("PostgreSQL") && !product.contains("MariaDB")) {
            throw new SQLException("a fenced method needs PostgreSQL or MariaDB, but uses " + product
                    + ". If it only reads this database, make that DataSource read-only");
        }
        return product.startsWith("PostgreSQL");
    }
}
